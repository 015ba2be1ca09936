import { groupBy } from '../../../src/history/group-by.js';
import { MAX_SENTENCE } from '../../shared/findings.js';
import { clip, plural, printable } from '../../shared/text.js';
import type { Explained, ExplainedOperation, ExplainedStep } from './explained.js';
import { pointsOf } from './points.js';
import { proofOf, unexplainedOf } from './proof.js';
import { shorten } from '../../../src/history/call-text.js';

/** The maximum length of a bar's label. The panel shows the full text. */
const LABEL_CHARS = 18;
const CLAIM_CHARS = 60;
/** The maximum length of a state or call. */
const TEXT_CHARS = 2000;
/** The width of a label's character, and the padding of a bar. */
const CHAR_PX = 6.7;
const PADDING_PX = 26;
/**
 * The minimum distance between events, which is wider if there are few so that their names fit, and between
 * linearization points.
 */
const GAP_PX = 9;
const WIDE_GAP_PX = 34;
const FEW_EVENTS = 20;
const POINT_PX = 13;

/** What the page's script shows for one key. */
export interface ExplainData {
  readonly key: string;
  readonly model: string;
  readonly headline: string;
  /** The title of the picture: "No order of these operations explains read 128". */
  readonly claim: string;
  readonly message: string;
  readonly minimal: boolean;
  readonly core: readonly number[];
  /** Id of the operation that no order explains; -1: none. */
  readonly blocked: number;
  /** Whether the checker blames that operation. If not, another one of the proof may be the wrong one. */
  readonly blamed: boolean;
  /** For a lost write, the cause lies at its acknowledgment. The node is empty if it is not known. */
  readonly loss?: { readonly time: number; readonly node: string };
  /** The operations of the proof, each in a lane by itself. */
  readonly proof: Scene;
  /** The proof and the operations around it, with one lane per process. */
  readonly all: Scene;
}

/** One picture. Events are numbered by rank: their order among those that are shown. */
export interface Scene {
  /** How many operations of the key are not shown. */
  readonly hidden: number;
  /** The event that no order reaches, or -1 if unknown. */
  readonly cut: number;
  /** How far the longest order got, and the states possible there. */
  readonly reached?: { readonly completions: number; readonly of: number; readonly states: readonly string[] };
  readonly lanes: readonly { readonly process: number; readonly nodes: readonly string[] }[];
  readonly operations: readonly DrawnOperation[];
  /** Index and time (ns) of each event, by rank. */
  readonly events: readonly (readonly [index: number, time: number])[];
  /**
   * The position of each event by rank, in pixels, leaving room for all labels. The last entry is the end of the
   * diagram.
   */
  readonly places: readonly number[];
  /** Whether the events have real timestamps. */
  readonly timed: boolean;
  /** The longest order (`without` -1), and orders without one operation. */
  readonly orders: readonly DrawnOrder[];
}

/** A bar. `end` is -1 for an open operation. */
export interface DrawnOperation {
  readonly id: number;
  readonly lane: number;
  readonly process: number;
  readonly node: string;
  readonly call: string;
  readonly begin: number;
  readonly end: number;
  readonly outcome: ExplainedOperation['outcome'];
}

export interface DrawnOrder {
  readonly without: number;
  /** `at` is a fractional rank between two events. */
  readonly steps: readonly { readonly operation: number; readonly state: string; readonly at: number }[];
}

/** Prepares an explanation for drawing. Escapes characters that could hide or reorder the surrounding text. */
export function explainData(explained: Explained): ExplainData {
  const unexplained = unexplainedOf(explained);
  const blocked = unexplained?.id ?? -1;
  const subject = explained.core.length === 1 ? 'No order of operations' : 'No order of these operations';
  const claim = `${subject} explains ${shorten(text(unexplained?.call ?? 'all their results'), CLAIM_CHARS)}`;
  // The headline of a finding of no special kind already makes the claim.
  const isClaimed = explained.finding?.brief === undefined || explained.finding.kind === 'not-linearizable';
  return {
    key: text(String(explained.key ?? '')),
    model: text(explained.model),
    headline: clip(text(explained.finding?.brief ?? claim), MAX_SENTENCE),
    claim: isClaimed ? `Proof: ${plural(explained.core.length, 'operation')}` : claim,
    message: text(explained.message),
    minimal: explained.minimal,
    core: explained.core,
    blocked,
    blamed: explained.blocked !== undefined,
    ...(explained.loss && { loss: { time: explained.loss.time, node: text(explained.loss.node ?? '') } }),
    proof: sceneOf(proofOf(explained), blocked, lanePerOperation),
    all: sceneOf(explained, blocked, lanePerProcess),
  };
}

function sceneOf(explained: Explained, blocked: number, lanesOf: typeof lanePerProcess): Scene {
  const { operations, prefix } = explained;
  const events = eventsOf(operations);
  const rankOf = new Map(events.map(([index], rank) => [index, rank]));
  const { lanes, laneOf } = lanesOf(operations);
  const drawn = operations.map((operation, i) => drawnOperation(operation, laneOf[i] ?? 0, rankOf));
  const cut = rankOf.get(prefix?.end ?? -1) ?? drawn.find(({ id }) => id === blocked)?.end ?? -1;
  const until = cut < 0 ? events.length : cut;
  const longest = prefix ?? explained.without.find(({ operation }) => operation === blocked);
  const orders = [
    ...(longest === undefined ? [] : [drawnOrder(-1, longest.order, drawn, until)]),
    ...explained.without.map(({ operation, order }) => drawnOrder(operation, order, drawn, until)),
  ];
  return {
    hidden: explained.hidden,
    cut,
    ...(prefix && { reached: { completions: prefix.completions, of: prefix.of, states: prefix.states.map(text) } }),
    lanes,
    operations: drawn,
    events,
    places: placesOf(drawn, orders, events.length),
    timed: events.some(([index, time]) => time !== index && time !== 0),
    orders,
  };
}

function text(from: string): string {
  return clip(printable(from), TEXT_CHARS);
}

function eventsOf(operations: readonly ExplainedOperation[]): Scene['events'] {
  const times = new Map(
    operations.flatMap(({ begin, beginTime, end, endTime }) => [
      [begin, beginTime] as const,
      ...(end === undefined ? [] : [[end, endTime ?? beginTime] as const]),
    ]),
  );
  return [...times].sort(([a], [b]) => a - b);
}

interface Lanes {
  readonly lanes: Scene['lanes'];
  readonly laneOf: readonly number[];
}

function lanePerOperation(operations: readonly ExplainedOperation[]): Lanes {
  const lanes = operations.map((operation) => ({ process: operation.process, nodes: nodeLabels(operation) }));
  return { lanes, laneOf: [...lanes.keys()] };
}

/** A process that runs several operations at once gets several lanes. */
function lanePerProcess(operations: readonly ExplainedOperation[]): Lanes {
  const lanes: { process: number; until: number; nodes: Set<string>; members: number[] }[] = [];
  operations.forEach((operation, i) => {
    const { process, begin, end } = operation;
    let lane = lanes.find((other) => other.process === process && other.until < begin);
    if (lane === undefined) {
      lane = { process, until: -1, nodes: new Set(), members: [] };
      lanes.push(lane);
    }
    lane.until = end ?? Infinity;
    lane.members.push(i);
    for (const node of nodeLabels(operation)) lane.nodes.add(node);
  });
  lanes.sort((a, b) => a.process - b.process);
  const laneOf: number[] = [];
  for (const [lane, { members }] of lanes.entries()) {
    for (const i of members) laneOf[i] = lane;
  }
  return { lanes: lanes.map(({ process, nodes }) => ({ process, nodes: [...nodes] })), laneOf };
}

function nodeLabels({ node, given: home }: ExplainedOperation): readonly string[] {
  if (node !== undefined) return [text(node)];
  return home === undefined ? [] : [`given ${text(home)}`];
}

function drawnOperation(
  { id, process, node, call, begin, end, outcome }: ExplainedOperation,
  lane: number,
  rankOf: ReadonlyMap<number, number>,
): DrawnOperation {
  return {
    id,
    lane,
    process,
    node: text(node ?? ''),
    call: text(call),
    begin: rankOf.get(begin) ?? 0,
    end: end === undefined ? -1 : (rankOf.get(end) ?? -1),
    outcome,
  };
}

function drawnOrder(
  without: number,
  steps: readonly ExplainedStep[],
  operations: readonly DrawnOperation[],
  until: number,
): DrawnOrder {
  const byId = new Map(operations.map((operation) => [operation.id, operation]));
  const known = steps.flatMap(({ operation, state }) => {
    const drawn = byId.get(operation);
    if (drawn === undefined) return [];
    const { begin, end } = drawn;
    return { operation, state: text(state), begin, ...(end < 0 ? {} : { end }) };
  });
  const points = pointsOf(known, until);
  return { without, steps: known.map(({ operation, state }, i) => ({ operation, state, at: points[i] ?? 0 })) };
}

/** The narrowest layout in which each bar fits its label and each gap fits its points. */
function placesOf(
  operations: readonly DrawnOperation[],
  orders: readonly DrawnOrder[],
  count: number,
): readonly number[] {
  const gaps = gapWidths(orders, count);
  const endingAt = new Map(operations.map((operation) => [operation.end, operation]));
  const places: number[] = [0];
  const afterGap = (rank: number): number => (places[rank] ?? 0) + (gaps[rank] ?? 0);
  const afterLabel = ({ begin, call }: DrawnOperation): number => (places[begin] ?? 0) + labelWidth(call);
  for (let rank = 1; rank < count; rank++) {
    const ending = endingAt.get(rank);
    places[rank] = Math.max(afterGap(rank - 1), ending === undefined ? 0 : afterLabel(ending));
  }
  const open = operations.filter(({ end }) => end < 0);
  return [...places, Math.max(afterGap(count - 1), ...open.map(afterLabel))];
}

/** The least distance from each event to the next, in pixels. */
function gapWidths(orders: readonly DrawnOrder[], count: number): readonly number[] {
  const gaps: number[] = Array.from({ length: count }, () => (count <= FEW_EVENTS ? WIDE_GAP_PX : GAP_PX));
  gaps[count - 1] = GAP_PX;
  for (const { steps } of orders) {
    for (const [gap, points] of groupBy(steps, ({ at }) => Math.floor(at)))
      gaps[gap] = Math.max(gaps[gap] ?? 0, (points.length + 1) * POINT_PX);
  }
  return gaps;
}

function labelWidth(call: string): number {
  return Math.min(call.length, LABEL_CHARS) * CHAR_PX + PADDING_PX;
}
