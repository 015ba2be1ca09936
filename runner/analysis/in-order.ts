/** Binary searches in lists that are in order of time. A night's run has thousands of faults and leaders. */
import { firstPosition } from '../../src/history/operation-list.js';

interface Begun {
  readonly from: number;
}

/** How many of the items began at this time or before it. */
export function countBegun(items: readonly Begun[], time: number): number {
  return firstPosition(items.length, (position) => (items[position] as Begun).from > time);
}

/** The last item that began at this time or before it. */
export function lastBegun<Item extends Begun>(items: readonly Item[], time: number): Item | undefined {
  return items[countBegun(items, time) - 1];
}

/** The items that began after one time and before another. */
export function begunBetween<Item extends Begun>(items: readonly Item[], start: number, end: number): readonly Item[] {
  const last = firstPosition(items.length, (position) => (items[position] as Item).from >= end);
  return items.slice(countBegun(items, start), last);
}
