import { html, type Markup } from '../../report/html/escape.js';
import { plural, showMs } from '../../shared/text.js';
import { lineChart } from '../line-chart.js';
import { showRate, showStarted } from '../run-columns.js';
import { countStates, flakyOf, turnOf, type Flaky, type Series } from '../series.js';
import { stateShape, type ListedRun } from '../state.js';
import { compareUrl, runUrl, trendsUrl } from '../urls.js';
import { pageHtml } from './layout.js';
import { link } from '../../report/html/parts.js';
import { groupBy } from '../../report/group-by.js';

/** So many of a series' last runs are drawn: four weeks of nights among others, more on its own page. */
const MOST_RUNS = 28;
const MOST_ALONE = 120;
/** So many series stand on a page, those with the latest runs. */
const MOST_SERIES = 40;
/** So many flaky revisions of a series are told, the latest first. */
const MOST_FLAKY = 5;

export interface TrendsQuery {
  readonly suite?: string | undefined;
  readonly series?: string | undefined;
}

/**
 * How the runs of each series went, night after night. Of several suites the one with the latest run is shown, if none
 * is asked for.
 */
export function trendsPage(all: readonly Series[], query: TrendsQuery): string {
  const latestFirst = [...all].sort((a, b) => (lastStart(a) > lastStart(b) ? -1 : 1));
  const suite = query.suite ?? latestFirst[0]?.suite;
  const ofSuite = latestFirst.filter((series) => series.suite === suite);
  const shown = ofSuite.filter(({ name }) => query.series === undefined || name === query.series).slice(0, MOST_SERIES);
  const suites = [...new Set(all.map((series) => series.suite))];
  const title = suite === undefined ? 'Trends' : `Trends of ${suite}`;
  const alone = query.series !== undefined;
  const suiteLink = (name: string): Markup =>
    html`<a href="${trendsUrl(name)}"${name === suite && html` aria-current="true"`}>${name}</a>`;
  const unlisted = alone ? 0 : ofSuite.length - shown.length;
  const body = html`<h1>${title}</h1>
    ${suites.length > 1 && html`<nav class="links" aria-label="Suites">${suites.map(suiteLink)}</nav>`}
    ${alone && suite !== undefined && html`<p>${link(trendsUrl(suite), `All of ${suite}`)}</p>`}
    ${shown.length === 0 && html`<p>No runs yet.</p>`}
    ${shown.map((series) => seriesSection(series, alone ? MOST_ALONE : MOST_RUNS))}
    ${unlisted > 0 && html`<p class="meta">${plural(unlisted, 'series')} more without a run as late as these.</p>`}`;
  return pageHtml({ title, part: 'trends', body });
}

function lastStart({ runs }: Series): string {
  return runs.at(-1)?.started ?? '';
}

function seriesSection(series: Series, most: number): Markup {
  const runs = series.runs.slice(-most);
  const positions = runs.map((run) => `${showStarted(run.started)}, seed ${run.seed}`);
  const chart = (words: string, show: (value: number) => string, value: (run: ListedRun) => number | null): Markup =>
    html`<div><h3>${words}</h3>
      ${lineChart({ title: `${words}, ${series.name}`, show, positions, values: runs.map(value) })}</div>`;
  return html`<section class="series"><h2><a href="${trendsUrl(series.suite, series.name)}">${series.name}</a></h2>
    <p class="meta">${plural(series.runs.length, 'run')}: ${countStates(series.runs)}
      ${series.runs.length > runs.length ? `. Drawn: the last ${runs.length}` : ''}.</p>
    ${brokenNote(series)}${flakyNote(flakyOf(series).toReversed())}${strip(runs)}
    <div class="figures">
      ${chart('Ok a second', showRate, ({ okPerSecond }) => okPerSecond)}
      ${chart('Latency, p50', showMs, ({ p50Ms }) => p50Ms)}
      ${chart('Latency, p99', showMs, ({ p99Ms }) => p99Ms)}
      ${chart('Recovery after healing', showMs, ({ recoveryMs }) => recoveryMs)}</div></section>`;
}

/** Since when it fails, and what to compare. */
function brokenNote(series: Series): Markup | undefined {
  const turn = turnOf(series);
  // Within one revision it is flaky, and that is said already.
  if (turn === undefined || (turn.valid.revision !== undefined && turn.valid.revision === turn.broken.revision))
    return undefined;
  const { valid, broken } = turn;
  const when = ({ dir, started, revision }: ListedRun): Markup => html`
    ${link(runUrl(dir), showStarted(started))}${revision !== undefined && html`, revision <code>${revision}</code>`}`;
  return html`<p class="broken"><b>Broken</b> since ${when(broken)}. Last valid: ${when(valid)}.
    ${link(compareUrl(valid.dir, broken.dir), 'Compare the two')}</p>`;
}

/** The same revision, different verdicts: with links to the runs. */
function flakyNote(flaky: readonly Flaky[]): Markup | undefined {
  if (flaky.length === 0) return undefined;
  const more = flaky.length > MOST_FLAKY ? html` and ${flaky.length - MOST_FLAKY} more` : undefined;
  const verdicts = ({ revision, runs }: Flaky): Markup =>
    html`<span class="revision"><code>${revision}</code> ${runs.slice(-MOST_RUNS).map(mark)}</span> `;
  return html`<p class="flaky"><b>Flaky</b> Different verdicts of the same revision:
    ${flaky.slice(0, MOST_FLAKY).map(verdicts)}${more}</p>`;
}

/** A mark for every run, by night (the day, in UTC, on which it began). */
function strip(runs: readonly ListedRun[]): Markup {
  const nights = [...groupBy(runs, ({ started }) => started.slice(0, 10))].map(
    ([night, ofNight]) =>
      html`<li><span class="marks">${ofNight.map(mark)}</span><span class="night">${night.slice(5) || '?'}</span></li>`,
  );
  return html`<ol class="strip" aria-label="Verdicts by night">${nights}</ol>`;
}

function mark(run: ListedRun): Markup {
  const words = `${run.state}, ${showStarted(run.started)}, seed ${run.seed}`;
  return html`<a class="state box ${run.state}" href="${runUrl(run.dir)}"
    title="${run.headline === '' ? words : `${words}: ${run.headline}`}" aria-label="${words}">
    ${stateShape(run.state)}</a>`;
}
