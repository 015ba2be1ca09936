import { groupBy } from '../../../src/history/group-by.js';
import { html, type Markup } from '../../../runner/report/html/escape.js';
import { MAX_SENTENCE } from '../../../runner/shared/findings.js';
import { clip, plural, showCount } from '../../../runner/shared/text.js';
import { latestNight } from '../../../runner/store/latest-night.js';
import { lastTurn, sideOf } from '../../../runner/store/since.js';
import { showStarted } from '../run-columns.js';
import { countStates, flakyOf, seriesName, seriesOf, type Flaky, type Series } from '../series.js';
import { hasFailed, stateShape, type ListedRun } from '../state.js';
import { parseQuery, queryUrl } from '../run-query.js';
import { compareUrl, runUrl, trendsUrl } from '../urls.js';
import { trendGroups } from '../trend.js';
import { trendCharts } from './trend-charts.js';
import { action, pageHtml } from './layout.js';
import { link } from '../../../runner/report/html/parts.js';
import type { Listing } from '../catalog.js';
import { damagedRuns } from './runs.js';

/** The number of recent runs drawn per series: four weeks of nights in the overview, and more on its own page. */
const MAX_RUNS = 28;
const MAX_ALONE = 120;
/** The maximum number of series on a page. The most urgent come first, then the most recent. */
const MAX_SERIES = 40;
/** The maximum number of flaky revisions shown per series, latest first. */
const MAX_FLAKY = 5;
/** A longer list of suites is folded, because it would push the trends off the screen. */
const MAX_SUITES = 40;

export interface TrendsQuery {
  readonly suite?: string | undefined;
  readonly series?: string | undefined;
}

/** The possible problems of a series, most urgent first. Each completes "2 of 5 tests ...". */
const CONCERNS = {
  failed: 'failed in the latest run',
  crashed: 'crashed in the latest run',
  unfinished: 'did not finish the latest run',
  unknown: 'ended as unknown in the latest run',
  slow: 'performed worse than usual in the latest run',
  flaky: 'gave different verdicts for the latest revision',
} as const;
const URGENCY = [...Object.values<string>(CONCERNS), undefined];

/** A series as the page shows it. */
interface ShownSeries extends Series {
  /** The worst run of the latest night, apart from runs in progress. */
  readonly latest: ListedRun | undefined;
  readonly concern: string | undefined;
}

/** How each series of a suite went over time. The default suite is the one with the latest run. */
export function trendsPage(
  { history, damaged }: Listing,
  query: TrendsQuery,
  isIncomplete: (suite: string) => boolean,
): string {
  const suite = query.suite ?? history.at(-1)?.suite;
  const alone = query.series !== undefined;
  const most = alone ? MAX_ALONE : MAX_RUNS;
  const runs = history.filter((run) => run.suite === suite && (!alone || seriesName(run) === query.series));
  const finds = new Set(runs.map(({ foundBy }) => foundBy));
  const matching = seriesOf(runs);
  const assessed = matching
    .toSorted((a, b) => (lastStart(a) > lastStart(b) ? -1 : 1))
    .map((series) => assess(series, most))
    .sort(byUrgency);
  const shown = assessed.slice(0, MAX_SERIES);
  const suites = [...new Set(history.map((run) => run.suite))].sort();
  const title = suite === undefined ? 'Trends' : `Trends of ${suite}`;
  const suiteLink = (name: string): Markup =>
    html`<a href="${trendsUrl(name)}"${name === suite && !alone && html` aria-current="true"`}>${name}</a>`;
  const nav = html`<nav class="actions" aria-label="Suites">Suite: ${suites.map(suiteLink)}</nav>`;
  const folded = html`<details><summary>Suite: ${suite}, one of ${showCount(suites.length)}</summary>${nav}</details>`;
  const unlisted = matching.length - shown.length;
  const body = html`${summary(assessed, suite !== undefined && isIncomplete(suite))}
    ${unlisted > 0 && html`<p class="meta">Not shown: ${plural(unlisted, 'more test')}.</p>`}
    ${suites.length > MAX_SUITES ? folded : suites.length > 0 && nav}
    ${shown.map((series) => seriesSection(series, most, finds))}${damagedRuns(damaged)}`;
  return pageHtml({ title, tab: 'Trends', body });
}

function lastStart({ runs }: Series): string {
  return runs.at(-1)?.started ?? '';
}

function assess({ suite, name, runs }: Series, most: number): ShownSeries {
  const night = latestNight(runs.filter(({ state }) => state !== 'running'));
  const slow = trendGroups(runs.slice(-most))
    .filter(({ trends }) => trends.some(({ outliers }) => outliers.at(-1) === 'worse'))
    .map((group) => group.runs.at(-1));
  const revisions = new Set(night.map(({ revision }) => revision));
  const flaky = flakyOf({ runs: runs.filter(({ revision }) => revisions.has(revision)) });
  const [worst] = night
    .map((run) => ({ run, concern: concernOf(run, slow.includes(run), flaky) }))
    .reverse()
    .sort(byUrgency);
  return { suite, name, runs, latest: worst?.run, concern: worst?.concern };
}

function byUrgency(a: Pick<ShownSeries, 'concern'>, b: Pick<ShownSeries, 'concern'>): number {
  return URGENCY.indexOf(a.concern) - URGENCY.indexOf(b.concern);
}

function concernOf(latest: ListedRun, isSlow: boolean, flaky: readonly Flaky[]): string | undefined {
  if (hasFailed(latest)) return latest.state === 'crashed' ? CONCERNS.crashed : CONCERNS.failed;
  if (latest.state === 'unfinished' || latest.interrupted === true) return CONCERNS.unfinished;
  if (latest.verdict === 'unknown') return CONCERNS.unknown;
  if (isSlow) return CONCERNS.slow;
  return flaky.some(({ revision }) => revision === latest.revision) ? CONCERNS.flaky : undefined;
}

/** The most urgent concern in a sentence, and a link to the run that shows it. */
function summary(shown: readonly ShownSeries[], isIncomplete: boolean): Markup {
  const judged = shown.filter(({ latest }) => latest !== undefined);
  const [first] = judged;
  if (first?.latest === undefined)
    return html`<h1>No finished runs yet</h1><p>Trends appear once <code>faultline test</code> has stored runs.</p>`;
  if (isIncomplete && first.concern === undefined)
    return html`<h1>The latest run of the suite has not finished</h1>
      <p>It was stopped or is still running, so some verdicts below may be from earlier nights.</p>`;
  // Tests of a lost shard, or beyond the budget, still have the verdict of an earlier revision.
  const { revision } = first.latest;
  const outdated = judged.filter(({ latest }) => first.concern === undefined && latest?.revision !== revision).length;
  if (outdated > 0)
    return html`<h1>${outdated} of ${plural(shown.length, 'test')} did not run at the latest revision</h1>
      <p>The others passed. Some verdicts below are from earlier nights.</p>`;
  const count = judged.filter(({ concern }) => concern === first.concern).length;
  const subject = shown.length === 1 ? 'This test' : `${count} of ${plural(shown.length, 'test')}`;
  return html`<h1>${subject} ${first.concern ?? 'passed in the latest run'}</h1>
    <p class="actions">${action(runUrl(first.latest.dir), count === 1 ? 'Open that run' : 'Open the most recent one')}
      ${first.latest.verdict !== 'valid' && html`<span>${clip(first.latest.headline, MAX_SENTENCE)}</span>`}</p>`;
}

/** `finds` has the entries whose searches have stored further runs. */
function seriesSection(series: Series, most: number, finds: ReadonlySet<string | undefined>): Markup {
  const { suite, name, runs } = series;
  const listUrl = queryUrl(parseQuery(new URLSearchParams({ suite, entry: name })));
  const drawn = runs.slice(-most);
  const groups = trendGroups(drawn);
  const uncharted = drawn.length - groups.reduce((sum, group) => sum + group.runs.length, 0);
  const notes = [
    runs.length > drawn.length && ` The last ${drawn.length} are shown.`,
    uncharted > 0 && ` The charts leave out ${plural(uncharted, 'run')} without comparable figures.`,
  ];
  const toFinds = finds.has(name) && html` ${link(listUrl, 'All stored runs of its searches')}`;
  const legend = html`<p class="meta">Shaded: the usual range. Outside
    it: <span class="worse">●&nbsp;worse</span>, <span class="better">○&nbsp;better</span>.</p>`;
  return html`<section class="series"><h2>${link(trendsUrl(suite, name), name)}</h2>
    <p class="meta">${plural(runs.length, 'run')}: ${countStates(runs)}.${notes}${toFinds}</p>
    ${turnNote(series)}${flakyNote(flakyOf(series).toReversed())}${strip(drawn)}${groups.map(trendCharts)}
    ${groups.some(({ trends }) => trends.some(({ usual }) => usual !== undefined)) && legend}</section>`;
}

/** The revisions between which the verdict changed, and a link that compares the two runs. */
function turnNote({ runs }: Series): Markup | undefined {
  const turn = lastTurn(runs);
  if (turn === undefined || !(hasFailed(turn.after) || turn.isNew)) return undefined;
  const { before, after } = turn;
  const at = (run: ListedRun): Markup => link(runUrl(run.dir), sideOf(turn, run));
  const compare = !before.isGone && !after.isGone && link(compareUrl(before.dir, after.dir), 'Compare the two');
  const change = html`${before.state} until ${at(before)}, ${after.state} since ${at(after)}. ${compare}`;
  return hasFailed(after) ? html`<p class="broken"><b>Broken</b> ${change}</p>` : html`<p><b>Fixed:</b> ${change}</p>`;
}

/** Lists the revisions with differing verdicts, and links to their runs. */
function flakyNote(flaky: readonly Flaky[]): Markup | undefined {
  if (flaky.length === 0) return undefined;
  const more = flaky.length > MAX_FLAKY ? html` and ${flaky.length - MAX_FLAKY} more` : undefined;
  const verdicts = ({ revision, runs }: Flaky): Markup =>
    html`<span class="revision"><code>${revision}</code> ${runs.slice(-MAX_RUNS).map(mark)}</span> `;
  return html`<p class="flaky"><b>Flaky</b> Different verdicts for the same revision:
    ${flaky.slice(0, MAX_FLAKY).map(verdicts)}${more}</p>`;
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
