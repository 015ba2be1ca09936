/** Decides whether a need was met in time. */
import { corePhaseOf, NS_PER_MS, phaseStart, type History } from '../../src/internal.js';
import { endIndexAt } from '../shared/rows.js';
import type { Need } from './needs.js';
import type { IsServed } from './refusals.js';

/**
 * The fraction of the bound that the history must cover (the runner's clock may end the phase slightly early), and the
 * fraction during which an operation must have been attempted.
 */
const WATCHED = 0.95;
const TRIED = 0.5;

/** A part of a run in which the system must make progress. */
export interface Phase {
  /** Its start and its end, in nanoseconds. */
  readonly from: number;
  readonly to: number;
  /** The events that start and end it. An operation that completes later proves nothing about it. */
  readonly startIndex: number;
  readonly endIndex: number;
  /** The event that starts it, for messages. */
  readonly what: string;
  /** The healthy nodes, if the others were under a fault. */
  readonly quorum?: readonly string[];
}

/** Whether a need was met, and how long it went unmet, in milliseconds. */
export interface Progress {
  readonly need: Need;
  readonly phase: Phase;
  readonly state: 'served' | 'stuck' | 'open';
  readonly lasting: number;
  readonly firstOkMs?: number;
}

/** What the needs are judged by. */
export interface Standard {
  readonly history: History;
  readonly isServed: IsServed;
  readonly boundMs: number;
}

/** The time after all faults were healed. */
export function phaseAfterHealing(history: History): Phase | undefined {
  const start = phaseStart(history.notes, 'final');
  if (start === undefined) return undefined;
  const to = history.lastEvent?.time ?? start.time;
  return { from: start.time, to, startIndex: start.index, endIndex: Infinity, what: 'healing finished' };
}

/** The time in which a quorum must make progress alone while the other nodes stay faulty. */
export function phaseOfQuorum(history: History): Phase | undefined {
  const plan = corePhaseOf(history.notes);
  if (plan === undefined) return undefined;
  const { start, end, core, ailments } = plan;
  const sick = Object.entries(ailments).map(([node, ailment]) => `${node} ${ailment}`);
  return {
    from: start.time,
    to: (end ?? history.lastEvent ?? start).time,
    startIndex: start.index,
    endIndex: end?.index ?? Infinity,
    what: `${core.join(', ')} became the only healthy nodes (${sick.join(', ')})`,
    quorum: core,
  };
}

export function endsWithin(row: number, { endIndex }: Phase, { table }: History): boolean {
  return endIndexAt(table, row) < endIndex;
}

/**
 * A need is `served` if it succeeded within the bound of its first attempt. Otherwise it is `stuck` if the history
 * covers the bound after healing and it was attempted for much of that time, and `open` if the history ends too early
 * to tell.
 */
export function progressOf(need: Need, phase: Phase, { history, isServed, boundMs }: Standard): Progress {
  let attempted = Infinity;
  let ok = Infinity;
  for (const row of need.operations.rows) {
    attempted = Math.min(attempted, history.invokedAt(row));
    const time = history.completedAt(row);
    if (time >= phase.from && endsWithin(row, phase, history) && isServed(row)) ok = Math.min(ok, time);
  }
  const hasSucceeded = Number.isFinite(ok);
  const waited = ((hasSucceeded ? ok : phase.to) - Math.max(phase.from, attempted)) / NS_PER_MS;
  const lasting = Math.round(waited);
  if (hasSucceeded && waited <= boundMs) {
    return { need, phase, state: 'served', lasting, firstOkMs: Math.round((ok - phase.from) / NS_PER_MS) };
  }
  const wasWatched = (phase.to - phase.from) / NS_PER_MS >= WATCHED * boundMs;
  return { need, phase, state: wasWatched && waited >= TRIED * boundMs ? 'stuck' : 'open', lasting };
}
