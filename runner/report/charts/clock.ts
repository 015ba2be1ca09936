import type { ContinuousScale } from 'd3-node';
import { groupBy } from '../../../src/history/group-by.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { Reading } from '../../analysis/notes.js';
import type { FaultSpan } from '../../analysis/spans.js';
import {
  draw,
  drawPath,
  lineEntry,
  drawGrid,
  drawLegend,
  fittingInLegend,
  frame,
  seriesClass,
  SIZE,
  type Frame,
} from './frame.js';

const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
/** The scale is linear up to here, so that measurement noise looks small. */
const LINEAR_MS = 20;
const TICKS_MS = [
  20,
  100,
  SECOND_MS,
  10 * SECOND_MS,
  MINUTE_MS,
  10 * MINUTE_MS,
  2 * HOUR_MS,
  24 * HOUR_MS,
  30 * 24 * HOUR_MS,
];
/** The minimum distance between axis labels. The same space is reserved for tags above and below the lines. */
const LABEL_PX = 16;
/** The maximum number of nodes in the legend. */
const MAX_IN_LEGEND = 12;
/** The width of a character, used to decide whether a fault's name fits its band. */
const CHAR_PX = 5.5;
/** The smallest offset that gets a tag, and the distance between tags. */
const TAGGED_MS = 40;
const TAG_PX = 13;

/**
 * Returns an SVG chart of how far each node's wall clock was ahead of the controller's, or undefined if the history has
 * no clock readings. The scale is linear up to 20 ms and logarithmic beyond. A line has a gap where its node did not
 * answer.
 */
export function clockChart({ clocks, spans }: AnalyzedHistory): string | undefined {
  const readings = new Map([...clocks].map(([node, ofNode]) => [spans.names.of(node), ofNode]));
  if (readings.size === 0) return undefined;
  const faults = spans.faults.filter(({ harm }) => harm.part === 'clocks');
  const chart = frame(
    {
      title: 'Clock offsets',
      description:
        'How far the wall clock of each node is ahead of the controller over time, ' +
        'on a logarithmic scale on both sides of zero.',
      shaded: 'active clock faults',
    },
    { ...spans, faults },
  );
  const y = scaleFor(chart, [...readings.values()].flat());
  drawScale(chart, y);
  nameFaults(chart, faults);
  [...readings.values()].forEach((nodeReadings, i) =>
    drawPath(chart.svg, `series ${seriesClass(i)}`, lineOf(chart, y, nodeReadings)),
  );
  drawTags(chart, y, readings, faults);
  const nodes = [...readings.keys()];
  legend(chart, nodes, spans.names.hasLabels ? fittingInLegend(nodes) : MAX_IN_LEGEND);
  return chart.node.svgString();
}

function scaleFor({ node }: Frame, readings: readonly Reading[]): ContinuousScale {
  const bound = (sign: 1 | -1): number =>
    readings.reduce((most, { offsetMs = 0 }) => Math.max(most, sign * offsetMs), LINEAR_MS);
  return node.d3
    .scaleSymlog()
    .constant(LINEAR_MS)
    .domain([-bound(-1), bound(1)])
    .range([SIZE.height - SIZE.bottom - LABEL_PX, SIZE.top + LABEL_PX]);
}

function drawScale({ svg }: Frame, y: ContinuousScale): void {
  const top = SIZE.top;
  const bottom = SIZE.height - SIZE.bottom;
  const ahead = TICKS_MS.reduce<readonly number[]>(
    (ticks, ms) => (Math.abs(y(ms) - y(ticks.at(-1) ?? 0)) >= LABEL_PX ? [...ticks, ms] : ticks),
    [],
  );
  const both = [0, ...ahead, ...ahead.map((ms) => -ms)].filter((ms) => y(ms) >= top && y(ms) <= bottom);
  drawGrid(
    svg,
    both.map((ms) => ({ y: y(ms), label: ms === 0 ? '0' : offsetText(ms) })),
  );
  drawPath(svg, 'zero', `M${SIZE.left} ${y(0).toFixed(1)}H${SIZE.width - SIZE.right}`);
}

/** The kind of each fault above its band, as far as there is room. */
function nameFaults({ svg, x }: Frame, faults: readonly FaultSpan[]): void {
  let free = 0;
  for (const { from, to, note } of faults) {
    const left = x(from);
    const room = note.kind.length * CHAR_PX;
    if (left < free || x(to) - left < room * 0.6 || left + room > SIZE.width) continue;
    free = left + room + CHAR_PX / 2;
    draw(svg, 'text', { class: 'kind', x: left.toFixed(1), y: SIZE.top - 5 }, note.kind);
  }
}

/**
 * Draws a step line, in which each reading holds until the next. Within one pixel, only the first, last and extreme
 * readings are drawn.
 */
function lineOf({ x, end }: Frame, y: ContinuousScale, readings: readonly Reading[]): string {
  let path = '';
  let on = false;
  for (const column of columnsOf(readings, x)) {
    for (const { px, offsetMs } of column) {
      if (offsetMs === undefined) {
        if (on) path += `H${px}`;
      } else {
        path += on ? `H${px}V${y(offsetMs).toFixed(1)}` : `M${px} ${y(offsetMs).toFixed(1)}`;
      }
      on = offsetMs !== undefined;
    }
  }
  return on ? `${path}H${Math.round(x(end))}` : path;
}

type Point = Reading & { readonly px: number };

function columnsOf(readings: readonly Reading[], x: ContinuousScale): readonly (readonly Point[])[] {
  const points = readings.map(({ time, offsetMs }) => ({ time, offsetMs, px: Math.round(x(time)) }));
  return [...groupBy(points, ({ px }) => px).values()].map(thinned);
}

function thinned(column: readonly Point[]): readonly Point[] {
  if (column.length <= 4) return column;
  const shown = column
    .filter((point) => point.offsetMs !== undefined)
    .sort((a, b) => (a.offsetMs ?? 0) - (b.offsetMs ?? 0));
  return [column[0], shown[0], shown.at(-1), column.at(-1)].flatMap((point) => point ?? []);
}

/**
 * Tags each skewed clock with its node and offset, at the point where it was furthest off. Skips faults with narrow
 * bands.
 */
function drawTags(
  { svg, x }: Frame,
  y: ContinuousScale,
  readings: ReadonlyMap<string, readonly Reading[]>,
  faults: readonly FaultSpan[],
): void {
  for (const { from, to } of faults) {
    if (x(to) - x(from) < 5 * CHAR_PX) continue;
    const furthest = [...readings].flatMap(([name, nodeReadings], number) => {
      const { time, offsetMs = 0 } = furthestOf(nodeReadings.filter((one) => one.time >= from && one.time <= to));
      if (Math.abs(offsetMs) < TAGGED_MS) return [];
      const py = y(offsetMs) + (offsetMs > 0 ? -5 : 13);
      return [{ number, text: `${name} ${offsetText(offsetMs)}`, px: x(time), py }];
    });
    let free = -Infinity;
    for (const { number, text, px, py } of furthest.sort((a, b) => a.py - b.py)) {
      const line = Math.max(py, free, SIZE.top + 10);
      free = line + TAG_PX;
      const width = text.length * CHAR_PX + 4;
      const left = px + width > SIZE.width - SIZE.right || (px + width > x(to) && px - width > x(from) - width / 3);
      const place = { x: (left ? px - 4 : px + 4).toFixed(1), y: line.toFixed(1) };
      draw(svg, 'text', { class: `tag ${seriesClass(number)}`, ...place, 'text-anchor': left ? 'end' : 'start' }, text);
    }
  }
}

/** The first reading within 5% of the largest absolute offset. */
function furthestOf(readings: readonly Reading[]): Reading {
  const most = readings.reduce((size, { offsetMs = 0 }) => Math.max(size, Math.abs(offsetMs)), 0);
  return readings.find(({ offsetMs = 0 }) => Math.abs(offsetMs) >= most * 0.95) ?? { time: 0, offsetMs: 0 };
}

function legend({ svg }: Frame, nodes: readonly string[], most: number): void {
  const keyed = nodes.slice(0, most).map((label, i) => lineEntry(svg, label, `series ${seriesClass(i)}`));
  drawLegend(
    svg,
    nodes.length <= most ? keyed : [...keyed, { label: `and ${nodes.length - most} more`, sample: () => undefined }],
  );
}

/** `+2.5 s`, `−80 ms`, `+1.4 min`; zero without a sign. */
function offsetText(ms: number): string {
  const size = Math.abs(ms);
  const { unitMs, word } = unitFor(size);
  const figure = size / unitMs;
  const rounded = unitMs === 1 || figure >= 10 ? Math.round(figure) : Math.round(figure * 10) / 10;
  if (ms === 0) return `0 ${word}`;
  return `${ms > 0 ? '+' : '−'}${rounded} ${word}`;
}

function unitFor(ms: number): { readonly unitMs: number; readonly word: string } {
  if (ms < SECOND_MS) return { unitMs: 1, word: 'ms' };
  if (ms < MINUTE_MS) return { unitMs: SECOND_MS, word: 's' };
  if (ms < 2 * HOUR_MS) return { unitMs: MINUTE_MS, word: 'min' };
  if (ms < 24 * HOUR_MS) return { unitMs: HOUR_MS, word: 'h' };
  return { unitMs: 24 * HOUR_MS, word: 'd' };
}
