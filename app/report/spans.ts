import { faultsOf, type FaultNote } from '../../src/history/faults.js';
import { type Harm, type TraitsByNemesis } from '../../src/history/harm.js';
import { History } from '../../src/history/history.js';
import { isClientOp, type Op } from '../../src/history/op.js';
import { faultWords, leaderNote, leadingNote } from './notes.js';

/** A stretch of a run, in nanoseconds of it. What never ended ends with the history. */
export interface Span {
  readonly from: number;
  readonly to: number;
  /** In words. */
  readonly label: string;
}

/** A fault in force, from the completion of its start to that of its stop. */
export interface FaultSpan extends Span {
  readonly nemesis: string;
  readonly harm: Harm;
  readonly note: FaultNote;
  readonly ended: boolean;
  /** When its end was begun: a node that was down is being started again from then on. */
  readonly ending: number;
}

/** A node that leads, as the monitor saw it. */
export interface LeaderSpan extends Span {
  readonly node: string;
}

/** What the history says besides the clients' operations. */
export interface Spans {
  readonly faults: readonly FaultSpan[];
  readonly leaders: readonly LeaderSpan[];
  readonly phases: readonly Span[];
  /** Time of the last event, nanoseconds. */
  readonly end: number;
}

/** Reads the faults, leaders and phases out of a history. `traits`: those in the plan of its run. */
export function spansOf(ops: readonly Op[], traits?: TraitsByNemesis): Spans {
  const end = ops.at(-1)?.time ?? 0;
  const notes = ops.filter((op) => !isClientOp(op));
  const faults = faultSpans(History.from(notes), end, traits);
  const leaders: LeaderSpan[] = [];
  const phases: Span[] = [];
  for (const op of notes) {
    const leading = leadingNote(op);
    const leader = leading ?? leaderNote(op);
    if (leading?.leads === false) endLast(leaders, op.time);
    else if (leader !== undefined)
      follow(leaders, { from: op.time, to: end, node: leader.node, label: `${leader.node} (term ${leader.term})` });
    else if (op.process === 'runner' && op.f === 'phase' && typeof op.value === 'string')
      follow(phases, { from: op.time, to: end, label: op.value });
  }
  return { faults, leaders: leaders.map((leader) => untilDown(leader, faults)), phases, end };
}

/** A fault without a stop lasts until the next one of its nemesis, or to the end. */
function faultSpans(history: History, end: number, traits?: TraitsByNemesis): readonly FaultSpan[] {
  const { faults } = faultsOf(history, traits);
  return faults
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

/** Whether a fault has ended the program of a node. */
function isDown({ harm, note }: FaultSpan, node: string): boolean {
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

/** What a node suffers while a fault is in force, from worst to mildest. */
export const NODE_STATES = ['killed', 'paused', 'cut off', 'partly cut', 'disturbed'] as const;
export type NodeState = (typeof NODE_STATES)[number];

/**
 * What a fault does to one of the cluster's nodes, if anything. A node that hears less than a majority (itself
 * included) is cut off.
 */
export function stateUnder({ harm, note }: FaultSpan, node: string, nodes: readonly string[]): NodeState | undefined {
  if (note.grudge !== undefined) {
    const unheard = note.grudge[node]?.filter((sender) => sender !== node).length ?? 0;
    if ((nodes.length - unheard) * 2 <= nodes.length) return 'cut off';
    return unheard > 0 || Object.values(note.grudge).some((senders) => senders.includes(node))
      ? 'partly cut'
      : undefined;
  }
  if (note.down !== undefined) return note.down.includes(node) ? 'killed' : undefined;
  return note.targets.includes(node) ? harm.state : undefined;
}

/** Whether a fault cuts different links from step to step, so that no single grudge describes it. */
export function isChangingCut({ harm, note: { grudge, details } }: FaultSpan): boolean {
  return harm.state === 'partly cut' && grudge === undefined && ('stepMs' in details || 'downMs' in details);
}
