import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { StoredAnomaly } from '../../store/schema.js';
import { html, type Markup } from '../html/escape.js';
import { VERDICT_LOOKS, type Answer } from '../../shared/answer.js';
import { briefOf, operationAt } from '../../shared/findings.js';
import { clip, plural, printable, showCount } from '../../shared/text.js';
import { drawScene, PATTERNS } from './diagram.js';
import { drawHead } from './draw-head.js';
import { fold } from './fold.js';
import { eventTable } from './event-list.js';
import type { MessagesInput } from './input.js';
import { observations, type Observation } from './observations.js';
import { legend } from './legend.js';
import { msText, sceneOf, type Scene } from './scene.js';
import { storyOf, type Story } from './story.js';
import { standalonePage } from '../html/page.js';
import { link, listItems } from '../html/parts.js';

/** Name of the page beside the report of a run. */
export const MESSAGES_FILE = 'messages.html';

export interface MessagesOptions {
  readonly answer: Answer;
  /** The address of the run's report. */
  readonly report: string;
  /** Whether the run is the result of `faultline shrink`. */
  readonly shrunk?: boolean;
}

/** This many findings get a diagram; the report lists the rest. */
const MAX_DIAGRAMS = 4;
/** A folded diagram is laid out for each of these widths in pixels; messages.css shows the one that fits. */
const WIDTHS = { narrow: 364, medium: 700, wide: 1240 };
/** The height that a phone's first screen has left for the operation at fault, in pixels. */
const ROOM = { usual: 380, belowCause: 280 };

const HOW_TO_READ = html`<h2>How to read the diagram</h2>
  <p>Time runs down and is not to scale. Start at the red box and follow its thick arrows. A node's heading shows its
    state at the top of the view and, after an arrow, at the bottom. Unfold the diagram for retries, other clients,
    and the remaining faults and elections.</p>${legend()}`;

/** Who sent what to whom around each finding, as one HTML file that needs no network. It opens on the first finding. */
export function messagesHtml(input: MessagesInput, options: MessagesOptions, history: AnalyzedHistory): string {
  const drawn = input.anomalies.slice(0, MAX_DIAGRAMS);
  const sections = (drawn.length === 0 ? [undefined] : drawn).map((anomaly, i) =>
    section(storyOf(input, anomaly, history), i, options),
  );
  const others = input.anomalies.length - drawn.length;
  const report = link(options.report, 'report');
  const findings = html`<h2 id="findings">Findings</h2>
    <ol>${listItems(drawn.map((anomaly, i) => link(`#d${i}`, printable(briefOf(anomaly)))))}</ol>
    ${others > 0 && html`<p>${showCount(others)} more, without a diagram: see the ${report}.</p>`}`;
  return standalonePage({
    title: `Messages: ${topicOf(drawn[0])}`,
    body: html`<main class="messages">${PATTERNS}${sections}${drawn.length > 1 && findings}${HOW_TO_READ}</main>`,
    script: 'messages.js',
    styles: ['base.css', 'messages.css', 'message-diagram.css'],
  });
}

/** A finding in a few words: `stale read on k1`. */
function topicOf(anomaly: StoredAnomaly | undefined): string {
  if (anomaly === undefined) return 'no findings';
  return clip(
    printable(`${anomaly.kind.replaceAll('-', ' ')}${anomaly.key === undefined ? '' : ` on ${anomaly.key}`}`),
    40,
  );
}

function section(story: Story, number: number, options: MessagesOptions): Markup {
  const { anomaly, window, leftOut } = story;
  const prefix = `d${number}-`;
  const facts = observations(story);
  const headline = story.culprit === undefined ? undefined : facts[0];
  const rest = facts.filter((fact) => fact !== headline).map(({ text }) => `${printable(text)}.`);
  const scene = sceneOf(story, WIDTHS.wide);
  const folded = fold(story, WIDTHS.narrow, options.answer.cause === undefined ? ROOM.usual : ROOM.belowCause);
  const extent =
    `The diagram runs from ${msText(window.fromNs, window)} ms, when ${window.since}, ` +
    `to ${msText(window.toNs, window)} ms.` +
    (leftOut.length === 0 ? '' : ` Even unfolded, it leaves out ${leftOut.join('; ')}.`);
  return html`<section id="d${number}" data-title="Messages: ${topicOf(anomaly)}">
    <div class="screen">${introduction(story, headline, number, options)}${figure(folded, scene, prefix)}</div>
    <h2 id="${prefix}details">Details</h2>${anomaly && html`<p class="sentence">${linked(anomaly, scene, prefix)}</p>`}
    ${rest.length > 0 && html`<ul>${listItems(rest)}</ul>`}<p class="note">${printable(extent)}</p>
    <details><summary>The unfolded diagram as a table</summary>${eventTable(scene, prefix)}</details></section>`;
}

/** What happened and what to do next. */
function introduction(
  { anomaly }: Story,
  headline: Observation | undefined,
  number: number,
  { answer, report, shrunk }: MessagesOptions,
): Markup {
  const { mark, word } = VERDICT_LOOKS[answer.verdict];
  const sentence = printable(number === 0 || anomaly === undefined ? answer.sentence : briefOf(anomaly));
  const command =
    shrunk === true
      ? html`After a fix, test it with <code>faultline replay</code>.`
      : html`For a smaller example, use <code>faultline shrink</code> on this run.`;
  const advice =
    answer.advice === undefined
      ? html`${printable(headline?.advice ?? 'Unfold the diagram to see what led up to this.')} ${command}`
      : printable(answer.advice);
  return html`<div class="top-line"><span><b>${mark} ${word}</b> ${topicOf(anomaly)}</span>
      ${link(`#d${number}-details`, 'Details')}${link(report, 'Report')}</div>
    <h1>${headline === undefined ? sentence : printable(headline.text)}</h1>
    ${headline && html`<p class="outline">${sentence}</p>`}
    ${answer.cause !== undefined && html`<p><b>Cause:</b> ${printable(answer.cause)}</p>`}
    <p><b>Next:</b> ${advice}</p>`;
}

/** The folded diagram in each width, and the unfolded one, in a frame that scrolls. */
function figure(folded: Story, unfolded: Scene, prefix: string): Markup {
  const { story } = unfolded;
  const view = (name: string, scene: Scene, ids: string, width: number): Markup =>
    html`<div class="view ${name}${scene.width <= width * 1.1 && ' fits'}">
      ${drawHead(scene)}${drawScene(scene, ids)}</div>`;
  const views = Object.entries(WIDTHS).map(([name, width]) =>
    view(name, sceneOf(folded, width), `${prefix}${name}-`, width),
  );
  const count = ({ messages, sent }: Story): string =>
    sent.length === 0 ? 'No messages in this time.' : `${messages.length} of ${plural(sent.length, 'message')}`;
  return html`<div class="tools"><label><input type="checkbox" autocomplete="off"> Unfold</label>
      <span class="if-folded">${count(folded)}</span><span class="if-unfolded">${count(story)}</span>
      <span class="hint">Time runs down. Thick arrows may have carried the operations. <kbd>↑</kbd> <kbd>↓</kbd> step
        through them.</span></div>
    <div class="picture" tabindex="0" role="group" aria-label="Message diagram; the up and down keys step through it">
      ${views}${view('full', unfolded, prefix, 0)}</div><p class="said" tabindex="0"></p>`;
}

/** An anomaly's sentence, its events linked to their operations in the diagram. */
function linked({ message }: StoredAnomaly, { boxes }: Scene, prefix: string): Markup {
  const parts = printable(message).split(/(#\d+)/);
  return html`${parts.map((part) => {
    const box = /^#\d+$/.test(part) && boxes.find(({ operation }) => operationAt([operation], Number(part.slice(1))));
    return box ? link(`#${prefix}${box.id}`, part) : part;
  })}`;
}
