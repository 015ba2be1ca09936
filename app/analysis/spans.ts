import type { RecordedFault } from '../../src/history/faults.js';
import type { Harm } from '../../src/history/harm.js';
import { leaderNote, leadingNote, phaseOf, phaseStart } from '../../src/history/notes.js';
import { isClientOp, type Op } from '../../src/history/op.js';
import { scenesOf, type FaultScene } from '../../src/history/race-scenes.js';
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
}

/** The faults, leaders and phases of a history. */
export interface Spans {
  readonly faults: readonly FaultSpan[];
  readonly leaders: readonly LeaderSpan[];
  readonly phases: readonly Span[];
  /** The time of the last event, in nanoseconds. */
  readonly end: number;
}

/** Extracts the faults, leaders and phases from a history. `AnalyzedHistory` calls it once and keeps the result. */
export function spansOf(ops: readonly Op[], recordedFaults: readonly RecordedFault[]): Spans {
  const end = ops.at(-1)?.time ?? 0;
  const notes = ops.filter((op) => !isClientOp(op));
  const faults = faultSpans(recordedFaults, end);
  const leaders: LeaderSpan[] = [];
  const phases: Span[] = [];
  const final = phaseStart(notes, 'final');
  for (const op of notes) {
    const leading = leadingNote(op);
    const leader = leading ?? leaderNote(op);
    // An audit may have become the final phase.
    const phase = op === final ? 'final' : phaseOf(op);
    if (leading?.leads === false) endLast(leaders, op.time);
    else if (leader !== undefined)
      follow(leaders, { from: op.time, to: end, ...leader, label: leader.node + termWords(leader) });
    else if (phase !== undefined) follow(phases, { from: op.time, to: end, label: phase });
  }
  return { faults, leaders: leaders.map((leader) => untilDown(leader, faults)), phases, end };
}

/** A fault without a stop lasts until the next one of its nemesis, or to the end. */
function faultSpans(faults: readonly RecordedFault[], end: number): readonly FaultSpan[] {
  return faults
    .flatMap(scenesOf)
    .toSorted((a, b) => a.from - b.from || (a.endIndex ?? Infinity) - (b.endIndex ?? Infinity))
    .map((note) => {
      const { nemesis, harm, from, startIndex } = note;
      const ended = note.endIndex !== undefined;
      const to = ended
        ? note.to
        : faults.find((next) => next.nemesis === nemesis && next.startIndex > startIndex)?.from;
      const ending = Math.min(note.undoing, end);
      return { nemesis, harm, note, from, to: to ?? end, ending, ended, label: faultWords(nemesis, note) };
    });
}

/** Ends a leader's span when a fault kills the node, which the monitor notices only later. */
function untilDown(leader: LeaderSpan, faults: readonly FaultSpan[]): LeaderSpan {
  const down = faults.find((fault) => fault.from > leader.from && fault.from < leader.to && isDown(fault, leader.node));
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
export function stateUnder({ harm, note }: FaultSpan, node: string, nodes: readonly string[]): NodeState | undefined {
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

/** Whether a fault cuts different links from step to step, so that no single grudge describes it. */
export function isChangingCut({ harm, note: { grudge, details } }: FaultSpan): boolean {
  return harm.state === 'partly cut' && grudge === undefined && ('stepMs' in details || 'downMs' in details);
}
