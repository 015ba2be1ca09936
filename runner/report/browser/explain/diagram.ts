import { plural } from '../../../shared/text.js';
import type { DrawnOperation } from '../../explain/page-data.js';
import { shorten } from '../../../../src/history/call-text.js';
import { byId, classes, listen, shape } from '../dom.js';
import { drawAxis } from './axis.js';
import { layOut, SIZE, type Layout } from './layout.js';
import { OUTCOME_WORDS, type View } from './view.js';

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

/** Draws what changes only with the key, the axis or the available width: lanes, axis and bars. */
export function drawDiagram(view: View): Diagram {
  const stage = byId('stage');
  const above = stage.getBoundingClientRect().top + scrollY;
  const below = byId('next').offsetHeight + 16;
  const layout = layOut(view, { width: stage.clientWidth || 900, height: innerHeight - above - below });
  stage.className = `labels-${layout.labels}`;
  const { width, height, xAt } = layout;
  const { cut, operations } = view.data;
  const role = { role: 'group', 'aria-label': `${plural(operations.length, 'operation')}, in order of invocation` };
  byId('diagram').replaceChildren();
  const svg = shape(byId('diagram'), 'svg', { width, height, viewBox: `0 0 ${width} ${height}`, ...role });
  const gradient = shape(shape(svg, 'defs', {}), 'linearGradient', { id: 'fade' });
  shape(gradient, 'stop', { offset: 0, 'stop-opacity': 0.4 });
  shape(gradient, 'stop', { offset: 1, 'stop-opacity': 0.03 });
  drawLanes(svg, layout, width);
  if (cut >= 0) shape(svg, 'line', { class: 'cut', x1: xAt(cut), x2: xAt(cut), y1: SIZE.axis - 8, y2: height });
  drawAxis(shape(svg, 'g', { 'aria-hidden': 'true' }), layout);
  const underlay = shape(svg, 'g', { class: 'overlay' });
  const bars = operations.map((op) => drawBar(svg, layout, op));
  drawGutter(byId('gutter'), layout);
  return { ...layout, bars, underlay, overlay: shape(svg, 'g', { class: 'overlay', 'aria-hidden': 'true' }) };
}

function drawLanes(svg: SVGElement, { view, lane }: Layout, width: number): void {
  for (let i = 0; i < view.data.lanes.length; i += 2)
    shape(svg, 'rect', { class: 'lane', x: 0, y: SIZE.axis + i * lane, width, height: lane });
  shape(svg, 'line', { class: 'rule', x1: 0, x2: width, y1: SIZE.axis, y2: SIZE.axis });
}

function drawBar(svg: SVGElement, layout: Layout, op: DrawnOperation): Bar {
  const group = barButton(svg, layout.view, op);
  const x = layout.xAt(op.begin);
  const y = layout.barTop(op.lane);
  const end = layout.barEnd(op);
  const bottom = y + layout.bar;
  const { view, lane, top, width } = layout;
  // In the proof the whole lane selects its operation, because a bar can be too small for a finger.
  if (!view.showsAll) shape(group, 'rect', { class: 'target', x: 1, y: y - top, width: width - 2, height: lane });
  const roundedLeft = `Q${x} ${y} ${x} ${y + 4}V${bottom - 4}Q${x} ${bottom} ${x + 4} ${bottom}`;
  if (op.end < 0) shape(group, 'path', { class: 'bar open', d: `M${end} ${y}H${x + 4}${roundedLeft}H${end}` });
  else shape(group, 'rect', { class: 'bar', x, y, width: end - x, height: layout.bar, rx: Math.min(4, (end - x) / 2) });
  const label = view.showsAll ? drawLabel(group, layout, op) : drawProofLabel(group, layout, op);
  return { op, group, label, relation: shape(group, 'text', { class: 'relation', ...relationPlace(layout, op) }) };
}

/** The mark is before a bar of the proof. Among all operations it is at the bar's end, or below a narrow one. */
function relationPlace(layout: Layout, op: DrawnOperation): { readonly x: number; readonly y: number } {
  const start = layout.xAt(op.begin);
  const end = layout.barEnd(op);
  const top = layout.barTop(op.lane);
  if (!layout.view.showsAll) return { x: start - 4, y: top + layout.bar / 2 + 4 };
  const isNarrow = end - start < 24;
  const y = top + (isNarrow ? 25 : 11);
  const isOpen = op.end < 0;
  if (isOpen) return { x: Math.min(end, start + op.call.length * SIZE.char + 30) - 6, y };
  return { x: isNarrow ? end + 12 : end - 6, y };
}

function barButton(svg: SVGElement, view: View, op: DrawnOperation): SVGElement {
  const core = view.isCore(op.id);
  const blocked = op === view.blocked;
  const process = `process ${op.process}${op.node === '' ? '' : ` at ${op.node}`}`;
  const description = [op.call, process, view.interval(op), OUTCOME_WORDS[op.outcome]];
  if (core) description.push('part of the proof');
  if (blocked) description.push('no order explains its result');
  const group = shape(svg, 'g', {
    class: classes(`op ${op.outcome}`, { core, blocked }),
    'data-op': op.id,
    role: 'button',
    tabindex: core || blocked ? 0 : -1,
    'aria-label': description.join(', '),
  });
  shape(group, 'title', {}, `${op.call}\n${view.interval(op)}, process ${op.process}`);
  const enter = (): void => view.actions.hover(op.id);
  const leave = (): void => view.actions.hover(-1);
  const click = (): void => view.actions.select(op === view.selected ? -1 : op.id);
  return listen(group, { pointerenter: enter, focus: enter, pointerleave: leave, blur: leave, click });
}

function drawProofLabel(group: SVGElement, layout: Layout, op: DrawnOperation): SVGElement | undefined {
  const { labels, char, width, xAt, barTop } = layout;
  if (labels === 'gutter') return undefined;
  const text = shorten(op.call, (width - 12) / char);
  const place =
    labels === 'inside'
      ? { x: xAt(op.begin) + 10, y: barTop(op.lane) + 19 }
      : { x: Math.min(xAt(op.begin), width - 6 - text.length * char), y: barTop(op.lane) - 8 };
  return shape(group, 'text', { class: 'label large', ...place }, text);
}

/** The label goes inside its bar. In real time bars can be too short; then it takes the free space beside the bar. */
function drawLabel(group: SVGElement, layout: Layout, op: DrawnOperation): SVGElement | undefined {
  const { view, xAt, barEnd, barTop } = layout;
  const start = xAt(op.begin);
  const end = barEnd(op);
  const y = barTop(op.lane) + 13;
  const inLane = view.data.operations.filter(({ lane }) => lane === op.lane);
  const laterStarts = inLane.filter(({ begin }) => begin > op.begin).map(({ begin }) => xAt(begin));
  const right = Math.min(layout.width, ...laterStarts) - end - 8;
  const left = op === inLane[0] ? start - 8 : 0;
  const inside = end - start - 9;
  const needed = op.call.length * SIZE.char;
  const write = (x: number, room: number, anchor = 'start'): SVGElement =>
    shape(group, 'text', { class: 'label', x, y, 'text-anchor': anchor }, shorten(op.call, room / SIZE.char));
  if (!view.realTime || inside >= needed) return write(start + 6, view.realTime ? inside : inside - 12);
  if (right >= needed) return write(end + 5, right);
  if (left >= needed) return write(start - 5, left, 'end');
  if (inside >= 3 * SIZE.char) return write(start + 6, inside);
  return right >= 4 * SIZE.char ? write(end + 5, right) : undefined;
}

/** The names of the lanes, which stay in place while the diagram scrolls. */
function drawGutter(gutter: HTMLElement, layout: Layout): void {
  const { view, gutter: width, names, height, lanesBottom } = layout;
  const { lanes, operations, orders } = view.data;
  gutter.replaceChildren();
  const svg = shape(gutter, 'svg', { width, height });
  const write = (kind: string, y: number, text: string): SVGElement =>
    shape(svg, 'text', { class: kind, x: 8, y }, shorten(text, (names - 10) / SIZE.char));
  drawLanes(svg, layout, width);
  shape(svg, 'line', { class: 'rule', x1: width - 0.5, x2: width - 0.5, y1: 0, y2: height });
  if (!view.realTime) write('where', 14, 'event');
  lanes.forEach(({ process, nodes }, lane) => {
    const y = SIZE.axis + (lane + 0.5) * layout.lane + 4;
    const who = `${names < 80 ? 'p' : 'process '}${process}`;
    const where = nodes.length > 2 ? `${nodes.length} nodes` : nodes.join(', ');
    if (where === '' || layout.labels === 'gutter') write('who', y, where || who);
    else {
      // The headline names nodes, so the proof puts them first.
      write('who', y - 7, view.showsAll ? who : where);
      write('where', y + 7, view.showsAll ? where : who);
    }
  });
  for (const op of layout.labels === 'gutter' ? operations : []) {
    const kind = classes(`label ${op.outcome}`, { 'at-fault': op === view.blocked, large: layout.char > SIZE.char });
    const text = shorten(op.call, (width - names - 6) / layout.char);
    shape(svg, 'text', { class: kind, x: names, y: layout.barTop(op.lane) + 9 }, text);
  }
  if (orders.length > 0) write('where state-name', lanesBottom + 24, 'state');
}
