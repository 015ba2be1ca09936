import { plural } from '../../shared/text.js';
import { systemName } from '../../store/deployed.js';
import { faultNames } from '../../store/fault-names.js';
import type { StoredChecker, StoredPlan } from '../../store/schema.js';
import { html, type Markup, type Part } from './escape.js';
import type { ReportFinding } from './finding.js';
import type { OutcomeName } from './operations.js';

/** Copies the code beside it. Hidden until the script of the page connects it. */
export const COPY_BUTTON = html`<button type="button" class="copy" hidden>Copy</button>`;

/** A section with a heading, which links can reach by its id. */
export function section(id: string, title: string, ...content: readonly Part[]): Markup {
  return html`<section id="${id}"><h2>${title}</h2>${content}</section>`;
}

/** A link. */
export function link(url: string, content: Part): Markup {
  return html`<a href="${url}">${content}</a>`;
}

/** The items of a list. */
export function listItems(items: readonly Part[]): readonly Markup[] {
  return items.map((item) => html`<li>${item}</li>`);
}

/** A region that scrolls sideways if it has to, also by keyboard. */
export function scrolling(label: string, content: Markup): Markup {
  return html`<div class="scroll" tabindex="0" role="group" aria-label="${label}">${content}</div>`;
}

/** A row of tiles, each with a figure above its caption. */
export function factTiles(facts: readonly (readonly [figure: string, caption: string])[]): Markup {
  const tiles = facts.map(([figure, caption]) => html`<div><b>${figure}</b><span>${caption}</span></div>`);
  return html`<div class="facts">${tiles}</div>`;
}

/** A word in the color of an outcome. */
export function mark(outcome: string, word = outcome): Markup {
  return html`<span class="mark ${outcome}">${word}</span>`;
}

/** A checker's verdict in one word. */
export function checkerMark(valid: StoredChecker['valid']): Markup {
  if (valid === true) return mark('ok');
  if (valid === false) return mark('invalid');
  return mark(valid === 'crash' ? 'crashed' : 'unknown');
}

/** What a run tested, in one sentence. */
export function planSentence(plan: StoredPlan, bugs: readonly string[] = plan.bugs): Markup {
  if (plan.unstarted === true) return html`${plan.system} (${plan.cluster}) did not start, seed ${plan.seed}.`;
  const faults = faultNames(plan).join(', ') || 'none';
  if (plan.app !== undefined) return html`${plan.app} against ${plan.system}, faults: ${faults}, seed ${plan.seed}.`;
  const withBugs = bugs.length > 0 && `, bugs switched on: ${bugs.join(', ')}`;
  return html`${plan.workload} on ${plural(plan.nodes, 'node')} (${systemName(plan)}, ${plan.cluster}),
    faults: ${faults}, seed ${plan.seed}${withBugs}.`;
}

/** A table that scrolls sideways where it must; columns from `numbersFrom` on hold numbers. */
export function tableOf(
  label: string,
  head: readonly string[],
  rows: readonly (readonly Part[])[],
  numbersFrom = Infinity,
): Markup {
  const numeric = (column: number): string => (column >= numbersFrom ? 'n' : '');
  const headings = head.map((text, i) => html`<th scope="col" class="${numeric(i)}">${text}</th>`);
  const body = rows.map((row) => html`<tr>${row.map((cell, i) => html`<td class="${numeric(i)}">${cell}</td>`)}</tr>`);
  return scrolling(label, html`<table><thead><tr>${headings}</tr></thead><tbody>${body}</tbody></table>`);
}

/** Content that is shown on request. */
export function folded(summary: string, content: Part): Markup {
  return html`<details><summary>${summary}</summary>${content}</details>`;
}

/** The outcome of an operation, in its word and color. */
export function outcomeMark(outcome: OutcomeName): Markup {
  return mark(outcome, { ok: 'ok', fail: 'failed', unknown: 'unknown', open: 'never ended' }[outcome]);
}

/** Shows a finding in the timeline, if it has operations. */
export function jumpButton({ number, operations }: ReportFinding): Markup | undefined {
  if (operations.length === 0) return undefined;
  return html`<button type="button" class="jump" data-anomaly="${number}">Show in timeline</button>`;
}
