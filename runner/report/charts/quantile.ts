import { quickselect } from 'd3-array';

/**
 * The value that this share of all values lies below, or null if there are none. Reorders `values`. Unlike the quantile
 * of d3, it is always one of the values, as the percentiles in a run's results are.
 */
export function quantile(values: number[] | Float64Array, share: number): number | null {
  const rank = Math.min(values.length - 1, Math.floor(share * values.length));
  return quickselect(values, rank)[rank] ?? null;
}
