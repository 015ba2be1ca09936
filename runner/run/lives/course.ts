/** What a life has played, as its notes tell it. */
import { isRunnerNote, NOT_RECOVERED, phaseStart, roundEndNote, roundStartNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { RoundEnd, RoundStart } from '../../../src/history/rounds.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';

export interface PlayedRound {
  readonly start: RoundStart;
  readonly end: RoundEnd | undefined;
  /** Undefined for a probe. */
  readonly planned: Round | undefined;
  readonly fromNs: number;
  /** The time until the next round, or the end of the load. */
  readonly ms: number;
}

export interface Course {
  /** When the load began, and how long it lasted without a wait in vain at its end. */
  readonly startMs: number;
  readonly loadMs: number;
  readonly rounds: readonly PlayedRound[];
}

export function courseOf(plan: Pick<Plan, 'rounds'>, notes: readonly Op[]): Course {
  const lastNs = notes.at(-1)?.time ?? 0;
  const startNs = phaseStart(notes, 'load')?.time ?? lastNs;
  const endNs = (stuckFrom(notes) ?? phaseStart(notes, 'heal') ?? phaseStart(notes, 'final'))?.time ?? lastNs;
  const starts = notes.filter((op) => roundStartNote(op) !== undefined);
  const ends = notes.flatMap((op) => roundEndNote(op) ?? []);
  const rounds = starts.map(({ time, value }, i): PlayedRound => {
    const start = value as RoundStart;
    const ms = ((starts[i + 1]?.time ?? endNs) - time) / NS_PER_MS;
    return { start, end: ends[i], planned: plan.rounds?.[start.planned ?? -1], fromNs: time, ms };
  });
  return { startMs: startNs / NS_PER_MS, loadMs: (endNs - startNs) / NS_PER_MS, rounds };
}

/** The end of the round that has left the system stuck. The wait after it has tested nothing. */
function stuckFrom(notes: readonly Op[]): Op | undefined {
  const isStuck = notes.some((op) => isRunnerNote(op, NOT_RECOVERED));
  return isStuck ? notes.findLast((op) => roundEndNote(op) !== undefined) : undefined;
}

/** Drops the rounds that began after the system had gone wrong. They have tested nothing, and are still owed. */
export function until(course: Course, timeNs: number): Course {
  return { ...course, rounds: course.rounds.filter(({ fromNs }) => fromNs <= timeNs) };
}

export function endNsOf({ fromNs, ms }: PlayedRound): number {
  return fromNs + ms * NS_PER_MS;
}
