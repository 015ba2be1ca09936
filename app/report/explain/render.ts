import { html, type Markup, scriptJson } from '../html/escape.js';
import { plural, printable } from '../../shared/text.js';
import { MOST_KEYS, type Explained } from './explained.js';
import { explainData } from './page-data.js';
import { standalonePage } from '../html/page.js';

export interface ExplainOptions {
  /** Whose history it is: a file, or a run in words. */
  readonly title: string;
  /** What was tested. */
  readonly system?: string;
  /** Name of the report beside it. */
  readonly report?: string;
}

/**
 * Why keys are not linearizable, as one HTML file to look at and to step through: it needs no network, and its content
 * security policy lets only the styles and the script written here run. Of more than 50 keys the first 50 are shown.
 * After Porcupine's visualizer (Athalye) and the diagrams of Herlihy and Wing (1990).
 */
export function explainHtml(explained: readonly Explained[], { title, system, report }: ExplainOptions): string {
  const data = explained.slice(0, MOST_KEYS).map(explainData);
  const body = html`${head(explained, title, system, report)}
<main class="explain"><div id="view" class="view" hidden>
<section class="picture" aria-label="Operations in time">${toolbar()}
<div class="stage"><div id="gutter" class="gutter" aria-hidden="true"></div><div id="scroller" class="scroller"><div id="diagram"></div></div></div>
<div id="facts" aria-live="polite"></div>
<p id="hidden" class="note"></p>
${legend()}</section>
<aside class="panel" aria-label="One order, step by step"><div id="steps"></div></aside>
</div>
<noscript><p>Without scripts there is only text:</p><ul>${data.map(({ key, message }) => html`<li>${key === '' ? undefined : html`key <code>${key}</code>: `}${message}</li>`)}</ul></noscript></main>
<footer>Keys: <kbd>←</kbd> <kbd>→</kbd> one step, <kbd>Home</kbd> <kbd>End</kbd> first and last, <kbd>n</kbd> <kbd>p</kbd> next and previous operation, <kbd>t</kbd> real time, <kbd>Esc</kbd> back to the longest order. The address holds what is shown, so that it can be passed on.</footer>
<script type="application/json" id="data">${scriptJson(data)}</script>`;
  const assets = { script: 'explain.js', styles: ['base.css', 'explain.css'] } as const;
  return standalonePage({ title: `Not linearizable – ${printable(title)}`, body, ...assets });
}

function head(
  explained: readonly Explained[],
  title: string,
  system: string | undefined,
  report: string | undefined,
): Markup {
  const more =
    explained.length > MOST_KEYS
      ? html` <span class="note">(the first ${MOST_KEYS} of ${plural(explained.length, 'key')})</span>`
      : undefined;
  const options = explained.slice(0, MOST_KEYS).map(
    ({ key, core }, i) =>
      html`<option value="${i}">
          ${key === undefined ? 'the only object' : key} – ${plural(core.length, 'operation')}
          impossible${core.length === 1 ? '' : ' together'}
        </option>`,
  );
  const selector =
    explained.length < 2
      ? undefined
      : html`<label class="keys"
          >Key
          <select id="key">
            ${options}</select
          >${more}</label
        >`;
  return html`<header class="explain">
    <p class="meta">
      ${report === undefined ? undefined : html`<a href="${report}">← The report</a> · `}${printable(title)}${system === undefined ? undefined : html` · ${printable(system)}`}
    </p>
    <div class="verdict invalid">
      <div class="top">
        <h1 id="heading">Not linearizable</h1>
        ${selector}
      </div>
      <p id="sentence"></p>
      <p id="more" class="meta"></p>
    </div>
  </header>`;
}

function toolbar(): Markup {
  return html`<div class="toolbar"><div class="switch" role="group" aria-label="What the axis shows"><button type="button" id="by-order" aria-pressed="true">Order of events</button><button type="button" id="by-time" aria-pressed="false">Real time</button></div><span class="note" id="axis-note"></span></div>`;
}

function legend(): Markup {
  const entries: readonly (readonly [string, string])[] = [
    ['ok', 'succeeded: it took effect at one point of its bar'],
    ['core', 'cannot all be right'],
    ['blocked', 'no order can take its result'],
    ['unknown', 'outcome unknown: at any time from here on, or never'],
    ['failed', 'failed: it had no effect'],
    ['point', 'where it takes effect in the order shown'],
  ];
  return html`<div class="legend" aria-label="Legend">${entries.map(([kind, words]) => html`<span><i class="${kind}">${kind === 'point' ? '3' : kind === 'blocked' ? '×' : ''}</i>${words}</span>`)}<span><b>◂</b><b>▸</b>ended before it, began after it: the one pointed at</span></div>`;
}

/** Name of the page beside the report of a run. */
export const EXPLAIN_FILE = 'explain.html';
