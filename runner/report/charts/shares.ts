/** A stretch of time, in any unit. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
}

/** With more spans than this in a row, a chart shows the share of the time that they cover instead of each one. */
export const MOST_SPANS = 200;

/** The stretches in order of time, with those that touch each other joined. */
export function joined(stretches: readonly Stretch[]): readonly Stretch[] {
  const result: { from: number; to: number }[] = [];
  for (const { from, to } of stretches.toSorted((a, b) => a.from - b.from)) {
    const last = result.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else result.push({ from, to });
  }
  return result;
}

/**
 * The percentage of each of `count` intervals that the stretches cover. They start at zero and are `step` long.
 * The percentage is rounded up, so that even a moment shows.
 */
export function sharesOf(stretches: readonly Stretch[], step: number, count: number): readonly number[] {
  const covered = new Float64Array(count);
  for (const { from, to } of joined(stretches)) {
    const first = Math.max(0, Math.floor(from / step));
    const last = Math.min(count - 1, Math.max(first, Math.ceil(to / step) - 1));
    for (let n = first; n <= last; n++) {
      const length = Math.min(to, (n + 1) * step) - Math.max(from, n * step);
      covered[n] = (covered[n] ?? 0) + Math.max(length / step, Number.EPSILON);
    }
  }
  return Array.from(covered, (share) => Math.min(100, Math.ceil(share * 100)));
}
