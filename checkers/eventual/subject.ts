import type { Operation } from '../../src/internal.js';
import type { Finding } from '../shared/brief.js';
import type { Done } from './final-reads.js';

/** An acknowledged write, and the last read that began later and yet lacked it. */
export interface Lag {
  readonly write: Done;
  readonly lacking: Done | undefined;
}

/** The lag of a write, where `read` is the last read that lacks it. */
export function lagOf(write: Done, read: Done | undefined): Lag {
  const beganLater = read !== undefined && read.invoke.index > write.completion.index;
  return { write, lacking: beganLater ? read : undefined };
}

/** An acknowledged write that no last read has, with a final read that lacks it. */
export interface LostWrite {
  readonly add: Done;
  readonly read: Done;
  /** Whether an earlier read had it. */
  readonly wasRead: boolean;
}

/** An element that was acknowledged or read, but is in none of some reads. */
export interface Absence {
  readonly value: unknown;
  readonly write: Operation;
  readonly acknowledged: Done | undefined;
  /** The last unbroken series of reads that have it. */
  readonly shown: readonly Done[];
  /** Each of the reads that lack it has a write that began at this event or later. */
  readonly newestWrite: number;
}

/** What is wrong with the final reads of one key. */
export interface Outcome {
  readonly findings: readonly Finding[];
  readonly lost?: readonly LostWrite[];
  /** The number of acknowledged writes that some last reads have and others lack. */
  readonly partial?: number;
  /** Why reads without a finding still cannot be called right. */
  readonly doubt?: string | undefined;
  /** The elements that may be lost, although no read proves it. */
  readonly suspected?: readonly Absence[];
}

/** One set, list or counter. */
export interface Subject {
  /** The first read of each kind that no lag explains, wherever it is in the history. */
  readonly impossible: readonly Finding[];
  /** One for each acknowledged write that became visible. Undefined if reads do not tell which writes they contain. */
  readonly lags: readonly Lag[] | undefined;
  /**
   * Compares the `final` reads with the writes and with each other. Writes that ended at `cutoff` or later may still be
   * on their way. What one of the `others` shows is not lost.
   */
  judge(final: readonly Done[], others: readonly Done[], cutoff: number): Outcome;
  /** Not defined if reads do not tell which writes they contain. */
  absentFrom?(reads: readonly Done[]): readonly Absence[];
}
