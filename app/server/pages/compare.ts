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
import { pageHtml, scrolling } from './layout.js';
import { chartsOf } from './run.js';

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
  const parts: readonly (readonly [string, readonly ComparedRow[]])[] = [
    ['Plan', comparePlans(one.plan, other.plan)],
    ['Findings', compareCheckers(one, other)],
    ['Figures', compareFigures(one.results, other.results)],
  ];
  const details: readonly (readonly [string, readonly ComparedRow[]])[] = [
    ['Operations', compareOperations(one.results, other.results)],
    ['Faults', compareFaults(one.results, other.results)],
    ['What was exercised', compareExercised(one.results, other.results)],
  ];
  const body = html`<h1>Two runs</h1><p class="meta">What differs is marked ≠. <a href="${compareUrl(second.place.dir, first.place.dir)}">Swap them</a></p>
<div class="pair">${[first, second].map(headOf)}</div>${parts.map(([title, rows]) => section(title, rows))}
<section><h2>Charts</h2><div class="pair">${[first, second].map(({ place, entries }) => html`<div>${chartsOf(place.dir, entries) ?? html`<p class="meta">None.</p>`}</div>`)}</div></section>
${details.map(([title, rows]) => section(title, rows))}`;
  return pageHtml({ title: 'Two runs', part: 'runs', body });
}

/** What to do when not two runs were chosen. */
export function chooseTwoPage(chosen: number): string {
  return pageHtml({
    title: 'Two runs',
    part: 'runs',
    body: html`<h1>Two runs</h1><p>${chosen === 0 ? 'None was chosen' : `${chosen} ${chosen === 1 ? 'was' : 'were'} chosen`}: tick two in the <a href="/">list of runs</a>, then compare.</p>`,
  });
}

function headOf({ place, files: { results, run, plan } }: ComparedRun, number: number): Markup {
  const verdict =
    results === undefined
      ? html`<h2>${'AB'.charAt(number)}: no verdict</h2>`
      : html`<h2>${'AB'.charAt(number)}: ${verdictWords(results)}</h2><p>${results.headline}</p>`;
  return html`<div class="verdict ${results?.verdict}">${verdict}<p class="meta">${run === undefined ? undefined : `${showStarted(run.started)} UTC, `}${plan === undefined ? undefined : `seed ${plan.seed}, `}<a href="${runUrl(place.dir)}">${place.dir}</a>${results === undefined ? undefined : html`, <a href="${fileUrl(`${place.dir}/report.html`)}">report</a>`}</p></div>`;
}

function section(title: string, rows: readonly ComparedRow[]): Markup | undefined {
  if (rows.length === 0) return undefined;
  const [different, alike] = [rows.filter(({ differs }) => differs), rows.filter(({ differs }) => !differs)];
  return html`<section><h2>${title}</h2>${different.length === 0 ? html`<p class="meta">No difference.</p>` : table(title, different)}
${alike.length === 0 ? undefined : html`<details><summary>${plural(alike.length, 'line')} alike</summary>${table(`${title}, alike`, alike)}</details>`}</section>`;
}

function table(label: string, rows: readonly ComparedRow[]): Markup {
  const changes = rows.some(({ change }) => change !== undefined);
  return scrolling(
    label,
    html`<table class="compared"><thead><tr><th scope="col"><span class="unseen">What</span></th><th scope="col">A</th><th scope="col">B</th>${changes ? html`<th scope="col">change</th>` : undefined}</tr></thead><tbody>${rows.map(({ name, values, differs, change }) => html`<tr class="${differs ? 'differs' : ''}"><th scope="row">${differs ? html`<span aria-hidden="true">≠&nbsp;</span>` : undefined}${name}</th>${values.map((value) => html`<td>${value}</td>`)}${changes ? html`<td>${change}</td>` : undefined}</tr>`)}</tbody></table>`,
  );
}
