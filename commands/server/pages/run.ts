import { decisiveFindings } from '../../../runner/analysis/results.js';
import { answerOf } from '../../../runner/report/answer.js';
import { testsBlock } from '../../../runner/report/html/app-tests.js';
import { html, type Markup } from '../../../runner/report/html/escape.js';
import { checkerMark, factTiles, link, listItems, planSentence } from '../../../runner/report/html/parts.js';
import { groupFindings } from '../../../runner/shared/findings.js';
import { showMs } from '../../../runner/shared/text.js';
import type { StoredResults } from '../../../runner/store/schema.js';
import type { RunPlace } from '../inside.js';
import { showStarted } from '../run-columns.js';
import type { FileEntry } from '../file-entries.js';
import type { RunFiles } from '../run-files.js';
import { stateMark, type ListedRun } from '../state.js';
import { FIGURES } from '../trend.js';
import { archiveUrl, eventsUrl, fileUrl, trendsUrl } from '../urls.js';
import { filesSection } from './files.js';
import { command, pageHtml } from './layout.js';
import type { RunContext } from './navigation.js';

/** The data for a run's page. */
export interface RunPage {
  readonly place: RunPlace;
  readonly context: RunContext;
  readonly files: RunFiles;
  readonly entries: readonly FileEntry[];
}

/** The page of a run that has no report. `live` is its progress, if it has no results either. */
export function runPage(page: RunPage, live?: Markup): string {
  const { place, context, files } = page;
  const { results, plan } = files;
  const body = html`${headOf(page)}
    ${live && html`<div id="live" data-events="${eventsUrl(place.dir)}">${live}</div>`}
    ${results && answerCard(results)}
    ${plan && html`<section><h2>Run it again</h2>${command(plan.command)}</section>`}
    ${results && detailsOf(results)}
    ${filesSection(place.dir, page.entries, plan)}${zipLink(place)}`;
  // Without scripts, the page reloads itself instead.
  const head = live && html`<noscript><meta http-equiv="refresh" content="3"></noscript>`;
  const title = `${results ? `${answerOf(results).verdict.toUpperCase()}: ` : ''}${runName(page)}`;
  return pageHtml({ title, tab: 'Report', run: context, body, head });
}

/** The page of a run that exists only in the index. */
export function rememberedRunPage({ suite, entry, seed, started, revision, state, headline }: ListedRun): string {
  const title = `${entry ?? suite}, seed ${seed}`;
  const body = html`<h1>${title}</h1>
    <p class="meta">Started ${showStarted(started)} UTC.${revision !== undefined && ` Revision ${revision}.`}</p>
    <div class="card ${state}"><h2>${stateMark(state)}</h2><p>${headline}</p></div>
    <p>This run exists only in the index. Its report, if any, is in the artifact of that night.</p>
    <p>${link(trendsUrl(suite, entry), 'Back to the trend')}</p>`;
  return pageHtml({ title, tab: 'Trends', body });
}

/** The files and logs of a run. */
export function runFilesPage(page: RunPage): string {
  const { place, context, entries } = page;
  const body = html`${headOf(page)}${zipLink(place)}${filesSection(place.dir, entries, page.files.plan)}`;
  return pageHtml({ title: `Files of ${runName(page)}`, tab: 'Files', run: context, body });
}

/** `register on paxos, seed 5`, or with the name of its entry in the suite. */
export function runName({ place, files: { plan, run } }: Pick<RunPage, 'place' | 'files'>): string {
  return plan ? `${run?.entry ?? `${plan.workload} on ${plan.system}`}, seed ${plan.seed}` : place.dir;
}

function headOf(page: RunPage): Markup {
  const { plan, run, troubles } = page.files;
  const started = run && `Started ${showStarted(run.started)} UTC.`;
  const revision = run?.revision !== undefined && ` Revision ${run.revision}.`;
  const unread = html`<div class="card"><h2>Some files could not be read</h2><ul>${listItems(troubles)}</ul></div>`;
  return html`<h1>${runName(page)}</h1>${plan && html`<p class="meta">${planSentence(plan)} ${started}${revision}</p>`}
    ${troubles.length > 0 && unread}`;
}

function zipLink({ dir }: RunPlace): Markup {
  return html`<p class="actions"><a class="action" href="${archiveUrl(dir)}" download>Download all files (zip)</a>
    <span>Folder: ${link(`${fileUrl(dir)}/`, dir)}</span></p>`;
}

function answerCard(results: StoredResults): Markup {
  const { verdict, sentence, extent, cause, advice } = answerOf(results);
  return html`<div class="card ${verdict}"><h2>${stateMark(verdict)}</h2>
    ${[sentence, cause, advice].map((text) => text !== undefined && html`<p>${text}</p>`)}
    <p class="meta">${extent.join(' · ')}</p><p class="meta">No report is stored with this run.</p></div>`;
}

function detailsOf(results: StoredResults): Markup {
  const findings = groupFindings(decisiveFindings(results)).map(
    ({ label, anomalies }) => html`<p><b>${label}</b><br>${anomalies[0]?.message}</p>`,
  );
  const checks = results.checkers.map(
    ({ name, valid, summary }) => html`${checkerMark(valid)} <b>${name}</b> ${summary}`,
  );
  const figures = Object.values(FIGURES).map(
    ({ field, title, show }) => [show(results.figures?.[field] ?? null), title] as const,
  );
  const tests = results.tests && html`<section><h2>Tests</h2>${testsBlock(results.tests)}</section>`;
  return html`${tests ?? (findings.length > 0 && html`<section><h2>Findings</h2>${findings}</section>`)}
    <section><h2>Checkers</h2><ul class="plain">${listItems(checks)}</ul></section>
    ${factTiles([...figures, [showMs(results.durationMs), 'Wall time']])}`;
}
