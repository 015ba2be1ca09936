import { html, type Markup } from '../../../runner/report/html/escape.js';
import { MAX_SENTENCE } from '../../../runner/shared/findings.js';
import { clip, plural } from '../../../runner/shared/text.js';
import { latestNight } from '../../../runner/store/latest-night.js';
import type { Listing } from '../catalog.js';
import { flakyOf, seriesName, seriesOf, type Flaky, type Series } from '../series.js';
import { SERVED, type Site } from '../site.js';
import { hasFailed, type ListedRun } from '../state.js';
import { trendGroups } from '../trend.js';
import { runUrl, trendsUrl } from '../urls.js';
import { action, pageHtml } from './layout.js';
import { damagedRuns } from './runs.js';
import { seriesSection, type SeriesLook } from './series.js';
import { suiteLinks } from './suite-links.js';

/** The number of recent runs drawn per series: four weeks of nights in the overview, and more on its own page. */
const MAX_RUNS = 28;
const MAX_ALONE = 120;
/** The maximum number of series on a page. The most urgent come first, then the most recent. */
const MAX_SERIES = 40;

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
  const assessed = assessAll(runs, most);
  const title = suite === undefined ? 'Trends' : `Trends of ${suite}`;
  const body = html`${summary(assessed, suite !== undefined && isIncomplete(suite))}
    ${suiteLinks(history, alone ? undefined : suite, trendsUrl)}
    ${sections(assessed, runs, { site: SERVED, most, level: 2 })}${damagedRuns(damaged)}`;
  return pageHtml({ title, tab: 'Trends', body });
}

/** The trends of these runs, as a part of another page. */
export function trendSections(runs: readonly ListedRun[], site: Site): Markup {
  if (runs.length === 0) return html`<p>Trends appear once runs are stored.</p>`;
  return sections(assessAll(runs, MAX_RUNS), runs, { site, most: MAX_RUNS, level: 3 });
}

function sections(assessed: readonly Series[], runs: readonly ListedRun[], look: SeriesLook): Markup {
  const finds = new Set(runs.filter(({ isGone }) => isGone !== true).map(({ foundBy }) => foundBy));
  const shown = assessed.slice(0, MAX_SERIES);
  const unlisted = assessed.length - shown.length;
  return html`${unlisted > 0 && html`<p class="meta">Not shown: ${plural(unlisted, 'more test')}.</p>`}
    ${shown.map((series) => seriesSection(series, finds.has(series.name), look))}`;
}

function assessAll(runs: readonly ListedRun[], most: number): readonly ShownSeries[] {
  return seriesOf(runs)
    .toSorted((a, b) => (lastStart(a) > lastStart(b) ? -1 : 1))
    .map((series) => assess(series, most))
    .sort(byUrgency);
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
