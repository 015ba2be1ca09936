import { html, type Markup } from '../../../runner/report/html/escape.js';
import { MAX_SENTENCE } from '../../../runner/shared/findings.js';
import { clip, plural } from '../../../runner/shared/text.js';
import {
  compareCheckers,
  compareExercised,
  compareFaults,
  compareFigures,
  compareOperations,
  comparePlans,
  type ComparedRow,
} from '../comparison.js';
import type { RunPlace } from '../inside.js';
import { showStarted } from '../run-columns.js';
import { compareUrl, runUrl } from '../urls.js';
import { outcomeDifference, settingsDifference } from '../difference.js';
import { stateMark, stateOf, type ListedRun } from '../state.js';
import { comparedCharts, type ChartedRun } from './compare-charts.js';
import { action, pageHtml } from './layout.js';
import { runName } from './run.js';
import { link, listItems } from '../../../runner/report/html/parts.js';

/** One side of a comparison. */
export interface ComparedRun extends ChartedRun {
  readonly place: RunPlace;
}

/** The maximum number of runs offered for comparison. */
const MAX_OFFERED = 20;
/** Where a name such as `timing.quietMs` may wrap: after a dot, or before a capital. */
const WORD_BOUNDARY = /(?<=\.)|(?=[A-Z])/;

/** How run B differs from run A: in a sentence, in charts, then in tables whose equal rows are folded away. */
export function comparePage(first: ComparedRun, second: ComparedRun): string {
  const a = first.files;
  const b = second.files;
  const title = outcomeDifference(a, b);
  const settings = comparePlans(a, b);
  // A simulation draws these from its seed; in other runs, the user chooses the paces.
  const isSimulated = ({ name }: ComparedRow): boolean =>
    name.startsWith('world.') || (name.startsWith('paces.') && [a, b].every(({ plan }) => plan?.world !== undefined));
  const simulated = settings.filter(isSimulated);
  const chosen = settings.filter((row) => !isSimulated(row));
  const body = html`<h1>${title}</h1>
    <p>${settingsDifference(a, b)} ${link(compareUrl(second.place.dir, first.place.dir), 'Swap A and B')}</p>
    <div class="pair">${cardOf(first)}${cardOf(second)}</div>
    ${comparedCharts([first, second])}
    ${section('Figures', compareFigures(a.results, b.results))}
    ${section('Settings', chosen, folded('simulation setting', simulated))}
    ${section('Checkers', compareCheckers(a, b))}
    ${section('Operations', compareOperations(a.results, b.results))}
    ${section('Faults', compareFaults(a.results, b.results))}
    ${folded('internal counter', compareExercised(a.results, b.results))}`;
  return pageHtml({ title, body });
}

/** Shown unless exactly two runs were chosen. For a single run, it offers the latest others. */
export function chooseTwoPage(chosen: readonly string[], runs: readonly ListedRun[]): string {
  const run = chosen.length === 1 ? runs.find(({ dir }) => dir === chosen[0]) : undefined;
  const latest = runs.filter((other) => other !== run).slice(-MAX_OFFERED);
  const name = ({ suite, workload, system, seed, started }: ListedRun): string =>
    `${suite}: ${workload} on ${system}, seed ${seed}, ${showStarted(started)}`;
  const offers = run
    ? latest.map((other) => html`${stateMark(other.state)} ${link(compareUrl(other.dir, run.dir), name(other))}`)
    : [];
  const title = offers.length > 0 ? 'Choose a run to compare with' : 'A comparison needs two runs';
  const body = html`<h1>${title}</h1><ul class="plain">${listItems(offers.toReversed())}</ul>
    <p>To compare any runs, select two in the <a href="/">list of runs</a>.</p>`;
  return pageHtml({ title, body });
}

function cardOf(compared: ComparedRun): Markup {
  const { side, place, files } = compared;
  const { results, run } = files;
  const state = results && stateOf(results);
  const open = state === 'valid' ? link : action;
  return html`<div class="card ${state}"><div class="actions">
      <h2>${side}: ${state ? stateMark(state) : 'no verdict'}</h2>${open(runUrl(place.dir), `Open run ${side}`)}</div>
    ${results && html`<p>${clip(results.headline, MAX_SENTENCE)}</p>`}
    <p class="meta">${runName(compared)}${run && `, ${showStarted(run.started)} UTC`}</p></div>`;
}

function section(title: string, rows: readonly ComparedRow[], more?: Markup): Markup | undefined {
  if (rows.length === 0) return undefined;
  const different = rows.filter(({ differs }) => differs);
  const equal = rows.filter(({ differs }) => !differs);
  const differences = different.length === 0 ? html`<p class="meta">No difference.</p>` : table(title, different);
  return html`<section><h2>${title}</h2>${differences}${folded('equal row', equal)}${more}</section>`;
}

function folded(noun: string, rows: readonly ComparedRow[]): Markup | undefined {
  const label = plural(rows.length, noun);
  return rows.length === 0 ? undefined : html`<details><summary>${label}</summary>${table(label, rows)}</details>`;
}

function table(label: string, rows: readonly ComparedRow[]): Markup {
  const changes = rows.some(({ change }) => change !== undefined);
  const head = html`<tr><th scope="col"><span class="spoken">Property</span></th>
    <th scope="col">A</th><th scope="col">B</th>${changes && html`<th scope="col">change</th>`}</tr>`;
  const row = ({ name, values, change }: ComparedRow): Markup => html`<tr>
    <th scope="row">${name.split(WORD_BOUNDARY).map((part) => html`${part}<wbr>`)}</th>
    ${values.map((value) => html`<td>${value}</td>`)}${changes && html`<td>${change}</td>`}</tr>`;
  return html`<table class="compared" aria-label="${label}">
    <thead>${head}</thead><tbody>${rows.map(row)}</tbody></table>`;
}
