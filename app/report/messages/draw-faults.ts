import { html, type Markup } from '../html/escape.js';
import { faultWords } from '../notes.js';
import { printable, wrap } from '../../shared/text.js';
import { round } from './draw-lanes.js';
import { msText, SIZE, type FaultBand, type Scene } from './scene.js';

const LINE = 13;
const COLUMN = 10;
const MOST_LINES = 7;

/**
 * The faults beside the axis: a bar for each while it is in force, with what it is and which links it cuts, and lines
 * across where it begins and ends.
 */
export function drawFaults(scene: Scene): Markup {
  const columns = columnsOf(scene.bands);
  const textX = SIZE.axis + (Math.max(0, ...columns) + 1) * COLUMN + 8;
  const nodes = scene.story.lanes.filter(({ kind }) => kind === 'node').map(({ id }) => id);
  let free = -Infinity;
  return html`${scene.bands.map((band, i) => {
    const x = SIZE.axis + (columns[i] ?? 0) * COLUMN;
    const links = linksText(band.fault.note.grudge, nodes);
    const lines = linesOf(band, links, scene, SIZE.axis + SIZE.faults - 8 - textX);
    const y = Math.max(band.y1 + 10, free);
    free = y + lines.length * LINE + 8;
    const edge = (at: number): Markup => html`<path class="edge" d="M${x} ${round(at)}H${scene.width}"/>`;
    const text = (line: string, n: number): Markup =>
      html`<text class="${n === 0 && 'strong'}" x="${textX}" y="${round(y + n * LINE)}">${line}</text>`;
    return html`<g class="fault"><title>${printable(band.fault.label)}${links !== '' && `: ${printable(links)}`}</title>
      ${band.begins && edge(band.y1)}${band.ends && edge(band.y2)}
      <rect class="band" x="${x}" y="${round(band.y1)}" width="6" height="${round(band.y2 - band.y1)}"/>
      ${lines.map(text)}</g>`;
  })}`;
}

function linesOf(band: FaultBand, links: string, { story }: Scene, width: number): readonly string[] {
  const { fault } = band;
  const name = faultWords(fault.nemesis, links === '' ? fault.note : { kind: fault.note.kind });
  const room = Math.floor(width / 5.7);
  const since = band.begins ? '' : `since ${msText(fault.from, story.window)} ms`;
  const lines = [name, links, since].flatMap((text) => wrap(printable(text), room));
  return lines.length > MOST_LINES ? [...lines.slice(0, MOST_LINES - 1), '…'] : lines;
}

/** Faults that are in force together stand side by side. */
function columnsOf(bands: readonly FaultBand[]): readonly number[] {
  const until: number[] = [];
  return bands.map(({ y1, y2 }) => {
    const free = until.findIndex((y) => y <= y1);
    const column = free === -1 ? until.length : free;
    until[column] = y2;
    return column;
  });
}

/**
 * Which links a fault cuts, in few words: the groups that a partition leaves (`n1 | n2 n3`), or who does not hear whom.
 * Empty: it cuts none.
 */
export function linksText(
  grudge: Readonly<Record<string, readonly string[]>> | undefined,
  nodes: readonly string[],
): string {
  if (grudge === undefined) return '';
  const cut = (from: string, to: string): boolean => grudge[to]?.includes(from) === true;
  const deaf = nodes.filter((to) => nodes.some((from) => cut(from, to)));
  if (deaf.length === 0) return '';
  const groups: string[][] = [];
  for (const node of nodes) {
    const group = groups.find(([first]) => first !== undefined && !cut(first, node) && !cut(node, first));
    if (group === undefined) groups.push([node]);
    else group.push(node);
  }
  const groupOf = (node: string): number => groups.findIndex((group) => group.includes(node));
  const isPartition = nodes.every((a) => nodes.every((b) => a === b || cut(a, b) === (groupOf(a) !== groupOf(b))));
  if (isPartition) return groups.map((group) => group.join(' ')).join(' | ');
  return deaf.map((to) => `${to} does not hear ${nodes.filter((from) => cut(from, to)).join(' ')}`).join('; ');
}
