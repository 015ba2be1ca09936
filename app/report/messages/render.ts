import type { StoredAnomaly } from '../../store/schema.js';
import { html, type Markup } from '../html/escape.js';
import { plural, printable } from '../../shared/text.js';
import { drawScene, drawStickyHead } from './diagram.js';
import { eventTable } from './event-list.js';
import type { MessagesInput } from './input.js';
import { observations } from './observations.js';
import { legend } from './legend.js';
import { msText, sceneOf, type Scene } from './scene.js';
import { storyOf } from './story.js';
import { standalonePage } from '../html/page.js';
import { link, listItems } from '../html/parts.js';

/** Name of the page beside the report of a run. */
export const MESSAGES_FILE = 'messages.html';

export interface MessagesOptions {
  /** Whose messages they are: a run in words. */
  readonly title: string;
  /** What was tested. */
  readonly system?: string;
}

/** So many anomalies get a diagram; the others only their sentence. */
const MOST_DIAGRAMS = 4;

const HOW_TO_READ = html`<details open><summary>How to read it</summary>
  <p>Time runs downwards, a lane for each node and each client that matters. Start at the boxes with a thick border:
    they are what the finding names. Follow the thick arrows from and to them, and look at which node takes itself
    for the leader meanwhile, who is cut off from whom, and which messages were lost.</p>${legend()}</details>`;

/**
 * Who sent what to whom around each anomaly, as one HTML file that needs no network: the finding, a diagram, and the
 * same events as a table. Its content security policy lets only the styles and the script written here run, by their
 * hash. Of more than four anomalies the first four are drawn. Throws FaultlineError `history-pairing` for a history
 * that is none.
 */
export function messagesHtml(input: MessagesInput, { title, system }: MessagesOptions): string {
  const drawn = input.anomalies.length === 0 ? [undefined] : input.anomalies.slice(0, MOST_DIAGRAMS);
  const sections = drawn.map((anomaly, i) => section(sceneOf(storyOf(input, anomaly)), i));
  const others = input.anomalies.slice(MOST_DIAGRAMS);
  const rest = html`<section><div class="text"><h2>${others.length} more, without a diagram</h2>
    <ul>${others.map(({ kind, message }) => html`<li><strong>${kind}</strong>: ${printable(message)}</li>`)}</ul>
  </div></section>`;
  const links = drawn.map((one, i) => link(`#d${i}`, [one?.kind, one?.key !== undefined && ` on ${one.key}`]));
  const body = html`<header class="messages">
      <p class="meta">${printable(title)}${system !== undefined && ` · ${printable(system)}`}</p>
      <h1>Who sent what to whom</h1>${links.length > 1 && html`<nav aria-label="Findings">${links}</nav>`}</header>
    <main class="messages">${sections}${others.length > 0 && rest}
      <p id="said" class="said" aria-live="polite">Point at an arrow to see all of it,
        or press <kbd>↓</kbd> <kbd>↑</kbd> in the diagram to go from message to message.</p></main>
    <footer class="messages">Times are milliseconds of the run's clock. This page needs no network.</footer>`;
  return standalonePage({
    title: `Messages – ${printable(title)}`,
    body,
    script: 'messages.js',
    styles: ['base.css', 'messages.css'],
    bodyStyles: ['message-diagram.css'],
  });
}

function section(scene: Scene, number: number): Markup {
  const { anomaly, window } = scene.story;
  const prefix = `d${number}-`;
  const facts = observations(scene.story);
  const stretch =
    `Shown: ${msText(window.fromNs, window)} to ${msText(window.toNs, window)} ms, ` +
    `from the moment that ${window.since}. ${plural(scene.arrows.length, 'message')}.`;
  const key = anomaly?.key !== undefined && html` on key <code>${anomaly.key}</code>`;
  return html`<section id="d${number}">
    <div class="text"><h2>${anomaly?.kind ?? 'Nothing was found to be wrong'}${key}</h2>
      ${anomaly && html`<p class="sentence">${linked(anomaly, scene, prefix)}</p>`}
      ${facts.length > 0 && html`<ul class="facts-of">${listItems(facts)}</ul>`}
      ${number === 0 && HOW_TO_READ}<p class="note">${printable(stretch)}</p></div>
    <div class="picture" data-prefix="${prefix}" tabindex="0" role="group"
      aria-label="Diagram of messages; arrow keys go from message to message">
      <div class="over">${drawStickyHead(scene)}</div>${drawScene(scene, prefix, number === 0)}</div>
    <div class="text"><details${number === 0 && ' open'}><summary>The same events as a table</summary>
      ${eventTable(scene, prefix)}</details></div></section>`;
}

/** An anomaly's sentence, its events linked to their operations in the diagram. */
function linked({ message }: StoredAnomaly, { boxes }: Scene, prefix: string): Markup {
  const boxOf = new Map(
    boxes.flatMap(({ id, operation: { invoke, completion } }) => [
      [invoke.index, id] as const,
      ...(completion === undefined ? [] : [[completion.index, id] as const]),
    ]),
  );
  const parts = printable(message).split(/(#\d+)/);
  return html`${parts.map((part) => {
    const box = /^#\d+$/.test(part) ? boxOf.get(Number(part.slice(1))) : undefined;
    return box === undefined ? html`${part}` : html`<a href="#${prefix}${box}">${part}</a>`;
  })}`;
}
