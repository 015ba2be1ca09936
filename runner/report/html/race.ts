import { groupBy } from '../../../src/history/group-by.js';
import type { RaceScene } from '../../../src/history/race.js';
import { plural, showTime } from '../../shared/text.js';
import { heardWords } from '../grudge-words.js';
import { votersIn, type FaultSpan } from '../../analysis/spans.js';
import { shorten } from '../../../src/history/call-text.js';
import { html, type Markup } from './escape.js';
import { axis, caption, percent, track } from './lanes.js';
import type { Circumstances } from './circumstances.js';

/** Pixels from one line of open links to the next. */
const LINE = 14;
/** The characters that fit above all lanes together, and the least that one name gets. */
const NAMES = 36;
const MIN_NAME = 5;

/** Something that happened during or after a steered election. */
export interface Flag {
  readonly time: number;
  readonly mark: Markup;
}

/** The steered elections of a run, each as the spans of its scenes. */
export function racesIn(faults: readonly FaultSpan[]): readonly (readonly FaultSpan[])[] {
  const scenes = faults.filter(({ note }) => note.scene !== undefined);
  return [...groupBy(scenes, ({ note }) => note.startIndex).values()];
}

/** The picture of a steered election: a row for each scene, beside a lane for each node. */
export function raceFigure(scenes: readonly FaultSpan[], circumstances: Circumstances, flags: readonly Flag[]): Markup {
  const { names } = circumstances.spans;
  const nodes = scenes[0] === undefined ? [] : votersIn(scenes[0], circumstances.nodes);
  const nameOf = (node: string): string => shorten(names.of(node), Math.max(MIN_NAME, NAMES / nodes.length));
  const place = (node: string): number => (nodes.indexOf(node) + 0.5) / nodes.length;
  const row = (time: number, words: Markup, shapes: Markup): Markup =>
    html`<li class="lane"><div class="label"><time>${showTime(time, 2)}</time> <div>${words}</div></div>${shapes}</li>`;
  const marks = (from: number, to: number) =>
    flags.flatMap(({ time, mark }) => (from <= time && time < to ? html` ${mark}` : []));
  const rows = scenes.flatMap(({ note: { scene }, from, ending }) => {
    if (scene === undefined) return [];
    const trips = scene.trips !== undefined && html` <small>(${plural(scene.trips, 'round trip')})</small>`;
    const spoken = html`<span class="spoken">. ${names.text(heardWords(scene, nodes))}</span>`;
    return row(
      from,
      html`${names.text(scene.text)}${trips}${marks(from, ending)}${spoken}`,
      sceneTrack(scene, nodes, place),
    );
  });
  const end = scenes.at(-1)?.ending ?? 0;
  const isHealed = scenes.at(-1)?.ended === true;
  const last = row(end, html`${isHealed ? 'the round ended' : 'the run ended'}${marks(end, Infinity)}`, track([]));
  return html`<figure class="lanes race">${axis(nodes.map((node) => caption('', place(node), nameOf(node))))}
    <ol aria-label="Scenes of the steered election">${rows}${last}</ol>
    <figcaption>On each line, messages pass from the dots to the arrowheads; all others are held back.
      Dashed: one direction at a time. Thick gray: the node is down or starting.</figcaption></figure>`;
}

function sceneTrack(scene: RaceScene, nodes: readonly string[], place: (node: string) => number): Markup {
  const { down = [], trips } = scene;
  const x = (node: string): string => percent(place(node));
  const lanes = nodes.map(
    (node) => html`<line class="${down.includes(node) ? 'down' : 'up'}" x1="${x(node)}" x2="${x(node)}" y2="100%"/>`,
  );
  const lines = linesOf(scene, nodes).map(({ senders, receivers }, i) => {
    const y = (i + 1) * LINE;
    const ends = nodes.filter((node) => senders.includes(node) || receivers.includes(node));
    const heads = receivers.map((node) => {
      const sides = new Set(senders.map((sender) => Math.sign(place(sender) - place(node))));
      const path = [...sides].flatMap((side) => (side === 0 ? [] : `M${3 * side} 0l${8 * side} -4.5v9z`)).join('');
      return html`<svg x="${x(node)}" y="${y}"><path d="${path}"/></svg>`;
    });
    return html`<g class="heard${trips !== undefined && ' trips'}">
      <line x1="${x(ends[0] ?? '')}" x2="${x(ends.at(-1) ?? '')}" y1="${y}" y2="${y}"/>
      ${senders.map((node) => html`<circle cx="${x(node)}" cy="${y}" r="4"/>`)}${heads}</g>`;
  });
  return track([lanes, lines], html`<svg width="1" height="${(lines.length + 1) * LINE}" aria-hidden="true"></svg>`);
}

/** Senders share a line if the same nodes hear them, or if they also hear each other. */
function linesOf({ open, down = [] }: RaceScene, nodes: readonly string[]) {
  const up = nodes.filter((node) => !down.includes(node));
  const audience = (from: string): string[] => up.filter((to) => open.includes(`${from}>${to}`));
  const circle = (from: string): string => up.filter((to) => to === from || audience(from).includes(to)).join();
  const speakers = up.filter((node) => audience(node).length > 0);
  const groups = groupBy(speakers, (node) =>
    speakers.some((other) => other !== node && circle(other) === circle(node))
      ? `among ${circle(node)}`
      : audience(node).join(),
  );
  return [...groups.values()].map((senders) => ({ senders, receivers: [...new Set(senders.flatMap(audience))] }));
}
