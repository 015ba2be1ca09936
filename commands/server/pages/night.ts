/** A night on one page: its findings, what it did not test, the trends and the runs. */
import { html, type Markup, type Part } from '../../../runner/report/html/escape.js';
import { standalonePage } from '../../../runner/report/html/page.js';
import { section } from '../../../runner/report/html/parts.js';
import { unplayedFaults, type UnplayedFault } from '../../../runner/report/unplayed-faults.js';
import { MAX_SENTENCE } from '../../../runner/shared/findings.js';
import { andList, capitalized, clipWords, plural } from '../../../runner/shared/text.js';
import { revisionOf } from '../../../runner/store/since.js';
import type { Status, TrackedFinding } from '../finding-history.js';
import type { Night, Trouble } from '../night.js';
import { showStarted } from '../run-columns.js';
import { runLink, SERVED, type Site } from '../site.js';
import { hasFailed, type ListedRun } from '../state.js';
import { findingList } from './findings.js';
import { messagePage, pageHtml } from './layout.js';
import { fixedRunTable } from './run-table.js';
import { trendSections } from './trends.js';

/** Every stored page has this text, by which it differs from a user's own file of the same name. */
export const STORED_MARK = html`<main id="content" data-written-by="faultline">`;

/** The most that the page lists of each. */
const MOST = { findings: 50, troubles: 10, runs: 200 };
/** The heading names the findings only if their names are this short together. */
const MAX_NAMES_LENGTH = 60;
const URGENCY: readonly Status[] = ['new', 'first', 'ongoing', 'unchecked', 'gone'];

/** The page as a file in the results folder. It has no script, and needs no server. */
export function storedNightPage(night: Night, site: Site): string {
  const footer = html`<p class="meta">To filter and compare runs, give the folder of this page
    to <code>faultline serve --results FOLDER</code>.</p>`;
  const body = html`${STORED_MARK}${nightView(night, site, footer)}</main>`;
  return standalonePage({ title: `${night.name}: ${headline(night)} – faultline`, body, styles: ['results.css'] });
}

/** The page in the results browser. `suites` leads to the nights of other suites. */
export function servedNightPage(night: Night | undefined, suites: Markup | false): string {
  if (night === undefined) return messagePage('No runs yet', 'This page shows the latest night of a suite.');
  const body = nightView(night, SERVED, suites);
  return pageHtml({ title: `Latest night of ${night.name}`, tab: 'Night', body });
}

function nightView(night: Night, site: Site, footer: Markup | false): Markup {
  const { name, revision, started, counts, earlier, runs } = night;
  const tested = revision !== undefined && html` · revision <code>${revisionOf({ revision, started })}</code>`;
  const history = [...earlier.flat(), ...runs];
  return html`<div class="one-night">
    <p class="meta"><b>${name}</b> · ${showStarted(started)} UTC${tested}</p>
    <h1>${headline(night)}</h1>
    <p>${capitalized(counts)}. ${comparisonText(night)}</p>
    <nav aria-label="Sections"><a href="#untested">Not tested</a><a href="#trends">Trends</a>
      <a href="#runs">Runs</a></nav>
    ${findingsOf(night, site)}${troubleList(night.troubles, site)}
    ${section('untested', 'What no run tested', untested(runs), paragraphs(night.caveats))}
    ${section('trends', 'Trends', trendSections(history, site))}
    ${section('runs', 'Runs', paragraphs(night.searches), runList(runs, history, site))}${footer}</div>`;
}

function headline({ findings, troubles }: Night): string {
  const open = (status: Status): readonly string[] =>
    findings.filter(({ history, isKnown }) => history.status === status && !isKnown).map(({ name }) => name);
  if (open('new').length > 0) return withNames(open('new'), 'new finding');
  if (open('first').length > 0) return withNames(open('first'), 'finding');
  if (open('ongoing').length > 0) return withNames(open('ongoing'), 'ongoing finding');
  if (troubles.some(({ isLeftOut }) => isLeftOut !== true)) return 'Some results are missing or unexpected';
  if (open('unchecked').length > 0) return 'No new finding, but an earlier one was not tested again';
  if (troubles.length > 0) return 'No new finding, but some runs were left out';
  const hasKnown = findings.some(({ history }) => history.status !== 'gone' && history.status !== 'unchecked');
  return hasKnown ? 'Only known findings' : 'No findings';
}

function withNames(names: readonly string[], noun: string): string {
  const list = andList(names);
  return plural(names.length, noun) + (list.length > MAX_NAMES_LENGTH ? '' : `: ${list}`);
}

function comparisonText({ earlier }: Night): string {
  if (earlier.length === 0) return 'There is no earlier night to compare with.';
  return `Compared with ${plural(earlier.length, 'earlier night')}.`;
}

function findingsOf({ findings }: Night, site: Site): Markup | false {
  const rank = ({ history, isKnown }: TrackedFinding): number =>
    URGENCY.indexOf(history.status) + (isKnown ? URGENCY.length : 0);
  const shown = findings.toSorted((a, b) => rank(a) - rank(b)).slice(0, MOST.findings);
  return shown.length > 0 && html`${findingList(shown, site)}${notShown(findings.length - shown.length, 'finding')}`;
}

function troubleList(troubles: readonly Trouble[], site: Site): Markup | false {
  const item = ({ subject, text, dir }: Trouble): Markup =>
    html`<li><b>${runLink(site, dir, subject)}</b> ${clipWords(text, 2 * MAX_SENTENCE)}</li>`;
  const shown = troubles.slice(0, MOST.troubles);
  const list = html`<ul class="plain">${shown.map(item)}</ul>${notShown(troubles.length - shown.length, 'problem')}`;
  return shown.length > 0 && html`<div class="card troubles"><h2>Missing or unexpected results</h2>${list}</div>`;
}

function untested(runs: readonly ListedRun[]): Part {
  const unplayed = unplayedFaults(runs);
  if (unplayed === undefined)
    return html`<p>No run has recorded which faults it played on real nodes. Simulated runs do not count here.</p>`;
  if (unplayed.length === 0) return html`<p>Every kind of fault took effect in at least one run.</p>`;
  const item = ({ nemesis, words }: UnplayedFault): Markup => html`<li>${words} <code>${nemesis}</code></li>`;
  const planned = new Set(runs.filter(({ played }) => played !== undefined).flatMap(({ nemeses }) => nemeses));
  const group = (words: string, faults: readonly UnplayedFault[]): Markup | false =>
    faults.length > 0 && html`<p>${words}</p><ul class="unplayed">${faults.map(item)}</ul>`;
  const missed = unplayed.filter(({ nemesis }) => planned.has(nemesis));
  const unplanned = unplayed.filter(({ nemesis }) => !planned.has(nemesis));
  return [
    runs.some(({ played }) => played === undefined) && html`<p class="meta">Only runs on real nodes count here.</p>`,
    group('These faults were planned, but no run got to them, or they had no effect:', missed),
    group('These faults were not planned, because the options, the schedule or the setup left them out:', unplanned),
  ];
}

/** The failures come first, so that a long list never hides them. */
function runList(runs: readonly ListedRun[], history: readonly ListedRun[], site: Site): Markup {
  if (runs.length === 0) return html`<p>No run was stored.</p>`;
  const shown = runs.toSorted((a, b) => Number(hasFailed(b)) - Number(hasFailed(a))).slice(0, MOST.runs);
  return html`${fixedRunTable(shown, history, site)}${notShown(runs.length - shown.length, 'run')}`;
}

function paragraphs(texts: readonly string[]): readonly Markup[] {
  return texts.map((text) => html`<p>${text}</p>`);
}

function notShown(count: number, noun: string): Markup | false {
  return count > 0 && html`<p class="meta">Not shown: ${plural(count, `more ${noun}`)}.</p>`;
}
