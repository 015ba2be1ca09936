import { html, type Markup } from '../../../runner/report/html/escape.js';
import { plural } from '../../../runner/shared/text.js';
import { linearAxis, showLength, type Axis } from '../axis.js';
import { lineChart, valuesOf } from '../line-chart.js';
import { showStarted } from '../run-columns.js';
import type { ListedRun } from '../state.js';
import type { Trend, TrendGroup } from '../trend.js';

/** The charts of comparable runs, below a heading of this level. The figures of a single run are written out. */
export function trendCharts({ runs, trends }: TrendGroup, level: number): Markup {
  const heading = html`<h${level}>${plural(runs.length, 'run')} of ${lengthsText(runs)}</h${level}>`;
  if (runs.length > 1) return html`${heading}<div class="plots">${trends.map((trend) => chart(trend, runs))}</div>`;
  const figures = trends.map(({ figure: { title, show, field } }) => `${title}: ${show(runs[0]?.[field] ?? null)}`);
  return html`${heading}<p>${figures.join(' · ')}</p>
    <p class="meta">Charts appear after a second run like this one.</p>`;
}

/** "30 s", or "28 s to 41 s" */
function lengthsText(runs: readonly ListedRun[]): string {
  const lengths = runs.map(({ loadMs = 0 }) => (loadMs < 1000 ? loadMs : Math.round(loadMs / 1000) * 1000));
  const bounds = new Set([Math.min(...lengths), Math.max(...lengths)]);
  return [...bounds].map(showLength).join(' to ');
}

function chart({ figure, usual, outliers }: Trend, runs: readonly ListedRun[]): Markup {
  const { title, better, field, show, axisLabel } = figure;
  const points = runs.map((run, i) => ({
    x: i,
    y: run[field],
    look: outliers[i],
    label: `${showStarted(run.started)}, seed ${run.seed}: ${show(run[field])}`,
  }));
  const latest = outliers.at(-1);
  const remark = latest
    ? html`, <b class="${latest}">${latest} than usual</b>`
    : usual && html`<span class="meta">, usually ${show(usual.from)} to ${show(usual.to)}</span>`;
  const last = points.at(-1)?.y ?? null;
  const summary = html`last: ${last === null ? 'none' : show(last)}${remark}`;
  const lines = [{ points }];
  const y = linearAxis(valuesOf(lines), axisLabel);
  return lineChart({ title, hint: `${better} is better`, summary, x: runAxis(runs), y, lines, usual });
}

/** Runs are evenly spaced and labeled with their date, or with their time if all are from one day. */
function runAxis(runs: readonly ListedRun[]): Axis {
  const last = runs.length - 1;
  const oneDay = new Set(runs.map(({ started }) => started.slice(0, 10))).size === 1;
  const ticks = runs
    .map(({ started }, value) => ({ value, label: oneDay ? started.slice(11, 16) : started.slice(5, 10) }))
    .filter(({ value }) => [0, Math.floor(last / 2), last].includes(value));
  return { place: (value) => value / last, ticks };
}
