/** The kinds of fault that none of several runs has played. */
import { PLAIN_NAMES } from './console/plain-faults.js';

export interface UnplayedFault {
  readonly nemesis: string;
  readonly words: string;
}

interface Run {
  readonly played?: readonly string[];
  readonly expected?: string;
}

/**
 * The faults that took effect in none of the runs. A run that must find a planted bug tests other code, and does not
 * count. Undefined if no run says what it has played, as with simulations.
 */
export function unplayedFaults(runs: readonly Run[]): readonly UnplayedFault[] | undefined {
  const telling = runs.filter(({ played, expected = 'valid' }) => played !== undefined && expected === 'valid');
  if (telling.length === 0) return undefined;
  const played = new Set(telling.flatMap((run) => run.played ?? []));
  return [...PLAIN_NAMES].filter(([nemesis]) => !played.has(nemesis)).map(([nemesis, words]) => ({ nemesis, words }));
}

/** "wrong clocks, power failures". Undefined unless some faults are known to be missing. */
export function unplayedText(runs: readonly Run[]): string | undefined {
  const unplayed = unplayedFaults(runs) ?? [];
  if (unplayed.length === 0) return undefined;
  if (unplayed.length === PLAIN_NAMES.size) return 'any built-in fault';
  return unplayed.map(({ words }) => words).join(', ');
}
