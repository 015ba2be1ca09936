import { html, type Markup } from '../../report/html/escape.js';
import { plural } from '../../shared/text.js';
import { verdictWords } from '../../report/verdict.js';
import {
  compareCheckers,
  compareExercised,
  compareFaults,
  compareFigures,
  compareOperations,
  comparePlans,
  type ComparedRow,
} from '../comparison.js';
import type { RunFiles } from '../run-files.js';
import type { RunPlace } from '../inside.js';
import { showStarted } from '../run-columns.js';
import { compareUrl, fileUrl, runUrl } from '../urls.js';
import { pageHtml } from './layout.js';
import { chartsOf } from './run.js';
import { link, scrolling } from '../../report/html/parts.js';

/** One side of a comparison. */
export interface ComparedRun {
  readonly place: RunPlace;
  readonly files: RunFiles;
  /** Names of the files in its folder. */
  readonly entries: readonly { readonly name: string }[];
}

/** Two runs side by side, with what differs marked; what is alike is folded away. */
export function comparePage(first: ComparedRun, second: ComparedRun): string {
  const [one, other] = [first.files, second.files];
  const charts = ({ place, entries }: ComparedRun): Markup =>
    html`<div>${chartsOf(place.dir, entries) ?? html`<p class="meta">None.</p>`}</div>`;
  const body = html`<h1>Two runs</h1>
    <p class="meta">What differs is marked ≠. ${link(compareUrl(second.place.dir, first.place.dir), 'Swap them')}</p>
    <div class="pair">${headOf('A', first)}${headOf('B', second)}</div>
    ${section('Plan', comparePlans(one.plan, other.plan))}
    ${section('Findings', compareCheckers(one, other))}
    ${section('Figures', compareFigures(one.results, other.results))}
    <section><h2>Charts</h2><div class="pair">${charts(first)}${charts(second)}</div></section>
    ${section('Operations', compareOperations(one.results, other.results))}
    ${section('Faults', compareFaults(one.results, other.results))}
    ${section('What was exercised', compareExercised(one.results, other.results))}`;
  return pageHtml({ title: 'Two runs', part: 'runs', body });
}

/** What to do when not two runs were chosen. */
export function chooseTwoPage(chosen: number): string {
  const body = html`<h1>Two runs</h1><p>${chosen === 0 ? 'None' : chosen} ${chosen > 1 ? 'were' : 'was'} chosen:
    tick two in the <a href="/">list of runs</a>, then compare.</p>`;
  return pageHtml({ title: 'Two runs', part: 'runs', body });
}

function headOf(side: string, { place: { dir }, files: { results, run, plan } }: ComparedRun): Markup {
  return html`<div class="verdict ${results?.verdict}">
    <h2>${side}: ${results ? verdictWords(results) : 'no verdict'}</h2>${results && html`<p>${results.headline}</p>`}
    <p class="meta">${run && `${showStarted(run.started)} UTC, `}${plan && `seed ${plan.seed}, `}
      ${link(runUrl(dir), dir)}${results && html`, ${link(fileUrl(`${dir}/report.html`), 'report')}`}</p></div>`;
}

function section(title: string, rows: readonly ComparedRow[]): Markup | undefined {
  if (rows.length === 0) return undefined;
  const [different, alike] = [rows.filter(({ differs }) => differs), rows.filter(({ differs }) => !differs)];
  const differences = different.length === 0 ? html`<p class="meta">No difference.</p>` : table(title, different);
  const folded = html`<details><summary>${plural(alike.length, 'line')} alike</summary>
    ${table(`${title}, alike`, alike)}</details>`;
  return html`<section><h2>${title}</h2>${differences}${alike.length > 0 && folded}</section>`;
}

function table(label: string, rows: readonly ComparedRow[]): Markup {
  const changes = rows.some(({ change }) => change !== undefined);
  const head = html`<tr><th scope="col"><span class="unseen">What</span></th>
    <th scope="col">A</th><th scope="col">B</th>${changes && html`<th scope="col">change</th>`}</tr>`;
  const row = ({ name, values, differs, change }: ComparedRow): Markup => html`<tr class="${differs && 'differs'}">
    <th scope="row">${differs && html`<span aria-hidden="true">≠&nbsp;</span>`}${name}</th>
    ${values.map((value) => html`<td>${value}</td>`)}${changes && html`<td>${change}</td>`}</tr>`;
  return scrolling(label, html`<table class="compared"><thead>${head}</thead><tbody>${rows.map(row)}</tbody></table>`);
}
