/** Histograms of latencies, whose classes are equally wide on a logarithmic scale. This file also runs in browsers. */

/** The number of its first class, followed by the counts from that class on. It may be empty. */
export type Histogram = readonly number[];

const UNKNOWN_WEIGHT = 10;
const PER_DECADE = 20;
/** The number of classes. The last one has everything from about eleven days on. */
export const CLASSES = 12 * PER_DECADE;

/** The class of a latency in microseconds. */
export function classOf(micros: number): number {
  return Math.min(CLASSES - 1, Math.floor(PER_DECADE * Math.log10(Math.max(1, micros))));
}

/** The latency at which a class begins, in microseconds. A fraction gives a point within the class. */
export function latencyOf(number: number): number {
  return 10 ** (number / PER_DECADE);
}

/**
 * The outcome to show in a crowded cell of a chart, given its numbers of ok, failed and unknown operations. It is the
 * most common one, but unknown outcomes count more, because they are rare and matter most.
 */
export function prevailing([ok = 0, fail = 0, unknown = 0]: readonly number[]): number {
  const weights = [ok, fail, UNKNOWN_WEIGHT * unknown];
  return weights.indexOf(Math.max(...weights));
}

/** The histogram of the counts of all classes. */
export function histogramOf(counts: Uint32Array): Histogram {
  const first = counts.findIndex((count) => count > 0);
  const last = counts.findLastIndex((count) => count > 0);
  return first < 0 ? [] : [first, ...counts.subarray(first, last + 1)];
}

/** The counts of all classes in several histograms together. */
export function countsIn(histograms: readonly Histogram[]): Uint32Array {
  const counts = new Uint32Array(CLASSES);
  for (const histogram of histograms) {
    const first = histogram[0] ?? 0;
    for (let n = 1; n < histogram.length; n++) {
      counts[first + n - 1] = (counts[first + n - 1] ?? 0) + (histogram[n] ?? 0);
    }
  }
  return counts;
}

/** Estimates a quantile of the counted latencies. Undefined if they are fewer than `least`. */
export function quantileIn(counts: Uint32Array, q: number, least = 1): number | undefined {
  const total = counts.reduce((sum, count) => sum + count, 0);
  if (total < least) return undefined;
  let below = q * total;
  for (const [number, count] of counts.entries()) {
    if (count > 0 && below <= count) return latencyOf(number + below / count);
    below -= count;
  }
  return undefined;
}
