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
  const [argument2, result2] = [history.argument2.slice(), history.result2.slice()];
  const copies = new Int32Array(value.length + history.size);
  // For each value, the copy numbers that are present.
  const present = new Map<number, number[]>();
  const insert = (id: number): number => {
    const copy = copies[id] as number;
    copies[id] = copy + 1;
    present.set(id, [...(present.get(id) ?? []), copy]);
    return copy;
  };
  for (let initial = 0; (from[initial] ?? 0) < 0; initial++) if (insert(value[initial] as number) > 0) return undefined;
  let repeats = false;
  for (let position = 0; position < history.positions; position++) {
    const event = history.events[position] as number;
    const op = event >> 1;
    if ((event & 1) === 0 && element[op] !== NONE) {
      const copy = insert(value[element[op] as number] as number);
      if (copy >= Math.min(MAX_COPIES, history.values.size)) return undefined;
      if (copy > 0) argument2[op] = copy;
      repeats ||= copy > 0;
    } else if ((event & 1) === 1 && (wants[op] as number) >= 0) {
      const left = present.get(wants[op] as number);
      const copy = takes === 'oldest' ? left?.shift() : left?.pop();
      if (copy === undefined) return undefined;
      if (copy > 0) result2[op] = copy;
      if (left?.length === 0) present.delete(wants[op] as number);
    }
  }
  return repeats ? { ...history, argument2, result2 } : undefined;
}
