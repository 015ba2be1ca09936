/* The note of the process `runner` at the end of a burst: a high load that meets the first fault of a round. */
import { isRecord } from '../../src/history/is-record.js';
import { isRunnerNote } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';

export const BURST = 'burst';

export interface BurstNote {
  /** The rate of successful operations from the start of the burst until the round's first fault began. */
  readonly okPerSecond: number;
  /** How long before this note the burst began, and how many operations began in that time. */
  readonly ms: number;
  readonly operations: number;
}

/** Undefined for any other event, and for a note whose value has the wrong form. */
export function burstNote(op: Op): BurstNote | undefined {
  if (!isRunnerNote(op, BURST) || !isRecord(op.value)) return undefined;
  const { okPerSecond, ms, operations } = op.value;
  if (typeof okPerSecond !== 'number' || typeof ms !== 'number' || typeof operations !== 'number') return undefined;
  return { okPerSecond, ms, operations };
}
