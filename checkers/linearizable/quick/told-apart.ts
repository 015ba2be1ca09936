import type { ObjectHistory } from '../object-history.js';
import type { Contents } from './replay.js';
import { NONE } from './shared.js';

/** With more copies of a value, some are inserted or removed at the same time, and the guess is rarely right. */
const MAX_COPIES = 64;

/**
 * Guesses which of several equal elements each removal took, and returns a history in which they differ. If that one is
 * valid, so is the original. A removal takes the oldest or the newest copy whose insertion has begun. Copy k becomes a
 * pair with the value ID k as its second part, which keeps its priority. Returns undefined if there is no guess.
 */
export function toldApart(
  history: ObjectHistory,
  { element, wants, value, from }: Contents,
  takes: 'oldest' | 'newest',
): ObjectHistory | undefined {
  const copies = new Copies(value.length + history.size);
  for (let initial = 0; (from[initial] ?? 0) < 0; initial++) {
    const copy = copies.insert(value[initial] as number);
    // No operation inserted it, so it cannot be given a second part.
    if (copy > 0) return undefined;
  }
  const argument2 = history.argument2.slice();
  const result2 = history.result2.slice();
  const copyLimit = Math.min(MAX_COPIES, history.values.size);
  let repeats = false;
  for (let position = 0; position < history.positions; position++) {
    const event = history.events[position] as number;
    const op = event >> 1;
    const beginsInsertion = (event & 1) === 0 && element[op] !== NONE;
    const endsRemoval = (event & 1) === 1 && (wants[op] as number) >= 0;
    if (beginsInsertion) {
      const copy = copies.insert(value[element[op] as number] as number);
      if (copy >= copyLimit) return undefined;
      if (copy === 0) continue;
      argument2[op] = copy;
      repeats = true;
    } else if (endsRemoval) {
      const copy = copies.take(wants[op] as number, takes);
      if (copy === undefined) return undefined;
      if (copy > 0) result2[op] = copy;
    }
  }
  return repeats ? { ...history, argument2, result2 } : undefined;
}

/** Numbers the copies of each value from 0, and tracks which of them are in the container. */
class Copies {
  readonly #inserted: Int32Array;
  readonly #present = new Map<number, number[]>();

  constructor(values: number) {
    this.#inserted = new Int32Array(values);
  }

  /** Returns the number of the new copy. */
  insert(value: number): number {
    const copy = this.#inserted[value] as number;
    this.#inserted[value] = copy + 1;
    const present = this.#present.get(value);
    if (present === undefined) this.#present.set(value, [copy]);
    else present.push(copy);
    return copy;
  }

  /** Returns the number of the copy that was taken, or undefined if none is present. */
  take(value: number, which: 'oldest' | 'newest'): number | undefined {
    const present = this.#present.get(value);
    if (present === undefined) return undefined;
    if (present.length === 1) this.#present.delete(value);
    return which === 'oldest' ? present.shift() : present.pop();
  }
}
