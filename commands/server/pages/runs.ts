import { html, type Markup } from '../../../runner/report/html/escape.js';
import { capitalized, plural, showCount } from '../../../runner/shared/text.js';
import type { Listing } from '../catalog.js';
import { RUN_COLUMNS, type RunColumn } from '../run-columns.js';
import { CHOICE_NAMES, CHOICES, queryUrl, select, type Choice, type RunQuery } from '../run-query.js';
import { countStates } from '../series.js';
import type { DamagedRun } from '../../../runner/store/run-index.js';
import { hasFailed, type ListedRun } from '../state.js';
import { fileUrl, runUrl } from '../urls.js';
import { findingsSection } from './findings.js';
import { action, pageHtml } from './layout.js';
import { paged } from './paged.js';
import { sortableRunTable } from './run-table.js';
import { link } from '../../../runner/report/html/parts.js';

/** The number of runs per page. */
const PAGE_ROWS = 50;
/** The maximum number of values in a filter menu. */
const MAX_CHOICES = 500;

const NO_RUNS = html`<h1>No runs yet</h1>
  <p>Start one with <code>faultline test</code>. It is listed here as soon as it begins.</p>`;
const NONE_READABLE = html`<h1>No run can be read</h1>`;
const NO_MATCH = html`<h1>No run matches these filters</h1><p class="actions">${action('/', 'Show all runs')}</p>`;

/** The table of runs, filtered and sorted by the query. */
export function runsPage({ runs, history, damaged }: Listing, query: RunQuery): string {
  const listed = select(runs, query);
  const { shown, links } = paged(listed, PAGE_ROWS, query.page, (page) => queryUrl({ ...query, page }));
  const table = listed.length > 0 && sortableRunTable(shown, history, query);
  const list = html`${filters(runs, query)}
    <div id="list">${findingsSection(listed)}${table}${links}</div>
    <form id="compare" action="/compare" method="get" class="choice">
      <span class="meta" role="status">Select two runs to compare them.</span> <button>Compare</button></form>`;
  const gone = history.length - runs.length;
  const head = runs.length === 0 && damaged.length > 0 ? NONE_READABLE : summary(listed, runs.length);
  const body = html`<div id="summary" role="status">${head}</div>${runs.length > 0 && list}
    ${gone > 0 && html`<p>The index lists ${plural(gone, 'more run')}: see ${link('/trends', 'the trends')}.</p>`}
    ${damagedRuns(damaged)}`;
  return pageHtml({ title: 'Runs', tab: 'Runs', body });
}

/** How the listed runs ended, and a link to the one that most needs attention. */
function summary(listed: readonly ListedRun[], total: number): Markup {
  if (listed.length === 0) return total === 0 ? NO_RUNS : NO_MATCH;
  const failed = listed.filter(hasFailed);
  const running = listed.filter(({ state }) => state === 'running');
  const latest = (among: readonly ListedRun[]): string =>
    runUrl(among.reduce((a, b) => (b.started > a.started ? b : a)).dir);
  return html`<h1>${outcomeSentence(listed, total)}</h1><p class="actions">
    ${failed.length > 0 && action(latest(failed), 'Open the latest failure')}
    ${running.length > 0 && action(latest(running), 'Follow the run in progress')}
    ${failed.length + running.length === 0 && action(latest(listed), 'Open the latest run')}
    <span>${countStates(listed)}${listed.length < total && ` (${plural(total, 'run')} in all)`}</span></p>`;
}

function outcomeSentence(listed: readonly ListedRun[], total: number): string {
  const runs = plural(listed.length, listed.length < total ? 'matching run' : 'run');
  const failed = listed.filter(hasFailed);
  if (failed.length > 0)
    return `${showCount(failed.length)} of ${runs} ${failed.every(({ crashed }) => crashed) ? 'crashed' : 'failed'}`;
  if (listed.every(({ state }) => state === 'running')) return `${runs} in progress`;
  const passed = listed.filter(
    ({ state, besidesKnown, expected = 'valid' }) => (besidesKnown ?? state) === expected,
  ).length;
  const sentence = `${showCount(passed)} of ${runs} passed`;
  if (passed === listed.length) return sentence;
  const unfinished = listed.filter(({ state }) => state === 'unfinished').length;
  return unfinished > 0 ? `${sentence}, and ${showCount(unfinished)} did not finish` : `${sentence}, and none failed`;
}

function filters(runs: readonly ListedRun[], query: RunQuery): Markup {
  const choices = CHOICE_NAMES.map((name) => choice(name, valuesOf(name, runs), query.chosen[name]));
  return html`<form id="filters" class="controls" action="/" method="get" role="search">
    <label>Search <input type="search" name="q" value="${query.text}" placeholder="reason, seed, bug …"></label>
    <details open>
    <summary>Filter and sort</summary><div class="controls">
      ${choices}${sortChoice(query)}<button>Filter</button><a href="/">Show all</a></div></details></form>`;
}

/** Shown on narrow screens, where runs are cards and there are no column headings to click. */
function sortChoice({ sort, descending }: RunQuery): Markup {
  const option = ({ id, title }: RunColumn, down: boolean): Markup => {
    const value = id === 'started' && down ? '' : `${down ? '-' : ''}${id}`;
    const selected = id === sort && down === descending;
    return html`<option value="${value}"${selected && ' selected'}>${title} ${down ? '↓' : '↑'}</option>`;
  };
  return html`<label class="sort">Sort by <select name="sort">
    ${RUN_COLUMNS.map((column) => [option(column, true), option(column, false)])}</select></label>`;
}

/** Renders a filter menu, unless it would be empty. */
function choice(name: Choice, values: readonly string[], chosen: string | undefined): Markup | undefined {
  if (values.length === 0 && chosen === undefined) return undefined;
  const all = chosen === undefined || values.includes(chosen) ? values : [chosen, ...values];
  const label = name === 'nemesis' ? 'Fault' : capitalized(name);
  return html`<label>${label} <select name="${name}">
    <option value="">any</option>
    ${all.map((value) => html`<option${value === chosen && ' selected'}>${value}</option>`)}</select></label>`;
}

/** Listings share their array until a run changes. */
const knownValues = new WeakMap<readonly ListedRun[], Map<Choice, readonly string[]>>();

/** Revisions are sorted newest first, and other values by name. */
function valuesOf(name: Choice, runs: readonly ListedRun[]): readonly string[] {
  const known = knownValues.get(runs) ?? new Map<Choice, readonly string[]>();
  if (known.size === 0) {
    const menus = CHOICE_NAMES.map((choice) => ({ choice, of: CHOICES[choice], values: new Set<string>() }));
    for (const run of runs) for (const { of, values } of menus) for (const value of of(run)) values.add(value);
    for (const { choice, values } of menus)
      known.set(choice, (choice === 'revision' ? [...values].reverse() : [...values].sort()).slice(0, MAX_CHOICES));
    knownValues.set(runs, known);
  }
  return known.get(name) ?? [];
}

/** Names the runs that no list or trend can show, each with its problem. */
export function damagedRuns(damaged: Listing['damaged']): Markup | undefined {
  if (damaged.length === 0) return undefined;
  const listed = damaged.slice(0, MAX_CHOICES);
  const item = ({ dir, message, hint }: DamagedRun): Markup =>
    html`<li>${link(`${fileUrl(dir)}/`, dir)}: ${message}. ${hint}</li>`;
  const title = `${plural(damaged.length, 'folder')} could not be read as a run`;
  return html`<details class="damaged" open><summary>${title}</summary>
    <ul>${listed.map(item)}</ul>
  </details>`;
}
