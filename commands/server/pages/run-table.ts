import { html, type Markup, type Part } from '../../../runner/report/html/escape.js';
import { link, scrolling } from '../../../runner/report/html/parts.js';
import { clip } from '../../../runner/shared/text.js';
import { sinceMatching, sinceTextsAt } from '../../../runner/store/since.js';
import { NIGHT_COLUMNS, RUN_COLUMNS, showStarted, type RunColumn } from '../run-columns.js';
import { queryUrl, type RunQuery } from '../run-query.js';
import { SERVED, type Site } from '../site.js';
import { hasFailed, type ListedRun } from '../state.js';

/** The maximum length of a headline, in characters. */
const MAX_HEADLINE = 180;

interface Layout {
  readonly site: Site;
  readonly columns: readonly RunColumn[];
  /** Set if the reader can sort the runs and select two of them. */
  readonly query?: RunQuery;
}

/** The table of the results browser, with all columns. `history` has all runs, oldest first. */
export function sortableRunTable(rows: readonly ListedRun[], history: readonly ListedRun[], query: RunQuery): Markup {
  return table(rows, history, { site: SERVED, columns: RUN_COLUMNS, query });
}

/** A table without controls for the runs of one night. It has no empty columns, and none that the trends draw. */
export function fixedRunTable(rows: readonly ListedRun[], history: readonly ListedRun[], site: Site): Markup {
  const columns = NIGHT_COLUMNS.filter(({ value }) => rows.some((run) => value(run) !== null));
  return table(rows, history, { site, columns });
}

function table(rows: readonly ListedRun[], history: readonly ListedRun[], layout: Layout): Markup {
  const { columns, query } = layout;
  const since = sinceTextsAt(rows.filter(hasFailed), history);
  const body = rows.map((run) => row(run, sinceMatching(run.state, since.get(run)), layout));
  const head = html`<tr>${query && html`<th scope="col"><span class="spoken">Compare</span></th>`}
    ${columns.map((column) => heading(column, query))}</tr>`;
  return scrolling('Runs', html`<table class="runs"><thead>${head}</thead>${body}</table>`);
}

function heading({ id, title, numeric }: RunColumn, query: RunQuery | undefined): Markup {
  const cell = (content: Part, order?: Part): Markup =>
    html`<th scope="col" class="${numeric && 'n'}"${order}>${content}</th>`;
  if (query === undefined) return cell(title);
  const sorted = query.sort === id;
  // Numbers and times sort in descending order first, and text in ascending order.
  const descending = sorted ? !query.descending : numeric === true || id === 'started';
  const arrow = sorted ? html`<span aria-hidden="true">${query.descending ? ' ↓' : ' ↑'}</span>` : undefined;
  const order = sorted && html` aria-sort="${query.descending ? 'descending' : 'ascending'}"`;
  return cell(link(queryUrl({ ...query, sort: id, descending, page: 1 }), [title, arrow]), order);
}

/** The row of a run. If the run is not valid, a second row gives the reason. */
function row(run: ListedRun, since: string | undefined, { site, columns, query }: Layout): Markup {
  const note = expectationOf(run) ?? since;
  const why = html`<tr class="why">${query && html`<td></td>`}
    <td colspan="${columns.length}" title="${run.headline}">${clip(run.headline, MAX_HEADLINE)}
      ${note !== undefined && ` (${note})`}</td></tr>`;
  const cellOf = ({ id, title, value, cell, numeric, wraps }: RunColumn): Markup =>
    html`<td class="${numeric ? 'n' : wraps && 'wraps'}${value(run) === null && ' blank'}" data-column="${id}"
      data-title="${title}">${cell(run, site)}</td>`;
  return html`<tbody><tr>${query && checkbox(run)}${columns.map(cellOf)}</tr>
    ${run.headline !== '' && (run.state !== 'valid' || hasFailed(run)) && why}</tbody>`;
}

function checkbox({ dir, started, seed }: ListedRun): Markup {
  return html`<td><input type="checkbox" name="run" value="${dir}" form="compare"
    aria-label="Compare the run of ${showStarted(started)}, seed ${seed}"></td>`;
}

function expectationOf({ expected, besidesKnown }: ListedRun): string | undefined {
  if (expected !== undefined) return `expected: ${expected}`;
  return besidesKnown === undefined ? undefined : 'known';
}
