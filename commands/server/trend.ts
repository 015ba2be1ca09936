import { groupBy } from '../../src/history/group-by.js';
import { showMs } from '../../runner/shared/text.js';
import { rateLabel, showLength } from './axis.js';
import type { Range } from './line-chart.js';
import { showRate } from './run-columns.js';
import type { ListedRun } from './state.js';
import { usualRange } from './statistics.js';

const DURATION = { better: 'lower', show: showMs, axisLabel: showLength } as const;

/** The figures by which runs are compared. */
export const FIGURES = {
  throughput: { field: 'okPerSecond', title: 'Ok per second', better: 'higher', show: showRate, axisLabel: rateLabel },
  p50: { field: 'p50Ms', title: 'Median latency', ...DURATION },
  p99: { field: 'p99Ms', title: 'p99 latency', ...DURATION },
  recovery: { field: 'recoveryMs', title: 'Recovery time', ...DURATION },
} as const;
export type Figure = (typeof FIGURES)[keyof typeof FIGURES];

/** One figure over several runs. */
export interface Trend {
  readonly figure: Figure;
  readonly usual: Range | undefined;
  /** For each run, whether it left the usual range, and in which direction. */
  readonly outliers: readonly ('better' | 'worse' | undefined)[];
}

/** Runs of the same length, whose figures can be compared. */
export interface TrendGroup {
  readonly lengthMs: number;
  /** Oldest first. */
  readonly runs: readonly ListedRun[];
  readonly trends: readonly Trend[];
}

/** Groups runs by their length. The group with the latest run comes first. */
export function trendGroups(runs: readonly ListedRun[]): readonly TrendGroup[] {
  return [...groupBy(runs.toReversed(), ({ loadMs }) => loadMs)].flatMap(([lengthMs, latestFirst]) => {
    if (lengthMs === undefined) return [];
    const group = latestFirst.toReversed();
    return { lengthMs, runs: group, trends: Object.values(FIGURES).map((figure) => trendOf(figure, group)) };
  });
}

function trendOf(figure: Figure, runs: readonly ListedRun[]): Trend {
  const values = runs.map((run) => run[figure.field]);
  const usual = usualRange(values.filter((value) => value !== null));
  const outliers = values.map((value) => {
    if (value === null || usual === undefined || (value >= usual.from && value <= usual.to)) return undefined;
    return (value > usual.to ? 'higher' : 'lower') === figure.better ? 'better' : 'worse';
  });
  return { figure, usual, outliers };
}
