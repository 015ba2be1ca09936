import { html, type Markup } from '../../report/html/escape.js';
import { plural, showCount, showMs } from '../../shared/text.js';
import { verdictWords } from '../../report/verdict.js';
import type { StoredChecker, StoredResults } from '../../store/schema.js';
import type { FileEntry, RunFiles } from '../run-files.js';
import type { RunPlace } from '../inside.js';
import { showRate, showStarted } from '../run-columns.js';
import { seriesName } from '../series.js';
import type { ListedRun } from '../state.js';
import { archiveUrl, compareUrl, eventsUrl, fileUrl, runUrl, trendsUrl } from '../urls.js';
import { filesSection } from './files.js';
import { command, pageHtml } from './layout.js';
import { checkerMark, factTiles, link, listItems, planSentence } from '../../report/html/parts.js';

/** So many findings of a checker are told; the report has all. */
const MOST_FINDINGS = 3;
/** Pages and pictures that may lie in a run's folder. */
const PAGES = [
  ['report.html', 'Report'],
  ['explain.html', 'Why no order is possible'],
  ['messages.html', 'Who sent what to whom'],
] as const;
const CHARTS = [
  ['latency.svg', 'Latency over time'],
  ['throughput.svg', 'Throughput over time'],
  ['clock.svg', 'Clock offsets over time'],
] as const;

/** All that is known of a run. */
export interface RunPage {
  readonly place: RunPlace;
  readonly files: RunFiles;
  readonly entries: readonly FileEntry[];
  /** Its row in the list; undefined for a damaged one. */
  readonly listed: ListedRun | undefined;
  readonly previous?: ListedRun;
  readonly next?: ListedRun;
  /** What goes on in it, if it has no results. */
  readonly live?: Markup;
}

/** The page of a run: its verdict and findings in short, and the way to everything else. */
export function runPage(page: RunPage): string {
  const { place, files, entries, live } = page;
  const { results, plan, troubles } = files;
  const charts = chartsOf(place.dir, entries);
  const unread = html`<div class="verdict"><h2>Not everything could be read</h2><ul>${listItems(troubles)}</ul></div>`;
  const body = html`<p class="meta"><a href="/">Runs</a> / ${place.dir}</p>${headOf(page)}${linksOf(page)}
    ${troubles.length > 0 && unread}
    ${live && html`<div id="live" data-events="${eventsUrl(place.dir)}">${live}</div>`}
    ${results && factsOf(results)}
    ${plan && html`<section><h2>Do it again</h2>${command(plan.command)}</section>`}
    ${results && html`<section><h2>Findings</h2>${results.checkers.map(findingsOf)}</section>`}
    ${charts && html`<section><h2>Charts</h2>${charts}</section>`}
    ${filesSection(place.dir, entries)}`;
  // Without a script the page is asked for again and again.
  const head = live && html`<noscript><meta http-equiv="refresh" content="3"></noscript>`;
  return pageHtml({ title: `${results ? verdictWords(results) : 'Run'}, ${place.dir}`, part: 'runs', body, head });
}

function headOf({ place, files: { plan, run, results } }: RunPage): Markup {
  const started = run && `Started ${showStarted(run.started)} UTC.`;
  const revision = run?.revision !== undefined && ` Revision ${run.revision}.`;
  const setting = plan && html`<p class="meta">${planSentence(plan)} ${started}${revision}</p>`;
  if (results === undefined) return html`<h1>${place.dir}</h1>${setting}`;
  return html`<div class="verdict ${results.verdict}">
    <h1>${verdictWords(results)}</h1><p>${results.headline}</p>${setting}</div>`;
}

function linksOf({ place: { dir }, entries, listed, previous, next }: RunPage): Markup {
  const pages = PAGES.filter(([name]) => entries.some((entry) => entry.name === name)).map(
    ([name, words], i) => html`<a class="${i === 0 && 'main'}" href="${fileUrl(`${dir}/${name}`)}">${words}</a>`,
  );
  return html`<nav class="links" aria-label="This run">${pages}<a href="${archiveUrl(dir)}" download>All files (zip)</a>
    ${listed && link(trendsUrl(listed.suite, seriesName(listed)), 'Trends')}
    ${previous && html`<a rel="prev" href="${runUrl(previous.dir)}">Run before (${previous.state})</a>`}
    ${previous && link(compareUrl(previous.dir, dir), 'Compare with it')}
    ${next && html`<a rel="next" href="${runUrl(next.dir)}">Run after (${next.state})</a>`}</nav>`;
}

function factsOf({ figures, operations, faults, durationMs }: StoredResults): Markup {
  const count = operations.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0);
  const bit = faults.filter(({ effect }) => effect?.observed === true).length;
  return factTiles([
    [showCount(count), 'operations'],
    [showRate(figures?.okPerSecond ?? null), 'ok a second'],
    [showMs(figures?.p50Ms ?? null), 'p50'],
    [showMs(figures?.p99Ms ?? null), 'p99'],
    [showMs(figures?.recoveryMs ?? null), 'recovery after healing'],
    [`${bit} of ${faults.length}`, 'faults with effect'],
    [showMs(durationMs), 'in all'],
  ]);
}

/** A checker in a line, and the first of what it found. */
function findingsOf({ name, judges, valid, summary, anomalies }: StoredChecker): Markup {
  const items = anomalies.slice(0, MOST_FINDINGS).map(({ kind, message }) => html`<li><b>${kind}</b> ${message}</li>`);
  const unlisted = anomalies.length - items.length;
  if (unlisted > 0) items.push(html`<li class="meta">${plural(unlisted, 'finding')} more in the report</li>`);
  return html`<div class="finding">
    <p>${checkerMark(valid)} <b>${name}</b> <span class="meta">${judges}</span> ${summary}</p>
    ${items.length > 0 && html`<ul>${items}</ul>`}</div>`;
}

/** The charts that lie in a run's folder. */
export function chartsOf(dir: string, entries: readonly Pick<FileEntry, 'name'>[]): Markup | undefined {
  const charts = CHARTS.filter(([name]) => entries.some((entry) => entry.name === name));
  if (charts.length === 0) return undefined;
  const image = (url: string, words: string): Markup =>
    link(url, html`<img src="${url}" alt="${words}" width="960" height="330">`);
  return html`<div class="charts">${charts.map(([name, words]) => image(fileUrl(`${dir}/${name}`), words))}</div>`;
}
