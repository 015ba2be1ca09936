import { html, type Markup } from '../../../runner/report/html/escape.js';
import { showCount } from '../../../runner/shared/text.js';
import type { ListedRun } from '../state.js';

/** A longer list of suites is folded, because it would push the rest of the page off the screen. */
const MAX_SUITES = 40;

/** Links to the same page for each suite. `current` is the suite that the page shows, if it shows a whole one. */
export function suiteLinks(
  history: readonly ListedRun[],
  current: string | undefined,
  urlOf: (suite: string) => string,
): Markup | false {
  const suites = [...new Set(history.map((run) => run.suite))].sort();
  const suiteLink = (name: string): Markup =>
    html`<a href="${urlOf(name)}"${name === current && html` aria-current="true"`}>${name}</a>`;
  const nav = html`<nav class="actions" aria-label="Suites">Suite: ${suites.map(suiteLink)}</nav>`;
  if (suites.length <= MAX_SUITES) return suites.length > 0 && nav;
  const count = showCount(suites.length);
  const summary = current === undefined ? `${count} suites` : `Suite: ${current}, one of ${count}`;
  return html`<details><summary>${summary}</summary>${nav}</details>`;
}
