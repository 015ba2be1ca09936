import { clip } from '../../../shared/text.js';
import type { DrawnOperation } from '../../explain/page-data.js';
import { byId, classes, listen, shape } from '../dom.js';
import { OUTCOME_WORDS, ranksOf, type View } from './view.js';

/** Sizes in pixels: heights, the margins above a bar and beside the diagram, a badge's radius, a character's width. */
export const SIZE = { axis: 30, lane: 48, bar: 24, states: 34, top: 6, edge: 14, badge: 8, char: 6.7 } as const;

/** Where things go, in pixels. */
interface Layout {
  readonly view: View;
  readonly width: number;
  readonly height: number;
  readonly lanesBottom: number;
  /** The position of an event by its rank; a fraction lies between two events. */
  readonly xAt: (rank: number) => number;
  readonly barEnd: (op: DrawnOperation) => number;
}

interface Bar {
  readonly op: DrawnOperation;
  readonly group: SVGElement;
  readonly label: SVGElement | undefined;
  /** Shows whether the operation precedes or follows the active one. */
  readonly relation: SVGElement;
}

/** A drawn diagram, with two layers for what the reader chooses. */
export interface Diagram extends Layout {
  readonly bars: readonly Bar[];
  readonly underlay: SVGElement;
  readonly overlay: SVGElement;
}

interface Tick {
  readonly x: number;
  readonly text: string;
  readonly atFault: boolean;
}

/** Draws what changes only with the key, the axis or the available width: lanes, axis and bars. */
export function drawDiagram(view: View): Diagram {
  const layout = layOut(view, byId('scroller').clientWidth || 900);
  const { width, height, xAt } = layout;
  const { lanes, cut, operations } = view.data;
  const role = { role: 'group', 'aria-label': `Operations of ${lanes.length} processes in time` };
  byId('diagram').replaceChildren();
  const svg = shape(byId('diagram'), 'svg', { width, height, viewBox: `0 0 ${width} ${height}`, ...role });
  const defs = shape(svg, 'defs', {});
  for (const id of ['fade-unknown', 'fade-core']) {
    const gradient = shape(defs, 'linearGradient', { id });
    shape(gradient, 'stop', { offset: 0, class: id, 'stop-opacity': 0.4 });
    shape(gradient, 'stop', { offset: 1, class: id, 'stop-opacity': 0.03 });
  }
  drawLanes(svg, lanes.length, width);
  if (cut >= 0) shape(svg, 'line', { class: 'cut', x1: xAt(cut), x2: xAt(cut), y1: SIZE.axis - 8, y2: height });
  drawAxis(svg, layout);
  const underlay = shape(svg, 'g', { class: 'overlay' });
  const bars = operations.map((op) => drawBar(svg, layout, op));
  drawGutter(byId('gutter'), layout);
  return { ...layout, bars, underlay, overlay: shape(svg, 'g', { class: 'overlay' }) };
}

/** The upper edge of the bars in a lane. */
export function barTop(lane: number): number {
  return SIZE.axis + lane * SIZE.lane + SIZE.top;
}

function layOut(view: View, room: number): Layout {
  const { width, xs } = view.realTime ? placeByTime(view, room) : placeByOrder(view, room);
  const xAt = (rank: number): number => {
    const from = xs[Math.floor(rank)] ?? 0;
    return from + ((xs[Math.ceil(rank)] ?? from) - from) * (rank % 1);
  };
  const barEnd = ({ begin, end }: DrawnOperation): number => (end < 0 ? width : Math.max(xAt(end), xAt(begin) + 5));
  const lanesBottom = SIZE.axis + view.data.lanes.length * SIZE.lane;
  const height = lanesBottom + (view.data.orders.length > 0 ? SIZE.states + 8 : 6);
  return { view, width, height, lanesBottom, xAt, barEnd };
}

function placeByTime(view: View, width: number): { width: number; xs: readonly number[] } {
  const { operations, events } = view.data;
  const tail = operations.some(({ end }) => end < 0) ? 60 : 10;
  const scale = (width - 2 * SIZE.edge - tail) / Math.max(1, view.timeNs(-1) - view.timeNs(0));
  return { width, xs: [...events.map(([, time]) => SIZE.edge + (time - view.timeNs(0)) * scale), width - SIZE.edge] };
}

function placeByOrder({ data: { places } }: View, room: number): { width: number; xs: readonly number[] } {
  const last = places.at(-1) ?? 1;
  const scale = Math.max(1, (room - 2 * SIZE.edge) / last);
  return { width: Math.max(room, last * scale + 2 * SIZE.edge), xs: places.map((place) => SIZE.edge + place * scale) };
}

function drawLanes(svg: SVGElement, count: number, width: number): void {
  for (let lane = 0; lane < count; lane += 2)
    shape(svg, 'rect', { class: 'lane', x: 0, y: SIZE.axis + lane * SIZE.lane, width, height: SIZE.lane });
  shape(svg, 'line', { class: 'rule', x1: 0, x2: width, y1: SIZE.axis, y2: SIZE.axis });
}

/** Marks every tick, and labels it unless an earlier label is in the way. */
function drawAxis(svg: SVGElement, layout: Layout): void {
  const { view, width, lanesBottom } = layout;
  const taken: (readonly [from: number, to: number])[] = [];
  for (const { x, text, atFault } of view.realTime ? timeTicks(layout) : eventTicks(layout)) {
    shape(svg, 'line', { class: 'mark', x1: x, x2: x, y1: SIZE.axis - 6, y2: view.realTime ? lanesBottom : SIZE.axis });
    const half = (text.length * 6.2) / 2;
    const middle = Math.max(half + 2, Math.min(width - half - 2, x));
    if (taken.some(([from, to]) => middle - half - 5 < to && middle + half + 5 > from)) continue;
    taken.push([middle - half, middle + half]);
    shape(svg, 'text', { class: atFault ? 'tick at-fault' : 'tick', x: middle, y: 14, 'text-anchor': 'middle' }, text);
  }
}

/** One tick per event, those of the operations at fault first. */
function eventTicks({ view, xAt }: Layout): readonly Tick[] {
  const weight = (op: DrawnOperation): number => (op === view.blocked ? 2 : view.isCore(op.id) ? 1 : 0);
  return [...view.data.operations]
    .sort((a, b) => weight(b) - weight(a))
    .flatMap((op) => ranksOf(op).map((at) => ({ x: xAt(at), text: view.eventName(at), atFault: weight(op) > 0 })));
}

function* timeTicks({ view, xAt }: Layout): Iterable<Tick> {
  const [from, to] = [view.timeNs(0), view.timeNs(-1)];
  const nsPerPixel = (to - from) / Math.max(1, xAt(view.data.events.length - 1) - xAt(0));
  const leastStep = Math.max(1, nsPerPixel * 110);
  const power = 10 ** Math.floor(Math.log10(leastStep));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= leastStep) ?? 10);
  const digits = Math.max(0, Math.min(9, Math.ceil(9 - Math.log10(step))));
  for (let time = Math.ceil(from / step) * step; time <= to; time += step) {
    const x = xAt(0) + (time - from) / Math.max(nsPerPixel, 1e-9);
    yield { x, text: `${(time / 1e9).toFixed(digits)} s`, atFault: false };
  }
}

function drawBar(svg: SVGElement, layout: Layout, op: DrawnOperation): Bar {
  const group = barButton(svg, layout.view, op);
  const [x, y, end] = [layout.xAt(op.begin), barTop(op.lane), layout.barEnd(op)];
  const [middle, bottom] = [y + SIZE.bar / 2, y + SIZE.bar];
  const roundedLeft = `Q${x} ${y} ${x} ${y + 4}V${bottom - 4}Q${x} ${bottom} ${x + 4} ${bottom}`;
  if (op.end < 0) shape(group, 'path', { class: 'bar open', d: `M${end} ${y}H${x + 4}${roundedLeft}H${end}` });
  else shape(group, 'rect', { class: 'bar', x, y, width: end - x, height: SIZE.bar, rx: Math.min(4, (end - x) / 2) });
  if (op.outcome === 'failed')
    shape(group, 'line', { class: 'strike', x1: x - 3, x2: end + 3, y1: middle, y2: middle });
  const label = drawLabel(group, layout, op);
  const narrow = end - x < 24;
  const right = op.end < 0 ? Math.min(end, x + op.label.length * SIZE.char + 30) - 6 : narrow ? end + 12 : end - 6;
  const place = { x: right, y: y + (narrow ? 25 : 11), 'text-anchor': 'end' };
  return { op, group, label, relation: shape(group, 'text', { class: 'relation', ...place }) };
}

function barButton(svg: SVGElement, view: View, op: DrawnOperation): SVGElement {
  const [core, blocked] = [view.isCore(op.id), op === view.blocked];
  const process = `process ${op.process}${op.node === '' ? '' : ` at ${op.node}`}`;
  const description = [op.call, process, view.interval(op), OUTCOME_WORDS[op.outcome]];
  if (core) description.push('one of those that cannot all be right');
  if (blocked) description.push('no order can take it');
  const group = shape(svg, 'g', {
    class: classes(`op ${op.outcome}`, { core, blocked }),
    'data-op': op.id,
    role: 'button',
    tabindex: op === view.data.operations[0] ? 0 : -1,
    'aria-label': description.join(', '),
  });
  shape(group, 'title', {}, `${op.call}\n${view.interval(op)}, process ${op.process}`);
  const enter = (): void => view.actions.hover(op.id);
  const leave = (): void => view.actions.hover(-1);
  const click = (): void => view.actions.select(op === view.selected ? -1 : op.id);
  return listen(group, { pointerenter: enter, focus: enter, pointerleave: leave, blur: leave, click });
}

/** The label goes inside its bar. In real time bars can be too short; then it takes the free space beside the bar. */
function drawLabel(group: SVGElement, layout: Layout, op: DrawnOperation): SVGElement | undefined {
  const { view, xAt, barEnd } = layout;
  const [start, end, y] = [xAt(op.begin), barEnd(op), barTop(op.lane) + 13];
  const inLane = view.data.operations.filter(({ lane }) => lane === op.lane);
  const laterStarts = inLane.filter(({ begin }) => begin > op.begin).map(({ begin }) => xAt(begin));
  const right = Math.min(layout.width, ...laterStarts) - end - 8;
  const left = start - 8 - Math.max(0, ...inLane.filter(({ begin }) => begin < op.begin).map(barEnd));
  const inside = end - start - 9;
  const needed = op.label.length * SIZE.char;
  const write = (x: number, room: number, anchor = 'start'): SVGElement =>
    shape(group, 'text', { class: 'label', x, y, 'text-anchor': anchor }, clip(op.label, Math.floor(room / SIZE.char)));
  if (op.end < 0 || inside >= needed) return write(start + 6, Math.max(needed, inside));
  if (right >= needed) return write(end + 5, right);
  if (left >= needed) return write(start - 5, left, 'end');
  if (inside >= 3 * SIZE.char) return write(start + 6, inside);
  return right >= 4 * SIZE.char ? write(end + 5, right) : undefined;
}

/** The names of the lanes, which stay in place while the diagram scrolls. */
function drawGutter(gutter: HTMLElement, { view: { data }, height, lanesBottom }: Layout): void {
  gutter.replaceChildren();
  const width = gutter.clientWidth || 96;
  const svg = shape(gutter, 'svg', { width, height });
  const write = (kind: string, y: number, text: string): SVGElement =>
    shape(svg, 'text', { class: kind, x: width - 10, y, 'text-anchor': 'end' }, text);
  drawLanes(svg, data.lanes.length, width);
  data.lanes.forEach(({ process, nodes }, lane) => {
    const middle = barTop(lane) + SIZE.bar / 2;
    const where = nodes.length > 2 ? `${nodes.length} nodes` : nodes.join(', ');
    write('who', middle + (where === '' ? 4 : -2), `${width < 80 ? 'p' : 'process '}${process}`);
    if (where !== '') write('where', middle + 11, clip(where, Math.floor(width / 7)));
  });
  if (data.orders.length > 0) write('who', lanesBottom + 24, 'state');
}
