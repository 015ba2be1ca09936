import { adminWords, recordedCalls } from '../../src/history/admin.js';
import type { RecordedFault } from '../../src/history/faults.js';
import type { Harm } from '../../src/history/harm.js';
import type { History } from '../../src/history/history.js';
import { leaderNote, leadingNote, phaseOf, phaseStart } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';
import { scenesOf, type FaultScene } from '../../src/history/race-scenes.js';
import { groupBy } from '../../src/history/group-by.js';
import { scopeIn } from '../../src/history/scope.js';
import type { NodeNames } from '../store/node-names.js';
import { hitSpans, type HitSpan } from './hits.js';
import { begunBetween, lastBegun } from './in-order.js';
import { faultWords, termWords } from './notes.js';

/** An interval, in nanoseconds since the run began. One that never ended lasts until the end of the history. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly label: string;
}

/**
 * An active fault, from the completion of its start operation to the completion of its stop operation. A steered
 * election has a span for each scene.
 */
export interface FaultSpan extends Span {
  readonly nemesis: string;
  readonly harm: Harm;
  readonly note: FaultScene;
  readonly ended: boolean;
  /** When healing began. A killed node is restarting from then on. */
  readonly ending: number;
}

/** A period of leadership, as observed by the monitor. */
export interface LeaderSpan extends Span {
  readonly node: string;
  readonly term: string;
  readonly group?: string;
}

/** The leaders of one group, one after another. */
export interface GroupSpans {
  readonly name: string;
  readonly leaders: readonly LeaderSpan[];
}

/** The faults, leaders and phases of a history. */
export interface Spans {
  readonly faults: readonly FaultSpan[];
  /** The leaders of the whole system. Those of its groups lead side by side, and are in `groups`. */
  readonly leaders: readonly LeaderSpan[];
  /** The groups that ever had a leader, sorted by name. */
  readonly groups: readonly GroupSpans[];
  /** The administrative calls, with what they did. They are no faults. */
  readonly calls: readonly Span[];
  /** The single messages that faults cut or held. */
  readonly hits: readonly HitSpan[];
  readonly phases: readonly Span[];
  /** The time of the last event, in nanoseconds. */
  readonly end: number;
  /** What the labels call the nodes. */
  readonly names: NodeNames;
}

/** Extracts the faults, leaders and phases from a history. `AnalyzedHistory` calls it once and keeps the result. */
export function spansOf(history: History, recordedFaults: readonly RecordedFault[], names: NodeNames): Spans {
  const { notes } = history;
  const end = history.lastEvent?.time ?? 0;
  const faults = faultSpans(recordedFaults, end, names);
  const byGroup = groupBy(notes, (op) => (leadingNote(op) ?? leaderNote(op))?.group);
  const ofGroup = (group?: string): readonly LeaderSpan[] =>
    leaderSpans(byGroup.get(group) ?? [], end, names).map((leader) => untilDown(leader, faults));
  const groups = [...byGroup.keys()]
    .filter((name) => name !== undefined)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((name) => ({ name, leaders: ofGroup(name) }));
  const calls = recordedCalls(notes).map(({ invoke, completion }) => ({
    from: invoke.time,
    to: completion?.time ?? end,
    label: completion === undefined ? `${adminWords(invoke)}, never ended` : adminWords(completion),
  }));
  const hits = hitSpans(recordedFaults);
  return { faults, leaders: ofGroup(), groups, calls, hits, phases: phaseSpans(notes, end), end, names };
}

/** The leaders of a group, or of the whole system. */
export function leadersOf({ leaders, groups }: Spans, group: string | undefined): readonly LeaderSpan[] {
  return group === undefined ? leaders : (groups.find(({ name }) => name === group)?.leaders ?? []);
}

/** The one among successive leaders who was in office at a time. */
export function leaderAt(leaders: readonly LeaderSpan[], time: number): LeaderSpan | undefined {
  const leader = lastBegun(leaders, time);
  return leader !== undefined && time <= leader.to ? leader : undefined;
}

function leaderSpans(notes: readonly Op[], end: number, names: NodeNames): readonly LeaderSpan[] {
  const leaders: LeaderSpan[] = [];
  for (const op of notes) {
    const leading = leadingNote(op);
    const leader = leading ?? leaderNote(op);
    if (leading?.leads === false) endLast(leaders, op.time);
    else if (leader !== undefined)
      follow(leaders, { from: op.time, to: end, ...leader, label: names.of(leader.node) + termWords(leader) });
  }
  return leaders;
}

function phaseSpans(notes: readonly Op[], end: number): readonly Span[] {
  const phases: Span[] = [];
  const final = phaseStart(notes, 'final');
  for (const op of notes) {
    // An audit may have become the final phase.
    const phase = op === final ? 'final' : phaseOf(op);
    if (phase !== undefined) follow(phases, { from: op.time, to: end, label: phase });
  }
  return phases;
}

/** A fault without a stop lasts until the next one of its nemesis, or to the end. */
function faultSpans(faults: readonly RecordedFault[], end: number, names: NodeNames): readonly FaultSpan[] {
  const successions = successionsOf(faults);
  return faults
    .flatMap(scenesOf)
    .toSorted((a, b) => a.from - b.from || (a.endIndex ?? Infinity) - (b.endIndex ?? Infinity))
    .map((note) => {
      const { nemesis, harm, from, startIndex } = note;
      const ended = note.endIndex !== undefined;
      const to = ended ? note.to : successions.get(startIndex);
      const ending = Math.min(note.undoing, end);
      return { nemesis, harm, note, from, to: to ?? end, ending, ended, label: faultWords(nemesis, note, names) };
    });
}

/** By the start index of each fault, when the next one of its nemesis began. */
function successionsOf(faults: readonly RecordedFault[]): ReadonlyMap<number, number | undefined> {
  const byNemesis = [...groupBy(faults, ({ nemesis }) => nemesis).values()];
  return new Map(byNemesis.flatMap((own) => own.map(({ startIndex }, i) => [startIndex, own[i + 1]?.from] as const)));
}

/** Ends a leader's span when a fault kills the node, which the monitor notices only later. */
function untilDown(leader: LeaderSpan, faults: readonly FaultSpan[]): LeaderSpan {
  const down = begunBetween(faults, leader.from, leader.to).find((fault) => isDown(fault, leader.node));
  return down === undefined ? leader : { ...leader, to: down.from };
}

/** Whether a fault took a node's program down. */
export function isDown({ harm, note }: FaultSpan, node: string): boolean {
  return note.down?.includes(node) ?? (harm.state === 'killed' && note.targets.includes(node));
}

/** A state lasts until the next one begins. */
function follow<T extends Span>(states: T[], next: T): void {
  endLast(states, next.from);
  states.push(next);
}

function endLast(states: Span[], time: number): void {
  const last = states.at(-1);
  if (last !== undefined) states[states.length - 1] = { ...last, to: Math.min(last.to, time) };
}

/** The states that a fault can put a node in, from most to least severe. */
export const NODE_STATES = ['killed', 'paused', 'cut off', 'partly cut', 'disturbed'] as const;
export type NodeState = (typeof NODE_STATES)[number];

/**
 * What a fault does to one of the cluster's nodes, if anything. A node that hears less than a majority (itself
 * included) is cut off, unless a steered election lets it hear a node that does.
 */
export function stateUnder(fault: FaultSpan, node: string, all: readonly string[]): NodeState | undefined {
  const { harm, note } = fault;
  const nodes = votersIn(fault, all);
  if (nodes !== all && !nodes.includes(node)) return undefined;
  if (note.down?.includes(node) === true) return 'killed';
  if (note.grudge !== undefined) {
    const { grudge, scene, down = [] } = note;
    const heardBy = (to: string) => nodes.filter((from) => from === to || grudge[to]?.includes(from) !== true);
    const hearsMajority = (to: string): boolean => heardBy(to).length * 2 > nodes.length;
    if (!(scene === undefined ? [node] : heardBy(node)).some(hearsMajority)) return 'cut off';
    const isLinked = (other: string): boolean => heardBy(node).includes(other) && heardBy(other).includes(node);
    return nodes.every((other) => down.includes(other) || isLinked(other)) ? undefined : 'partly cut';
  }
  if (note.down !== undefined) return undefined;
  return note.targets.includes(node) ? harm.state : undefined;
}

/** The nodes among which a steered election takes place. For any other fault, it returns all. */
export function votersIn({ note }: FaultSpan, all: readonly string[]): readonly string[] {
  return note.scene === undefined ? all : (scopeIn(note.details)?.nodes ?? all);
}

/** Whether a fault cuts different links from step to step, so that no single grudge describes it. */
export function isChangingCut({ harm, note: { grudge, details } }: FaultSpan): boolean {
  return harm.state === 'partly cut' && grudge === undefined && ('stepMs' in details || 'downMs' in details);
}
