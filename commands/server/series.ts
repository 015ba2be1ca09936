import { groupBy } from '../../src/history/group-by.js';
import type { ListedRun } from './state.js';
import { defined } from '../../runner/shared/defined.js';
import { showCount } from '../../runner/shared/text.js';

/** Repeated runs of one test. They share a suite entry or, if they have none, their settings. */
export interface Series {
  readonly suite: string;
  /** Unique in its suite. */
  readonly name: string;
  /** Oldest first. */
  readonly runs: readonly ListedRun[];
}

/** Runs of one revision with differing verdicts. */
export interface Flaky {
  readonly revision: string;
  readonly runs: readonly ListedRun[];
}

/** The name of a run's series: its entry, or a description of its settings. */
export function seriesName(run: ListedRun): string {
  return run.entry ?? run.foundBy ?? settingsText(run);
}

function settingsText({ system, cluster, workload, nemeses, hasDefaultFaults, bugs }: ListedRun): string {
  const faults = hasDefaultFaults === true ? 'default' : nemeses.join(', ') || 'none';
  const planted = bugs.length === 0 ? '' : `, bugs: ${bugs.join(', ')}`;
  return `${workload} on ${system}, ${cluster}, faults: ${faults}${planted}`;
}

/** All series, in order of suite and name. A search counts once, however many runs it has stored. */
export function seriesOf(runs: readonly ListedRun[]): readonly Series[] {
  const counted = runs.filter(({ foundBy }) => foundBy === undefined);
  return [...groupBy(counted, ({ suite }) => suite)]
    .flatMap(([suite, ofSuite]) => [...groupBy(ofSuite, seriesName)].map(([name, runs]) => ({ suite, name, runs })))
    .sort((a, b) => order(a.suite, b.suite) || order(a.name, b.name));
}

/** The runs before and after one in its series. The further runs of searches are kept apart. */
export function neighbours(
  runs: readonly ListedRun[],
  run: ListedRun,
): { readonly previous?: ListedRun; readonly next?: ListedRun } {
  const name = seriesName(run);
  const series = runs.filter(
    (other) => other.suite === run.suite && other.foundBy === run.foundBy && seriesName(other) === name,
  );
  const at = series.findIndex(({ dir }) => dir === run.dir);
  return defined({ previous: series[at - 1], next: series[at + 1] });
}

/** Revisions whose finished runs have different verdicts, the latest last. */
export function flakyOf({ runs }: Pick<Series, 'runs'>): readonly Flaky[] {
  return [
    ...groupBy(runs, ({ verdict, revision, interrupted }) =>
      verdict === 'unfinished' || interrupted === true ? undefined : revision,
    ),
  ]
    .filter(([, group]) => group.some(({ state }) => state !== group[0].state))
    .flatMap(([revision, group]) => (revision === undefined ? [] : { revision, runs: group }));
}

/** Counts runs by state, such as `38 valid, 1 stuck`. */
export function countStates(runs: readonly ListedRun[]): string {
  return [...groupBy(runs, ({ state }) => state)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([state, group]) => `${showCount(group.length)} ${state}`)
    .join(', ');
}

function order(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
