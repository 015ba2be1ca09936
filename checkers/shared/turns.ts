/** Shares a time limit among the keys of a history, so that a hard key cannot keep the others from being checked. */
import { expired, remainingMs, type Budget } from './budget.js';

/** The time that one key gets, in milliseconds. */
export interface Turn {
  readonly ms: number;
  /** The most that it could take without leaving less to each later key of this round. */
  readonly shareMs: number;
}

/** The turn of a key that need not share the time. */
export const ALL_THE_TIME: Turn = { ms: Infinity, shareMs: Infinity };

/** A shorter turn would hardly cover its own set-up. */
const SHORTEST_MS = 5;

/**
 * Gives each key a turn of `firstMs`, and then the unfinished ones turns that double with every round, until the time
 * is over. The last unfinished key gets all that is left. `count` is at least the number of keys, and `take` returns
 * whether the key is finished. Every key gets its first turn, even if it has no time left to use.
 */
export function inTurns<T>(
  keys: Iterable<T>,
  count: number,
  { budget, firstMs }: { readonly budget: Budget; readonly firstMs: number },
  take: (key: T, turn: Turn) => boolean,
): void {
  let round = keys;
  let left = count;
  for (let ms = firstMs; left > 0; ms *= 2) {
    const unfinished: T[] = [];
    for (const key of round) {
      if (round !== keys && expired(budget)) return;
      const shareMs = Math.max(SHORTEST_MS, remainingMs(budget) / left);
      const isLast = left === 1 && unfinished.length === 0;
      if (!take(key, isLast ? ALL_THE_TIME : { ms: Math.min(ms, shareMs), shareMs })) unfinished.push(key);
      left--;
    }
    round = unfinished;
    left = unfinished.length;
  }
}
