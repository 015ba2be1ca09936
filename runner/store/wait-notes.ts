/** The notes from which it follows how long the system of a run gets to recover. */
import { isRecord } from '../../src/history/is-record.js';
import { isRunnerNote } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';

/** The name of a `PatienceNote`. */
export const PATIENCE = 'patience';

/** The name of a `StallNote`. */
export const STALL = 'stall';

/** Nobody has stated how soon the system recovers, so from now on it gets at least `ms` milliseconds. */
export interface PatienceNote {
  readonly ms: number;
  /** The longest that it has taken so far to recover from a fault, if that was more than a few seconds. */
  readonly slowestRecoveryMs?: number;
}

/** faultline itself did not run for the `ms` milliseconds before this note. */
export interface StallNote {
  readonly ms: number;
}

/** Undefined for any other event. */
export function patienceNote(op: Op): PatienceNote | undefined {
  return isRunnerNote(op, PATIENCE) && hasMs(op.value) ? op.value : undefined;
}

/** Undefined for any other event. */
export function stallNote(op: Op): StallNote | undefined {
  return isRunnerNote(op, STALL) && hasMs(op.value) ? op.value : undefined;
}

/** The latest note of patience. Undefined if the run had a stated limit. */
export function patienceIn(notes: readonly Op[]): PatienceNote | undefined {
  const last = notes.findLast((op) => patienceNote(op) !== undefined);
  return last && patienceNote(last);
}

function hasMs(value: unknown): value is { readonly ms: number } {
  return isRecord(value) && typeof value['ms'] === 'number';
}

/** The runner's note that only `ready` said that a system with `survivesOneLoss` had recovered from a loss. */
export const COPIES_UNSEEN = 'copies-unseen';
