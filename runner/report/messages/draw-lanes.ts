import { html, type Markup } from '../html/escape.js';
import { stateUnder } from '../../analysis/spans.js';
import { printable } from '../../shared/text.js';
import { FAULT_STEP } from './columns.js';
import { OLD_LEADER, type Life } from './lives.js';
import { msText, type Scene } from './scene.js';

/** Pixels between two times on the axis. */
const TICK = 15;

/** Draws a bar beside the axis while a fault is in force, and lines across where it begins and ends. */
export function drawFaults({ bands, axis, width }: Scene): Markup {
  return html`${bands.map(({ fault, column, y1, y2, begins, ends }) => {
    const x = axis + column * FAULT_STEP;
    const edge = (y: number): Markup => html`<path class="edge" d="M${x} ${round(y)}H${width}"/>`;
    return html`<g><title>${printable(fault.label)}</title>${begins && edge(y1)}${ends && edge(y2)}
      <rect class="band" x="${x}" y="${round(y1)}" width="4" height="${round(y2 - y1)}"/></g>`;
  })}`;
}

/**
 * Draws the time axis on the left and marks where time is folded. Important times take priority if not all labels fit.
 */
export function drawAxis({ story, time, width, axis }: Scene): Markup {
  const { fromNs, toNs } = story.window;
  const main = new Set(
    [
      ...story.operations
        .filter(({ atFault }) => atFault)
        .flatMap(({ operation: { invoke, completion } }) => [invoke.time, completion?.time ?? invoke.time]),
      ...story.faults.flatMap(({ from, to, ended }) => (ended ? [from, to] : [from])),
      ...story.changes.map((life) => life.fromNs),
    ].filter((ns) => ns >= fromNs && ns <= toNs),
  );
  const ys: number[] = time.breaks.map(({ y }) => y);
  const ticks = [...[...main].sort((a, b) => a - b), ...time.timesNs].flatMap((ns) => {
    const y = time.y(ns);
    if (ys.some((other) => Math.abs(other - y) < TICK)) return [];
    ys.push(y);
    return html`<path class="grid" d="M${axis - 8} ${round(y)}H${width}"/>
      <text class="tick${main.has(ns) && ' main'}" x="${axis - 12}" y="${round(y + 4)}">
        ${msText(ns, story.window)}</text>`;
  });
  const breaks = time.breaks.map(({ y }) => html`<path class="break" d="${zigzag(y, axis, width)}"/>`);
  return html`<g class="axis">${axis > 0 && ticks}${breaks}</g>`;
}

/** Draws the lanes: a plain line for each client, and each node's states on a background that shows its faults. */
export function drawLanes({ lanes, story: { nodes }, segments, bands, top, bottom }: Scene): Markup {
  const xOf = new Map(lanes.filter(({ kind }) => kind === 'node').map(({ id, x }) => [id, x]));
  const rails = lanes
    .filter(({ kind }) => kind === 'client')
    .map(({ x }) => html`<path class="client" d="M${x} ${top}V${round(bottom)}"/>`);
  const tints = bands.flatMap(({ fault, y1, y2 }) =>
    nodes.flatMap((node) => {
      const state = stateUnder(fault, node, nodes);
      if (state === undefined || state === 'killed' || state === 'paused') return [];
      return html`<rect class="${state.replace(' ', '-')}" x="${(xOf.get(node) ?? 0) - 15}" y="${round(y1)}"
        width="30" height="${round(y2 - y1)}"><title>${node}: ${state} (${fault.label})</title></rect>`;
    }),
  );
  const lives = segments.map(({ life, y1, y2 }) => drawLife(life, xOf.get(life.node) ?? 0, y1, y2));
  return html`<g class="lanes">${tints}${rails}${lives}</g>`;
}

function drawLife(life: Life, x: number, y1: number, y2: number): Markup {
  const title = html`<title>${life.node}: ${life.process}${life.role === '' ? '' : `, ${life.role}`}</title>`;
  const from = round(y1);
  const to = round(y2);
  const height = round(y2 - y1);
  if (life.process === 'stopped')
    return html`<g>${title}<path class="life stopped" d="M${x} ${from}V${to}"/>
      <path class="stop" d="M${x - 9} ${from}h18"/></g>`;
  if (life.process === 'paused')
    return html`<g>${title}<path class="life" d="M${x} ${from}V${to}"/>
      <rect class="paper" x="${x - 6}" y="${from}" width="12" height="${height}"/>
      <rect class="life paused" x="${x - 6}" y="${from}" width="12" height="${height}"/></g>`;
  if (life.role === 'candidate')
    return html`<g>${title}<rect class="life candidate" x="${x - 4}" y="${from}" width="8" height="${height}"/></g>`;
  const kind = life.role === 'leader' ? ' leader' : life.role === OLD_LEADER && ' leader old';
  return html`<path class="life${kind}" d="M${x} ${from}V${to}">${title}</path>`;
}

function zigzag(y: number, from: number, to: number): string {
  let path = `M${from} ${round(y)}`;
  for (let x = from, up = true; x < to; x += 12, up = !up) path += `l12 ${up ? -5 : 5}`;
  return path;
}

/** Rounds to a tenth of a pixel. */
export function round(pixels: number): number {
  return Math.round(pixels * 10) / 10;
}
