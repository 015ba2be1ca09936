import type { Verdict } from '../../src/internal.js';
import type { Result } from '../library.js';

/** The verdict before the evidence was weighed, for comparisons with brute force on tiny histories. */
export function checkerVerdict({ valid, summary }: Result): Verdict {
  return summary.startsWith('the history proves nothing') || valid;
}
