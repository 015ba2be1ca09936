import type { Operation } from '../../../src/history/op.js';
import { briefOf, examplesFirst, keyToName, titleOf, type Anomaly } from '../../shared/findings.js';
import { culpritOf } from '../html/finding.js';
import type { Circumstances } from '../html/circumstances.js';
import { proofFigure } from '../html/proof.js';
import { otherKinds } from '../html/story.js';
import { namedBy } from '../messages/cast.js';
import { html, type Markup, type Part, scriptJson } from '../html/escape.js';
import { plural, printable } from '../../shared/text.js';
import { drawnKeys, MOST_KEYS, type Explained, type ExplainedOperation } from './explained.js';
import { explainData, type ExplainData } from './page-data.js';
import { shorten } from '../../../src/history/call-text.js';
import { standalonePage } from '../html/page.js';
import type { NodeNames } from '../../store/node-names.js';

/** Name of the page beside the report of a run. */
export const EXPLAIN_FILE = 'explain.html';

export interface ExplainOptions {
  /** The source of the history: a file name or a description of the run. */
  readonly title: string;
  /** The system under test. */
  readonly system?: string;
  /** The file name of the report in the same folder. */
  readonly report?: string;
  /** The file name of the message diagram in the same folder. */
  readonly messages?: string | undefined;
  /** The operations that the findings name, in order of invocation. Without them, edges are only listed. */
  readonly operations?: readonly Operation[];
  /** The finding of the verdict's headline. The page begins with it, even if it has no diagram. */
  readonly lead?: Anomaly | undefined;
  /** Phrases for the line below the headline: "keeps read committed". */
  readonly remarks?: readonly string[];
  /** The faults of the run. */
  readonly circumstances?: Circumstances;
  /** What the nodes are called. Defaults to their names in the history. */
  readonly names?: NodeNames;
}

const TOOLBAR = html`<div class="toolbar"><h2 id="claim"></h2>
  <button type="button" id="others"></button>
  <button type="button" id="by-time" aria-pressed="false">Real time</button></div>`;

const WALK_BAR = html`<div id="walk-bar" role="group" aria-label="Step by step" hidden>
  <button type="button" id="back">← Back</button><button type="button" id="forward">Forward →</button>
  <p role="status"><b id="position"></b> <span id="step-text"></span></p></div>`;

const DETAILS = html`<section class="details" aria-label="Details">
  <div class="symbols" role="group" aria-label="Legend">
    <span data-for=".ok:not(.blocked)"><i></i>ok: took effect at one point of its bar</span>
    <span data-for=".op:not(.core)"><i class="core"></i>part of the proof</span>
    <span data-for=".blocked"><i class="blocked">×</i>no order explains its result</span>
    <span data-for=".unknown"><i class="unknown"></i>unknown: may take effect at any later time, or never</span>
    <span data-for=".failed"><i class="failed"></i>failed: had no effect</span>
    <span data-for=".state-name"><i class="point">1</i>where it takes effect in the order shown</span>
    <span data-for=".fold"><i class="folded"></i>folded time</span></div>
  <h3>In detail</h3><p id="sentence"></p><p id="scope" class="note"></p>
  <p class="note">Select an operation to see what ended before it (◂) and what began after it (▸).</p>
  <p><button type="button" id="walk">Step through an order</button></p></section>`;

/**
 * Renders an interactive HTML page that shows why keys are not linearizable, for at most the first 50 keys. The page
 * needs no network, and its content security policy allows only its own styles and script. Modeled on Porcupine's
 * visualizer (Athalye) and the diagrams of Herlihy and Wing (1990).
 */
export function explainHtml(explained: readonly Explained[], options: ExplainOptions): string {
  const shown = drawnKeys(explained);
  const data = shown.map((one) => explainData(withNames(one, options.names)));
  const items = data.map(
    ({ key, message }) => html`<li>${key !== '' && html`key <code>${key}</code>: `}${message}</li>`,
  );
  const pictures = shown.map(
    ({ finding }, i) =>
      finding?.edges?.[0] && html`<div data-key="${i}"${i > 0 && ' hidden'}>${picture(finding, options)}</div>`,
  );
  const menu = explained.length > 1 && keyMenu(data, explained.length);
  const { lead } = options;
  const drawn = shown[0]?.finding;
  const isLeadDrawn = lead === undefined || drawn === undefined || briefOf(drawn) === briefOf(lead);
  const top = isLeadDrawn ? head(data[0]?.headline, menu, options) : headAfter(lead, data[0]?.headline, menu, options);
  const body = html`${top}
    <main class="explain">${pictures}<div id="view" class="view" hidden>${TOOLBAR}
      <section class="picture" aria-label="Operations in time">
        <div id="stage"><div id="gutter" aria-hidden="true"></div>
          <div id="scroller"><div id="diagram"></div></div></div>${nextStep(options)}</section>
      <section id="steps" class="panel" aria-label="One order, step by step"></section>${DETAILS}</div>
      <div id="facts" aria-live="polite"></div><div id="announcement" class="spoken" role="status"></div>
      <noscript><p>The pictures need JavaScript. The findings are:</p><ul>${items}</ul></noscript></main>
    <footer>Keyboard: <kbd>←</kbd> <kbd>→</kbd> one step, <kbd>Home</kbd> <kbd>End</kbd> first and
      last, <kbd>n</kbd> <kbd>p</kbd> next and previous operation, <kbd>o</kbd> other operations, <kbd>t</kbd> real
      time, <kbd>Esc</kbd> clear the selection. Copy the address to share this view.</footer>
    <script type="application/json" id="data">${scriptJson(data)}</script>`;
  return page(body, options, { script: 'explain.js' });
}

/**
 * The same page for findings that name their operations, such as cycles of transactions: the report's picture, with a
 * script that reveals one edge at a time. `findings` come from `walkedOf`.
 */
export function walkHtml(findings: readonly Anomaly[], options: ExplainOptions): string {
  const items = findings.map(
    (finding, i) => html`<option value="${i}">${i + 1}. ${shorten(titleOf(finding), 48)}</option>`,
  );
  const menu = html`<label class="keys">${plural(findings.length, 'example')}
    <select id="finding">${items}</select></label>`;
  const parts = findings.map(
    (finding) => html`<section class="finding" data-headline="${briefOf(finding)}">${picture(finding, options)}
      ${finding.cast?.[0] === undefined && messageParagraph(finding)}</section>`,
  );
  const { report } = options;
  const body = html`${head(findings[0] && briefOf(findings[0]), findings.length > 1 && menu, options)}
    <main class="explain">${WALK_BAR}${parts}
      ${report !== undefined && html`<p><a href="${report}#timeline">Open the timeline and logs</a></p>`}</main>
    <footer>Keyboard: <kbd>←</kbd> <kbd>→</kbd> one step, <kbd>Home</kbd> the whole proof, <kbd>End</kbd> the
      contradiction, <kbd>n</kbd> <kbd>p</kbd> next and previous example.
      Copy the address to share this view.</footer>`;
  return page(body, options, { script: 'walk.js' });
}

/** The same page for findings that have no orders to step through, such as those of a plug-in's checker. */
export function findingsHtml(findings: readonly Anomaly[], options: ExplainOptions): string {
  const shown = examplesFirst(findings).slice(0, MOST_KEYS);
  const others = otherKinds(findings, (example) => `finding-${shown.indexOf(example)}`);
  const parts = shown.map(
    (finding, i) => html`${i > 0 && html`<h2 id="finding-${i}">${briefOf(finding)}</h2>`}${picture(finding, options)}
      ${i === 0 && others}${messageParagraph(finding)}`,
  );
  const more =
    findings.length > MOST_KEYS && html`<p>These are the simplest of ${plural(findings.length, 'finding')}.</p>`;
  return page(
    html`${head(findings[0] && briefOf(findings[0]), false, options)}<main class="explain">${parts}${more}</main>`,
    options,
  );
}

function page(
  body: Markup,
  { title }: ExplainOptions,
  script: { readonly script?: 'explain.js' | 'walk.js' } = {},
): string {
  const styles = ['base.css', 'explain.css'] as const;
  return standalonePage({ title: `Why it is invalid – ${printable(title)}`, body, styles, ...script });
}

function messageParagraph(anomaly: Anomaly): Markup {
  const key = keyToName(anomaly);
  return html`<p>${key !== undefined && html`Key <code>${key}</code>: `}${anomaly.message}</p>`;
}

function picture(anomaly: Anomaly, { operations: all = [], circumstances, names }: ExplainOptions): Part {
  const operations = namedBy(anomaly, all);
  const finding = { anomaly, operations, culprit: culpritOf(anomaly, operations), lost: undefined };
  return proofFigure(finding, circumstances, names);
}

function head(headline: Part, menu: Part, options: ExplainOptions): Markup {
  const { remarks = [] } = options;
  return html`<header class="explain">
    ${sourceLine(options)}
    <div class="headline"><b>✗ INVALID</b>${menu}<h1 id="heading">${headline}</h1>
      ${remarks.length > 0 && html`<p>${remarks.join(' · ')}</p>`}</div></header>`;
}

/** The head of a page whose diagrams show other findings than the one that leads. */
function headAfter(lead: Anomaly, headline: Part, menu: Part, options: ExplainOptions): Markup {
  return html`<header class="explain">
    ${sourceLine(options)}
    <div class="headline"><b>✗ INVALID</b><h1>${briefOf(lead)}</h1>${messageParagraph(lead)}</div>
    <div class="headline"><b>Another finding</b>${menu}<h2 id="heading">${headline}</h2></div></header>`;
}

function sourceLine({ title, system, report }: ExplainOptions): Markup {
  const source = printable(system === undefined ? title : `${title} · ${system}`);
  const back = report !== undefined && html`<a href="${report}">← Report</a> · `;
  return html`<p class="meta" title="${source}">${back}${source}</p>`;
}

function keyMenu(data: readonly ExplainData[], total: number): Markup {
  const options = data.map(
    ({ key, core }, i) =>
      html`<option value="${i}">${shorten(key || 'no key', 24)}: ${plural(core.length, 'operation')}</option>`,
  );
  return html`<label class="keys">${total > data.length && `${data.length} of `}${plural(total, 'key')}
    <select id="key">${options}</select></label>`;
}

/** One next step: the messages if there are any, or else the node's log, which the script names. */
function nextStep({ report, messages }: ExplainOptions): Markup {
  const lookUp = html`<span id="look-up"${messages !== undefined && ' hidden'}></span>`;
  const step =
    messages !== undefined
      ? html`<a href="${messages}">See the messages that led to a wrong answer</a>`
      : report !== undefined && html`<a href="${report}#timeline">Open the timeline and logs</a>`;
  return html`<p id="next"><b>Next</b>${lookUp}${step}</p>`;
}

/** Returns an explanation that calls the nodes by the user's names. */
function withNames(explained: Explained, names: NodeNames | undefined): Explained {
  if (names === undefined) return explained;
  const { message, operations, loss } = explained;
  const named = (operation: ExplainedOperation): ExplainedOperation => {
    const { node, given: home } = operation;
    return { ...operation, ...(node && { node: names.of(node) }), ...(home && { given: names.of(home) }) };
  };
  return {
    ...explained,
    message: names.text(message),
    operations: operations.map(named),
    ...(loss?.node && { loss: { ...loss, node: names.of(loss.node) } }),
  };
}
