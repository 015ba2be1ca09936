import { html, type Markup, scriptJson } from '../html/escape.js';
import { plural, printable } from '../../shared/text.js';
import { MOST_KEYS, type Explained } from './explained.js';
import { explainData } from './page-data.js';
import { standalonePage } from '../html/page.js';

/** Name of the page beside the report of a run. */
export const EXPLAIN_FILE = 'explain.html';

export interface ExplainOptions {
  /** Whose history it is: a file, or a run in words. */
  readonly title: string;
  /** What was tested. */
  readonly system?: string;
  /** Name of the report beside it. */
  readonly report?: string;
}

const PICTURE = html`<section class="picture" aria-label="Operations in time">
  <div class="toolbar"><div class="switch" role="group" aria-label="What the axis shows">
    <button type="button" id="by-order" aria-pressed="true">Order of events</button>
    <button type="button" id="by-time" aria-pressed="false">Real time</button>
  </div><span class="note" id="axis-note"></span></div>
  <div class="stage"><div id="gutter" class="gutter" aria-hidden="true"></div>
    <div id="scroller" class="scroller"><div id="diagram"></div></div></div>
  <div id="facts" aria-live="polite"></div><p id="hidden" class="note"></p>
  <div class="legend" aria-label="Legend">
    <span><i class="ok"></i>succeeded: it took effect at one point of its bar</span>
    <span><i class="core"></i>cannot all be right</span>
    <span><i class="blocked">×</i>no order can take its result</span>
    <span><i class="unknown"></i>outcome unknown: at any time from here on, or never</span>
    <span><i class="failed"></i>failed: it had no effect</span>
    <span><i class="point">3</i>where it takes effect in the order shown</span>
    <span><b>◂</b><b>▸</b>ended before it, began after it: the one pointed at</span>
  </div></section>`;

/**
 * Why keys are not linearizable, as one HTML file to look at and to step through: it needs no network, and its content
 * security policy lets only the styles and the script written here run. Of more than 50 keys the first 50 are shown.
 * After Porcupine's visualizer (Athalye) and the diagrams of Herlihy and Wing (1990).
 */
export function explainHtml(explained: readonly Explained[], options: ExplainOptions): string {
  const data = explained.slice(0, MOST_KEYS).map(explainData);
  const items = data.map(
    ({ key, message }) => html`<li>${key !== '' && html`key <code>${key}</code>: `}${message}</li>`,
  );
  const body = html`${head(explained, options)}
    <main class="explain"><div id="view" class="view" hidden>${PICTURE}
      <aside class="panel" aria-label="One order, step by step"><div id="steps"></div></aside></div>
      <noscript><p>Without scripts there is only text:</p><ul>${items}</ul></noscript></main>
    <footer>Keys: <kbd>←</kbd> <kbd>→</kbd> one step, <kbd>Home</kbd> <kbd>End</kbd> first and
      last, <kbd>n</kbd> <kbd>p</kbd> next and previous operation, <kbd>t</kbd> real time, <kbd>Esc</kbd> back to the
      longest order. The address holds what is shown, so that it can be passed on.</footer>
    <script type="application/json" id="data">${scriptJson(data)}</script>`;
  const assets = { script: 'explain.js', styles: ['base.css', 'explain.css'] } as const;
  return standalonePage({ title: `Not linearizable – ${printable(options.title)}`, body, ...assets });
}

function head(explained: readonly Explained[], { title, system, report }: ExplainOptions): Markup {
  return html`<header class="explain">
    <p class="meta">${report !== undefined && html`<a href="${report}">← The report</a> · `}
      ${printable(title)}${system !== undefined && ` · ${printable(system)}`}</p>
    <div class="verdict invalid">
      <div class="top"><h1 id="heading">Not linearizable</h1>${explained.length > 1 && keyMenu(explained)}</div>
      <p id="sentence"></p><p id="more" class="meta"></p></div></header>`;
}

function keyMenu(explained: readonly Explained[]): Markup {
  const option = ({ key = 'the only object', core }: Explained, i: number): Markup =>
    html`<option value="${i}">
      ${key} – ${plural(core.length, 'operation')} impossible${core.length !== 1 && ' together'}</option>`;
  const more = html` <span class="note">(the first ${MOST_KEYS} of ${plural(explained.length, 'key')})</span>`;
  return html`<label class="keys">Key <select id="key">${explained.slice(0, MOST_KEYS).map(option)}</select>
    ${explained.length > MOST_KEYS && more}</label>`;
}
