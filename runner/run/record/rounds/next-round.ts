/** The one rule that decides which round of faults comes next. */

/** The next round of one family. */
export interface Candidate {
  readonly priority: number;
  readonly share: number;
  /** The time that the family has had so far. */
  readonly spentMs: number;
  /** How long the round is expected to take. */
  readonly roundMs: number;
  readonly isOwed: boolean;
  /** Whether the run has not played the round's sequence yet. */
  readonly isNew: boolean;
}

/**
 * Picks the round to play when `leftMs` of the load remain:
 *
 * 1. Owed rounds come first, by priority.
 * 2. Then come the rounds that can end in time. If none is owed, new sequences come before repeats.
 * 3. A tie goes to the family that will then be furthest below its share, so a long round waits for short ones.
 */
export function nextRound<T extends Candidate>(candidates: readonly T[], leftMs: number): T | undefined {
  const owed = candidates.filter(({ isOwed }) => isOwed);
  const urgent = lowest(owed, ({ priority }) => priority);
  const endsInTime = ({ roundMs }: T): boolean => roundMs <= leftMs;
  const unowed = preferred(preferred(candidates, endsInTime), ({ isNew }) => isNew);
  const best = urgent.length > 0 ? preferred(urgent, endsInTime) : unowed;
  return lowest(best, ({ spentMs, roundMs, share }) => (spentMs + roundMs) / share)[0];
}

function lowest<T>(items: readonly T[], valueOf: (item: T) => number): readonly T[] {
  const least = Math.min(...items.map(valueOf));
  return items.filter((item) => valueOf(item) === least);
}

/** Returns the items that match, or all if none does. */
function preferred<T>(items: readonly T[], matches: (item: T) => boolean): readonly T[] {
  return items.some(matches) ? items.filter(matches) : items;
}
