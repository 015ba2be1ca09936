import { html, type Markup } from '../../report/html/escape.js';
import { clip, plural, showCount } from '../../shared/text.js';
import type { Listing } from '../catalog.js';
import { RUN_COLUMNS, showStarted, type RunColumn } from '../run-columns.js';
import { CHOICE_NAMES, CHOICES, queryUrl, select, type Choice, type RunQuery } from '../run-query.js';
import { countStates } from '../series.js';
import type { ListedRun } from '../state.js';
import { fileUrl } from '../urls.js';
import { pageHtml } from './layout.js';
import { link, scrolling } from '../../report/html/parts.js';

/** Runs on a page. */
const PAGE_ROWS = 50;
/** So many characters of a headline. */
const MOST_WHY = 240;
/** So many values of one kind can be chosen from: the last ones, where there are more. */
const MOST_CHOICES = 500;

const NO_RUNS = html`<p>No run is stored here yet. <code>faultline test</code> makes one;
  it shows here as soon as it has begun.</p>`;
const NO_MATCH = html`<p>No run is like that. <a href="/">Show all</a></p>`;

/** The table of runs, as the query wants it. */
export function runsPage({ runs, damaged }: Listing, query: RunQuery): string {
  const found = select(runs, query);
  const pages = Math.max(1, Math.ceil(found.length / PAGE_ROWS));
  const page = Math.min(query.page, pages);
  const rows = found.slice((page - 1) * PAGE_ROWS, page * PAGE_ROWS);
  const body = html`<h1>Runs</h1>${filters(runs, query)}
    <div id="list"><p class="meta" role="status">${found.length < runs.length && `${showCount(found.length)} of `}
        ${plural(runs.length, 'run')}${found.length > 0 && `: ${countStates(found)}`}</p>
      ${runs.length === 0 ? NO_RUNS : found.length === 0 ? NO_MATCH : table(rows, query)}
      ${paging({ ...query, page }, pages)}</div>
    <form id="compare" action="/compare" method="get" class="choice">
      <span class="meta">Tick two runs to see them side by side.</span> <button>Compare</button></form>
    ${damagedRuns(damaged)}`;
  return pageHtml({ title: 'Runs', part: 'runs', body });
}

function filters(runs: readonly ListedRun[], query: RunQuery): Markup {
  const choices = CHOICE_NAMES.map((name) => choice(name, valuesOf(name, runs), query.chosen[name]));
  const sort = `${query.descending ? '-' : ''}${query.sort}`;
  return html`<form id="filters" class="controls" action="/" method="get" role="search">
    <label>Words <input type="search" name="q" value="${query.text}" placeholder="headline, seed, bug …"></label>
    ${choices}${sort !== '-started' && html`<input type="hidden" name="sort" value="${sort}">`}
    <button>Filter</button><a href="/">Show all</a></form>`;
}

/** Nothing to choose from: no choice. */
function choice(name: Choice, values: readonly string[], chosen: string | undefined): Markup | undefined {
  if (values.length === 0 && chosen === undefined) return undefined;
  const all = chosen === undefined || values.includes(chosen) ? values : [chosen, ...values];
  return html`<label>${name.charAt(0).toUpperCase() + name.slice(1)} <select name="${name}">
    <option value="">any</option>
    ${all.map((value) => html`<option${value === chosen && ' selected'}>${value}</option>`)}</select></label>`;
}

/** Revisions stand in order of time, the newest first; everything else by name. */
function valuesOf(name: Choice, runs: readonly ListedRun[]): readonly string[] {
  const values = new Set<string>();
  for (const run of runs) for (const value of CHOICES[name](run)) values.add(value);
  return (name === 'revision' ? [...values].reverse() : [...values].sort()).slice(0, MOST_CHOICES);
}

function table(rows: readonly ListedRun[], query: RunQuery): Markup {
  const head = html`<tr><th scope="col"><span class="unseen">Compare</span></th>
    ${RUN_COLUMNS.map((column) => heading(column, query))}</tr>`;
  return scrolling('Runs', html`<table class="runs"><thead>${head}</thead><tbody>${rows.map(row)}</tbody></table>`);
}

function heading({ id, title, numeric }: RunColumn, query: RunQuery): Markup {
  const sorted = query.sort === id;
  // Figures and times are asked for with the largest first, words from A on.
  const descending = sorted ? !query.descending : numeric === true || id === 'started';
  const arrow = sorted ? html`<span aria-hidden="true">${query.descending ? ' ↓' : ' ↑'}</span>` : undefined;
  const order = sorted && html` aria-sort="${query.descending ? 'descending' : 'ascending'}"`;
  return html`<th scope="col" class="${numeric && 'n'}"${order}>
    ${link(queryUrl({ ...query, sort: id, descending, page: 1 }), [title, arrow])}</th>`;
}

/** A run in a line, and under what is not valid the reason. */
function row(run: ListedRun): Markup {
  const why = html`<tr class="why"><td></td>
    <td colspan="${RUN_COLUMNS.length}" title="${run.headline}">${clip(run.headline, MOST_WHY)}</td></tr>`;
  const cellOf = ({ cell, numeric, wraps }: RunColumn): Markup =>
    html`<td class="${numeric ? 'n' : wraps && 'wraps'}">${cell(run)}</td>`;
  return html`<tr><td><input type="checkbox" name="run" value="${run.dir}" form="compare"
    aria-label="Compare the run of ${showStarted(run.started)}, seed ${run.seed}"></td>${RUN_COLUMNS.map(cellOf)}</tr>
    ${run.headline !== '' && run.state !== 'valid' && why}`;
}

function paging(query: RunQuery, pages: number): Markup | undefined {
  if (pages === 1) return undefined;
  const to = (page: number, words: string): Markup =>
    page < 1 || page > pages ? html`<span class="meta">${words}</span>` : link(queryUrl({ ...query, page }), words);
  return html`<nav class="pages" aria-label="Pages">
    ${to(query.page - 1, 'Back')} <span>Page ${query.page} of ${pages}</span> ${to(query.page + 1, 'On')}</nav>`;
}

function damagedRuns(damaged: Listing['damaged']): Markup | undefined {
  if (damaged.length === 0) return undefined;
  const listed = damaged.slice(0, MOST_CHOICES);
  return html`<details class="damaged"><summary>${plural(damaged.length, 'folder')} could not be read as a run</summary>
    <ul>${listed.map(({ dir, message }) => html`<li>${link(`${fileUrl(dir)}/`, dir)}: ${message}</li>`)}</ul>
  </details>`;
}
