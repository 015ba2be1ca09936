import { html, type Markup } from '../../runner/report/html/escape.js';
import { plural, showCount, showMs } from '../../runner/shared/text.js';
import { runLink, type Site } from './site.js';
import { RUN_STATES, stateMark, type ListedRun } from './state.js';

type Field<T> = (run: ListedRun) => T;

/** A column of the table of runs. */
export interface RunColumn {
  /** Its name in URLs. */
  readonly id: string;
  readonly title: string;
  /** The sort key. Runs with null come last. */
  readonly value: Field<string | number | null>;
  readonly cell: (run: ListedRun, site: Site) => Markup | string;
  /** Whether the column holds numbers. */
  readonly numeric?: boolean;
  /** Whether long texts may take several lines. */
  readonly wraps?: boolean;
}

/** A longer list of faults is folded, to keep a run on one line. */
const MAX_NAMED_FAULTS = 3;

/** The table of runs. To add a column, add a row here: its heading, cells, sorting and URL follow from it. */
export const RUN_COLUMNS: readonly RunColumn[] = [
  { id: 'verdict', title: 'Verdict', value: (run) => RUN_STATES.indexOf(run.state), cell: verdictCell },
  { id: 'started', title: 'Started (UTC)', value: ({ started }) => started || null, cell: startLink },
  text(
    'suite',
    'Suite',
    ({ suite, foundBy, entry = foundBy }) => (entry === undefined ? suite : `${suite} / ${entry}`),
    true,
  ),
  text('system', 'System', ({ system }) => system),
  text('workload', 'Workload', ({ workload }) => workload),
  text('cluster', 'Cluster', ({ cluster, nodes }) => (nodes === 0 ? cluster : `${cluster}, ${nodes}`)),
  { ...text('nemeses', 'Faults', ({ nemeses }) => nemeses.join(', ')), cell: faultsCell },
  text('bugs', 'Bugs', ({ bugs }) => bugs.join(', '), true),
  figure('seed', 'Seed', ({ seed }) => seed, String),
  figure('duration', 'Wall time', ({ verdict, durationMs }) => (verdict === 'unfinished' ? null : durationMs), showMs),
  figure('operations', 'Operations', (run) => (run.verdict === 'unfinished' ? null : run.operations), showCount),
  figure('ok', 'Ok/s', ({ okPerSecond }) => okPerSecond, showRate),
  figure('p99', 'p99', ({ p99Ms }) => p99Ms, showMs),
  figure('recovery', 'Recovery', ({ recoveryMs }) => recoveryMs, showMs),
];

/** The runs of a night share their suite, so their entries take its place. */
export const NIGHT_COLUMNS: readonly RunColumn[] = RUN_COLUMNS.flatMap((column) => {
  if (column.id === 'suite') return text('entry', 'Entry', ({ foundBy = '', entry = foundBy }) => entry, true);
  return ['ok', 'p99', 'recovery'].includes(column.id) ? [] : column;
});

function text(id: string, title: string, value: Field<string>, wraps = false): RunColumn {
  return { id, title, value: (run) => value(run) || null, cell: (run) => value(run) || '–', wraps };
}

function figure(id: string, title: string, value: Field<number | null>, show: (figure: number) => string): RunColumn {
  const showOrDash = (number: number | null): string => (number === null ? '–' : show(number));
  return { id, title, value, cell: (run) => showOrDash(value(run)), numeric: true };
}

function verdictCell({ state }: ListedRun): Markup {
  return stateMark(state);
}

function faultsCell({ nemeses }: ListedRun): Markup | string {
  const names = nemeses.join(', ') || '–';
  if (nemeses.length <= MAX_NAMED_FAULTS) return names;
  return html`<details><summary title="${names}">${plural(nemeses.length, 'kind')}</summary>${names}</details>`;
}

function startLink({ dir, started }: ListedRun, site: Site): Markup {
  return runLink(site, dir, html`<time datetime="${started}">${showStarted(started)}</time>`);
}

/** `2026-12-18 00:40`; seconds are in the run's folder. */
export function showStarted(started: string): string {
  return started === '' ? 'unknown' : started.slice(0, 16).replace('T', ' ');
}

/** Formats operations per second, or a dash for null. */
export function showRate(rate: number | null): string {
  if (rate === null) return '–';
  return rate < 10 ? rate.toFixed(1) : showCount(rate);
}
