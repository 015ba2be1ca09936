import { groupBy } from '../../../src/history/group-by.js';

/** When an operation runs, in any unit of order. Without an end it may take effect at any time after its beginning. */
export interface Interval {
  readonly begin: number;
  readonly end?: number;
}

/**
 * Chooses a linearization point for each operation of an order. The points are strictly increasing, lie within their
 * intervals, and precede `until`. Interval bounds are integers.
 *
 * A point must follow the start of every earlier operation in the order and precede the end of every later one. It goes
 * in the middle gap of that range, and points in the same gap are spaced evenly. If the order violates real time, some
 * points fall outside their intervals.
 */
export function pointsOf(order: readonly Interval[], until: number): readonly number[] {
  return [...groupBy(gapsOf(order, until), (gap) => gap)].flatMap(([gap, inGap]) =>
    inGap.map((_, i) => gap + (i + 1) / (inGap.length + 1)),
  );
}

/** The gap of each point. No point has an earlier gap than the one before it. */
function gapsOf(order: readonly Interval[], until: number): readonly number[] {
  const latest: number[] = [];
  for (let i = order.length - 1, least = until; i >= 0; i--) {
    least = Math.min(least, order[i]?.end ?? until);
    latest[i] = least;
  }
  let earliest = -Infinity;
  return order.map(({ begin }, i) => {
    earliest = Math.max(earliest, begin);
    return Math.max(earliest, Math.floor((earliest + (latest[i] ?? until) - 1) / 2));
  });
}
