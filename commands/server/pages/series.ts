import { groupBy } from '../../../src/history/group-by.js';
import { html, type Markup } from '../../../runner/report/html/escape.js';
import { link } from '../../../runner/report/html/parts.js';
import { plural } from '../../../runner/shared/text.js';
import { lastTurn, revisionOf, sideOf } from '../../../runner/store/since.js';
import { showStarted } from '../run-columns.js';
import { parseQuery, queryUrl } from '../run-query.js';
import { countStates, flakyOf, type Flaky, type Series } from '../series.js';
import { runLink, type Site } from '../site.js';
import { hasFailed, stateShape, type ListedRun } from '../state.js';
import { trendGroups } from '../trend.js';
import { compareUrl, trendsUrl } from '../urls.js';
import { trendCharts } from './trend-charts.js';

/** The maximum number of revisions with differing verdicts per series, latest first, and of the runs of each. */
const MAX_FLAKY = 5;
const MAX_FLAKY_RUNS = 28;

export interface SeriesLook {
  readonly site: Site;
  /** The number of recent runs to draw. */
  readonly most: number;
  /** The level of the heading. */
  readonly level: number;
}

/** How one test went over time. `hasFinds` says whether its searches have stored further runs. */
export function seriesSection(series: Series, hasFinds: boolean, { site, most, level }: SeriesLook): Markup {
  const { suite, name, runs } = series;
  const listUrl = queryUrl(parseQuery(new URLSearchParams({ suite, entry: name })));
  const drawn = runs.slice(-most);
  const groups = trendGroups(drawn);
  const uncharted = drawn.length - groups.reduce((sum, group) => sum + group.runs.length, 0);
  const notes = [
    runs.length > drawn.length && ` The last ${drawn.length} are shown.`,
    uncharted > 0 && ` The charts leave out ${plural(uncharted, 'run')} without comparable figures.`,
  ];
  const toFinds = site.isServed && hasFinds && html` ${link(listUrl, 'All stored runs of its searches')}`;
  const legend = html`<p class="meta">Shaded: the usual range. Outside
    it: <span class="worse">●&nbsp;worse</span>, <span class="better">○&nbsp;better</span>.</p>`;
  const title = site.isServed ? link(trendsUrl(suite, name), name) : name;
  return html`<section class="series"><h${level}>${title}</h${level}>
    <p class="meta">${plural(runs.length, 'run')}: ${countStates(runs)}.${notes}${toFinds}</p>
    ${turnNote(series, site)}${flakyNote(flakyOf(series).toReversed(), site)}${strip(drawn, site)}
    ${groups.map((group) => trendCharts(group, level + 1))}
    ${groups.some(({ trends }) => trends.some(({ usual }) => usual !== undefined)) && legend}</section>`;
}

/** The revisions between which the verdict changed, and a link that compares the two runs. */
function turnNote({ runs }: Series, site: Site): Markup | undefined {
  const turn = lastTurn(runs);
  if (turn === undefined || !(hasFailed(turn.after) || turn.isNew)) return undefined;
  const { before, after } = turn;
  const at = (run: ListedRun): Markup => runLink(site, run.dir, sideOf(turn, run));
  const canCompare = site.isServed && !before.isGone && !after.isGone;
  const compare = canCompare && link(compareUrl(before.dir, after.dir), 'Compare the two');
  const change = html`${before.state} until ${at(before)}, ${after.state} since ${at(after)}. ${compare}`;
  return hasFailed(after) ? html`<p class="broken"><b>Broken</b> ${change}</p>` : html`<p><b>Fixed:</b> ${change}</p>`;
}

/** Lists the revisions with differing verdicts, and links to their runs. */
function flakyNote(flaky: readonly Flaky[], site: Site): Markup | undefined {
  if (flaky.length === 0) return undefined;
  const more = flaky.length > MAX_FLAKY ? html` and ${flaky.length - MAX_FLAKY} more` : undefined;
  const verdicts = ({ revision, runs }: Flaky): Markup =>
    html`<span class="revision"><code>${revisionOf({ revision, started: '' })}</code>
      ${marks(runs.slice(-MAX_FLAKY_RUNS), site)}</span> `;
  return html`<p class="flaky"><b>Mixed</b> Different verdicts for the same revision:
    ${flaky.slice(0, MAX_FLAKY).map(verdicts)}${more}</p>`;
}

/** A mark for every run, by night (the day, in UTC, on which it began). */
function strip(runs: readonly ListedRun[], site: Site): Markup {
  const nights = [...groupBy(runs, ({ started }) => started.slice(0, 10))].map(
    ([night, ofNight]) =>
      html`<li><span class="marks">${marks(ofNight, site)}</span>
        <span class="night">${night.slice(5) || '?'}</span></li>`,
  );
  return html`<ol class="strip" aria-label="Verdicts by night">${nights}</ol>`;
}

function marks(runs: readonly ListedRun[], site: Site): readonly Markup[] {
  return runs.map((run) => mark(run, site.runUrl(run.dir)));
}

function mark(run: ListedRun, url: string | undefined): Markup {
  const words = `${run.state}, ${showStarted(run.started)}, seed ${run.seed}`;
  const title = run.headline === '' ? words : `${words}: ${run.headline}`;
  const look = html`class="state box ${run.state}"`;
  const names = html`title="${title}" aria-label="${words}"`;
  if (url === undefined) return html`<span ${look} role="img" ${names}>${stateShape(run.state)}</span>`;
  return html`<a ${look} href="${url}" ${names}>${stateShape(run.state)}</a>`;
}
