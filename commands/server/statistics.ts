import { quantile } from '../../runner/report/charts/quantile.js';
import type { Range } from './line-chart.js';

/** The minimum number of values for estimating the usual range. */
const MIN_VALUES = 5;
/** Three standard deviations of a normal distribution, in median absolute deviations. */
const DEVIATIONS = 3 * 1.4826;
/** A change below this share of the median is never unusual, however steady the values are. */
const MIN_CHANGE = 0.1;

/** The range of the values without their outliers. */
export function usualRange(values: readonly number[]): Range | undefined {
  const median = quantile([...values], 0.5);
  if (median === null || values.length < MIN_VALUES) return undefined;
  const deviations = values.map((value) => Math.abs(value - median));
  const spread = Math.max(DEVIATIONS * (quantile(deviations, 0.5) ?? 0), MIN_CHANGE * median);
  const usual = values.filter((value) => Math.abs(value - median) <= spread);
  return { from: Math.min(...usual), to: Math.max(...usual) };
}
