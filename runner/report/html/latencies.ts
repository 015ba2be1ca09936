import type { History } from '../../../src/history/history.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { showCount, showMs } from '../../shared/text.js';
import type { StoredResults } from '../../store/schema.js';
import { OUTCOMES } from '../browser/viewer/format.js';
import { quantile } from '../charts/quantile.js';
import { html, type Markup, type Part } from './escape.js';
import type { OutcomeName } from './operations.js';
import { outcomeMark, section, tableOf } from './parts.js';

const QUANTILES = [0.5, 0.9, 0.99, 0.999, 1] as const;
const OPEN = OUTCOMES.indexOf('open');

/** The operations that share a row of the table, with their latencies in milliseconds. */
interface Group {
  readonly f: string;
  readonly outcome: OutcomeName;
  readonly latencies: Float64Array;
}

/** Operation counts and latencies by function and outcome, with a summary of availability and the charts. */
export function latenciesSection(history: History, { figures }: StoredResults, charts: Markup): Markup {
  const groups = groupsOf(history).filter(({ latencies }) => latencies.length > 0);
  const names = [...new Set(groups.map(({ f }) => f))].sort();
  const rows = names.flatMap((name) => groups.filter(({ f }) => f === name)).map(rowOf);
  const head = ['operation', 'outcome', 'count', 'p50', 'p90', 'p99', 'p99.9', 'max'];
  const table = tableOf('Operations by function and outcome', head, rows, 2);
  const content = rows.length === 0 ? html`<p>No operation was recorded.</p>` : [serviceWords(figures), table];
  return section('latencies', 'Operations and latencies', content, charts);
}

function groupsOf(history: History): readonly Group[] {
  const { size, names, f, outcome, completed, isLongReader } = history.table;
  const labels = names.flatMap((name) => [name, `${name} with a pause`]);
  const groupOf = (row: number): number => {
    const label = 2 * (f[row] as number) + Number(isLongReader(row));
    return label * OUTCOMES.length + ((completed[row] as number) < 0 ? OPEN : (outcome[row] as number));
  };
  const sizes = new Int32Array(labels.length * OUTCOMES.length);
  for (let row = 0; row < size; row++) (sizes[groupOf(row)] as number)++;

  const groups = labels
    .flatMap((label) => OUTCOMES.map((name) => ({ f: label, outcome: name })))
    .map((group, n) => ({ ...group, latencies: new Float64Array(sizes[n] as number) }));
  for (let row = 0; row < size; row++) {
    const group = groupOf(row);
    const ms = (history.completedAt(row) - history.invokedAt(row)) / NS_PER_MS;
    (groups[group] as Group).latencies[--(sizes[group] as number)] = ms;
  }
  return groups;
}

function rowOf({ f, outcome, latencies }: Group): readonly Part[] {
  const figures = QUANTILES.map((share) => (outcome === 'open' ? null : quantile(latencies, share)));
  return [html`<code>${f}</code>`, outcomeMark(outcome), showCount(latencies.length), ...figures.map(showMs)];
}

function serviceWords(figures: StoredResults['figures']): Markup | undefined {
  if (figures === undefined) return undefined;
  const percent = (share: number): string => `${(share * 100).toFixed(share > 0.99 && share < 1 ? 2 : 1)}%`;
  const { okPerSecond, okDuringFaults, okOtherwise, recoveryMs } = figures;
  const words: string[] = [];
  if (okPerSecond !== null) words.push(`${showCount(okPerSecond)} operations per second succeeded under load.`);
  if (okDuringFaults !== null && okOtherwise !== null)
    words.push(`${percent(okDuringFaults)} succeeded during faults, and ${percent(okOtherwise)} at other times.`);
  if (recoveryMs !== null) words.push(`After healing, the system recovered within ${showMs(recoveryMs)}.`);
  return words.length === 0 ? undefined : html`<p>${words.join(' ')}</p>`;
}
