import { html, type Markup } from '../../report/html/escape.js';
import { plural, showCount, showMs } from '../../shared/text.js';
import { verdictWords } from '../../report/verdict.js';
import { faultNames } from '../../store/fault-names.js';
import type { StoredChecker, StoredResults } from '../../store/schema.js';
import type { FileEntry, RunFiles } from '../run-files.js';
import type { RunPlace } from '../inside.js';
import { showRate, showStarted } from '../run-columns.js';
import { seriesName } from '../series.js';
import type { ListedRun } from '../state.js';
import { archiveUrl, compareUrl, eventsUrl, fileUrl, runUrl, trendsUrl } from '../urls.js';
import { filesSection } from './files.js';
import { command, pageHtml } from './layout.js';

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
  const { results, plan } = files;
  const charts = chartsOf(place.dir, entries);
  const body = html`${headOf(page)}
${files.troubles.length === 0 ? undefined : html`<div class="verdict"><h2>Not everything could be read</h2><ul>${files.troubles.map((trouble) => html`<li>${trouble}</li>`)}</ul></div>`}
${live === undefined ? undefined : html`<div id="live" data-events="${eventsUrl(place.dir)}">${live}</div>`}
${results === undefined ? undefined : factsOf(results)}
${plan === undefined ? undefined : html`<section><h2>Do it again</h2>${command(plan.command)}</section>`}
${results === undefined ? undefined : html`<section><h2>Findings</h2>${results.checkers.map(findingsOf)}</section>`}
${charts === undefined ? undefined : html`<section><h2>Charts</h2>${charts}</section>`}
${filesSection(place.dir, entries)}`;
  // Without a script the page is asked for again and again.
  const again = live === undefined ? undefined : html`<noscript><meta http-equiv="refresh" content="3"></noscript>`;
  return pageHtml({
    title: `${results === undefined ? 'Run' : verdictWords(results)}, ${place.dir}`,
    part: 'runs',
    body,
    ...(again === undefined ? {} : { head: again }),
  });
}

function headOf({ place, files: { plan, run, results }, entries, listed, previous, next }: RunPage): Markup {
  const setting =
    plan === undefined
      ? undefined
      : html`<p class="meta">${plan.workload} on ${plural(plan.nodes, 'node')} (${plan.system}, ${plan.cluster}), faults: ${faultNames(plan).join(', ') || 'none'}, seed ${plan.seed}${plan.bugs.length === 0 ? '' : `, bugs switched on: ${plan.bugs.join(', ')}`}.
${run === undefined ? '' : `Started ${showStarted(run.started)} UTC.`}${run?.revision === undefined ? '' : ` Revision ${run.revision}.`}</p>`;
  const pages = PAGES.filter(([name]) => entries.some((entry) => entry.name === name));
  const series =
    listed === undefined ? undefined : html`<a href="${trendsUrl(listed.suite, seriesName(listed))}">Trends</a>`;
  return html`<p class="meta"><a href="/">Runs</a> / ${place.dir}</p>
${results === undefined ? html`<h1>${place.dir}</h1>${setting}` : html`<div class="verdict ${results.verdict}"><h1>${verdictWords(results)}</h1><p>${results.headline}</p>${setting}</div>`}
<nav class="links" aria-label="This run">${pages.map(([name, words], i) => html`<a class="${i === 0 ? 'main' : ''}" href="${fileUrl(`${place.dir}/${name}`)}">${words}</a>`)}<a href="${archiveUrl(place.dir)}" download>All files (zip)</a>${series}
${previous === undefined ? undefined : html`<a rel="prev" href="${runUrl(previous.dir)}">Run before (${previous.state})</a><a href="${compareUrl(previous.dir, place.dir)}">Compare with it</a>`}${next === undefined ? undefined : html`<a rel="next" href="${runUrl(next.dir)}">Run after (${next.state})</a>`}</nav>`;
}

function factsOf({ figures, operations, faults, durationMs }: StoredResults): Markup {
  const count = operations.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0);
  const bit = faults.filter(({ effect }) => effect?.observed === true).length;
  const rate = figures?.okPerSecond ?? null;
  const facts: readonly (readonly [string, string])[] = [
    [showCount(count), 'operations'],
    [rate === null ? '–' : showRate(rate), 'ok a second'],
    [showMs(figures?.p50Ms ?? null), 'p50'],
    [showMs(figures?.p99Ms ?? null), 'p99'],
    [showMs(figures?.recoveryMs ?? null), 'recovery after healing'],
    [`${bit} of ${faults.length}`, 'faults with effect'],
    [showMs(durationMs), 'in all'],
  ];
  return html`<div class="facts">${facts.map(([figure, words]) => html`<div><b>${figure}</b><span>${words}</span></div>`)}</div>`;
}

/** A checker in a line, and the first of what it found. */
export function findingsOf({ name, judges, valid, summary, anomalies }: StoredChecker): Markup {
  const word = valid === true ? 'ok' : valid === false ? 'failed' : valid === 'crash' ? 'crashed' : 'unknown';
  const more =
    anomalies.length > MOST_FINDINGS
      ? html`<li class="meta">${plural(anomalies.length - MOST_FINDINGS, 'finding')} more in the report</li>`
      : undefined;
  return html`<div class="finding"><p><span class="mark ${word}">${word}</span> <b>${name}</b> <span class="meta">${judges}</span> ${summary}</p>${anomalies.length === 0 ? undefined : html`<ul>${anomalies.slice(0, MOST_FINDINGS).map(({ kind, message }) => html`<li><b>${kind}</b> ${message}</li>`)}${more}</ul>`}</div>`;
}

/** The charts that lie in a run's folder. */
export function chartsOf(dir: string, entries: readonly Pick<FileEntry, 'name'>[]): Markup | undefined {
  const charts = CHARTS.filter(([name]) => entries.some((entry) => entry.name === name));
  if (charts.length === 0) return undefined;
  return html`<div class="charts">${charts.map(([name, words]) => html`<a href="${fileUrl(`${dir}/${name}`)}"><img src="${fileUrl(`${dir}/${name}`)}" alt="${words}" width="960" height="330"></a>`)}</div>`;
}
