import { html, type Markup } from '../report/html/escape.js';
import { showCount, showMs } from '../shared/text.js';
import { RUN_STATES, stateMark, type ListedRun } from './state.js';
import { runUrl } from './urls.js';

/** A column of the table of runs. */
export interface RunColumn {
  /** Its name in URLs. */
  readonly id: string;
  readonly title: string;
  /** What runs are sorted by; null: this run has none, and comes last. */
  readonly value: (run: ListedRun) => string | number | null;
  readonly cell: (run: ListedRun) => Markup | string;
  /** Whether it is a figure. */
  readonly numeric?: boolean;
  /** Whether long texts may take several lines. */
  readonly wraps?: boolean;
}

const text = (id: string, title: string, value: (run: ListedRun) => string, wraps = false): RunColumn => ({
  id,
  title,
  value: (run) => value(run) || null,
  cell: (run) => value(run) || '–',
  wraps,
});
const figure = (
  id: string,
  title: string,
  value: (run: ListedRun) => number | null,
  show: (figure: number) => string,
): RunColumn => ({
  id,
  title,
  value,
  cell: (run) => {
    const found = value(run);
    return found === null ? '–' : show(found);
  },
  numeric: true,
});
/** What an unfinished run has no figure of yet. */
const finished =
  (value: (run: ListedRun) => number) =>
  (run: ListedRun): number | null =>
    run.verdict === 'unfinished' ? null : value(run);

export const RUN_COLUMNS: readonly RunColumn[] = [
  {
    id: 'verdict',
    title: 'Verdict',
    value: ({ state }) => RUN_STATES.indexOf(state),
    cell: ({ state }) => stateMark(state),
  },
  {
    id: 'started',
    title: 'Started (UTC)',
    value: ({ started }) => started || null,
    cell: (run) =>
      html`<a href="${runUrl(run.dir)}"><time datetime="${run.started}">${showStarted(run.started)}</time></a>`,
  },
  text('suite', 'Suite', ({ suite, entry }) => (entry === undefined ? suite : `${suite} / ${entry}`), true),
  text('system', 'System', ({ system }) => system),
  text('workload', 'Workload', ({ workload }) => workload),
  text('cluster', 'Cluster', ({ cluster, nodes }) => `${cluster}, ${nodes}`),
  text('nemeses', 'Faults', ({ nemeses }) => nemeses.join(', '), true),
  text('bugs', 'Bugs', ({ bugs }) => bugs.join(', ')),
  figure('seed', 'Seed', ({ seed }) => seed, String),
  figure(
    'duration',
    'Duration',
    finished(({ durationMs }) => durationMs),
    showMs,
  ),
  figure(
    'operations',
    'Operations',
    finished(({ operations }) => operations),
    showCount,
  ),
  figure('ok', 'Ok/s', ({ okPerSecond }) => okPerSecond, showRate),
  figure('p99', 'p99', ({ p99Ms }) => p99Ms, showMs),
  figure('recovery', 'Recovery', ({ recoveryMs }) => recoveryMs, showMs),
];

/** `2026-12-18 00:40`; seconds are in the run's folder. */
export function showStarted(started: string): string {
  return started === '' ? 'unknown' : started.slice(0, 16).replace('T', ' ');
}

/** Operations a second. */
export function showRate(rate: number): string {
  return rate < 10 ? rate.toFixed(1) : showCount(rate);
}
