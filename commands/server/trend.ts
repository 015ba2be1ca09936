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

/** Runs whose figures can be compared. */
export interface TrendGroup {
  /** Oldest first. */
  readonly runs: readonly ListedRun[];
  readonly trends: readonly Trend[];
}

/** Groups the runs of one series that completed their load. The group with the latest run comes first. */
export function trendGroups(runs: readonly ListedRun[]): readonly TrendGroup[] {
  const complete = runs.filter(({ loadMs }) => loadMs !== undefined);
  return [...groupBy(complete.toReversed(), groupOf).values()].map((latestFirst) => {
    const group = latestFirst.toReversed();
    return { runs: group, trends: Object.values(FIGURES).map((figure) => trendOf(figure, group)) };
  });
}

/**
 * All runs of a suite's entry belong together. Other runs do if they were planned with the same length. The measured
 * length will not do, because it differs between any two runs with rounds.
 */
function groupOf({ entry, plannedMs }: ListedRun): string | number | undefined {
  return entry ?? plannedMs;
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
