import type { Random } from '../../../src/internal.js';

/** A minimum and a maximum. */
export type Span = readonly [least: number, most: number];

/** The behavior of a simulated disk. Durations are in virtual milliseconds, and probabilities range from 0 to 1. */
export interface DiskModel {
  /** A write to the page cache. */
  readonly writeMs: Span;
  /** An fsync, of a file or a folder. */
  readonly syncMs: Span;
  /** Renaming or removing a file. */
  readonly nameMs: Span;
  /** The probability that a power cut tears an unsynced write, instead of keeping all or none of it. */
  readonly torn: number;
  /** The probability that a power cut keeps the length of an append but leaves zeros as its content. */
  readonly zeros: number;
  /**
   * The probability that dirty data is written back before it is overwritten, so that a power cut can leave an
   * intermediate version.
   */
  readonly writeBack: number;
}

/** An average disk. */
export const DISK_MODEL: DiskModel = {
  writeMs: [0.01, 1],
  syncMs: [0.1, 10],
  nameMs: [0.01, 2],
  torn: 0.4,
  zeros: 0.05,
  writeBack: 0.1,
};

/** Picks a duration from a span, favoring short ones. */
export function drawMs([least, most]: Span, random: Random): number {
  return least + (most - least) * random.float() ** 3;
}
