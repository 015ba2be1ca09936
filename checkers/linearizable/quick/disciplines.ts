import type { ObjectHistory } from '../object-history.js';
import { NOTHING, type Contents, type Discipline, type State } from './replay.js';
import { NONE } from './shared.js';

/**
 * The first-in, first-out discipline. An element x is free once every y with to(y) < from(x) has been removed, and it
 * then stays free. Among free equal elements, the one whose insertion ends first is taken, because it would block the
 * most. An element that is not free but ends even sooner may be a better choice if other removals make room for it.
 */
export function firstInFirstOut(history: ObjectHistory, contents: Contents): Discipline {
  const { from, to, value: values } = contents;
  const rivals = lastRivals(history, contents);
  return {
    candidates: ({ left }, value) => {
      const first = left.reduce((least, element) => Math.min(least, to[element] as number), Infinity);
      const equal = left.filter((element) => values[element] === value);
      equal.sort((a, b) => (to[a] as number) - (to[b] as number));
      const free = equal.findIndex((element) => (from[element] as number) <= first);
      const all = free < 0 ? equal : equal.slice(0, free + 1);
      const beginsFirst = (element: number, i: number): boolean =>
        all.slice(0, i).every((other) => (from[other] as number) > (from[element] as number));
      return all.filter(beginsFirst).reverse();
    },
    blocker: ({ left }, _op, element, now) => {
      const begins = element === NONE ? now : (from[element] as number);
      return leastOf(left, to, (other) => (to[other] as number) < begins);
    },
    atOnce: (state, op, now) => certain(contents, rivals, state, op, now),
    urgent: () => [],
  };
}

/**
 * The smallest-priority-first discipline, with ties broken arbitrarily. If all priorities are equal, this is a bag. Any
 * smaller element that is definitely present must be removed first. Among equal elements, the one whose insertion ends
 * first is taken.
 */
export function leastFirst(history: ObjectHistory, contents: Contents): Discipline {
  const { to, value: values, priority, priorities, wants } = contents;
  const rivals = lastRivals(history, contents);
  const priorityOf = (op: number): number | bigint =>
    wants[op] === NOTHING ? Infinity : (priorities[wants[op] as number] as number | bigint);
  const candidates: Discipline['candidates'] = ({ left }, value) => {
    const first = leastOf(left, to, (element) => values[element] === value);
    return first === NONE ? [] : [first];
  };
  return {
    candidates,
    blocker: ({ left }, op, _element, now) => {
      const least = priorityOf(op);
      const isLess = (other: number): boolean => (priority[other] as number | bigint) < least;
      return leastOf(left, priority, (other) => (to[other] as number) < now && isLess(other));
    },
    atOnce: (state, op, now) => certain(contents, rivals, state, op, now),
    urgent: (state, element, op, now) =>
      priorityOf(op) > (priority[element] as number | bigint) ? candidates(state, wants[op] as number, now) : [],
  };
}

/**
 * Returns the matching element whose insertion ends first, provided that it is definitely present and that every
 * removal of the same value that ends sooner has already begun.
 */
function certain(contents: Contents, rivals: Int32Array, { left }: State, op: number, now: number): number {
  const { to, value: values, wants } = contents;
  if ((rivals[op] as number) >= now) return NONE;
  const found = leastOf(left, to, (element) => values[element] === wants[op]);
  return found !== NONE && (to[found] as number) < now ? found : NONE;
}

/** For each removal, finds the latest invocation among the removals of the same value that end sooner. */
function lastRivals({ events, inv }: ObjectHistory, { wants }: Contents): Int32Array {
  const last = new Int32Array(inv.length).fill(-1);
  const begun = new Map<number, number>();
  for (const event of events) {
    const op = event >> 1;
    const value = wants[op] as number;
    if ((event & 1) === 0 || value < 0) continue;
    last[op] = begun.get(value) ?? -1;
    begun.set(value, Math.max(last[op], inv[op] as number));
  }
  return last;
}

function leastOf(
  elements: readonly number[],
  column: readonly (number | bigint)[],
  counts: (element: number) => boolean,
): number {
  let found = NONE;
  for (const element of elements) {
    if (!counts(element)) continue;
    if (found === NONE || (column[element] as number | bigint) < (column[found] as number | bigint)) found = element;
  }
  return found;
}
