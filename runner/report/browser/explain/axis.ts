import { plural, showMs, showTime } from '../../../shared/text.js';
import { roundStep } from '../../charts/round-step.js';
import type { DrawnOperation } from '../../explain/page-data.js';
import { shape } from '../dom.js';
import { SIZE, type Layout } from './layout.js';
import { ranksOf } from './view.js';

interface Tick {
  readonly x: number;
  readonly text: string;
  readonly atFault: boolean;
}

/** Draws the ticks, and in the proof the folds between operations. */
export function drawAxis(svg: SVGElement, layout: Layout): void {
  const { view, width, lanesBottom } = layout;
  const ticks = [...(view.realTime ? timeTicks(layout) : eventTicks(layout))];
  const y2 = view.showsAll && !view.realTime ? SIZE.axis : lanesBottom;
  if (!view.showsAll && !view.realTime) writeLabels(svg, drawFolds(svg, layout).reverse(), SIZE.axis - 7, width);
  for (const { x } of ticks) shape(svg, 'line', { class: 'rule', x1: x, x2: x, y1: SIZE.axis - 4, y2 });
  writeLabels(svg, ticks, 14, width);
}

/** Writes each label unless an earlier one is in the way. */
function writeLabels(svg: SVGElement, ticks: readonly Tick[], y: number, width: number): void {
  const taken: (readonly [from: number, to: number])[] = [];
  for (const { x, text, atFault } of ticks) {
    const half = (text.length * SIZE.char) / 2;
    const middle = Math.max(half + 2, Math.min(width - half - 2, x));
    if (taken.some(([from, to]) => middle - half - 5 < to && middle + half + 5 > from)) continue;
    taken.push([middle - half, middle + half]);
    shape(svg, 'text', { class: atFault ? 'tick at-fault' : 'tick', x: middle, y, 'text-anchor': 'middle' }, text);
  }
}

/** Hatches the gaps between the completed operations, and returns how long each is: in time, or else in events. */
function drawFolds(svg: SVGElement, { view, xAt, lanesBottom }: Layout): Tick[] {
  const { operations, events, timed } = view.data;
  const tile = { width: 6, height: 6, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(45)' };
  shape(shape(svg, 'pattern', { id: 'hatch', ...tile }), 'rect', { width: 1.5, height: 6 });
  const labels: Tick[] = [];
  let busyUntil = -1;
  for (const { begin, end } of operations) {
    const skipped = (events[begin]?.[0] ?? 0) - (events[busyUntil]?.[0] ?? 0) - 1;
    if (busyUntil >= 0 && busyUntil === begin - 1 && (timed || skipped > 0)) {
      const x = xAt(busyUntil);
      const width = xAt(begin) - xAt(busyUntil);
      shape(svg, 'rect', { class: 'fold', x, y: SIZE.axis, width, height: lanesBottom - SIZE.axis });
      const text = timed ? duration(view.timeNs(begin) - view.timeNs(busyUntil)) : plural(skipped, 'event');
      labels.push({ x: x + width / 2, text, atFault: false });
    }
    busyUntil = Math.max(busyUntil, end);
  }
  return labels;
}

function duration(ns: number): string {
  return ns < 10_000 ? '<0.01 ms' : showMs(ns / 1e6);
}

/** One tick per event, those of the operations at fault first. */
function eventTicks({ view, xAt }: Layout): readonly Tick[] {
  const weight = (op: DrawnOperation): number => {
    if (op === view.blocked) return 2;
    return view.isCore(op.id) ? 1 : 0;
  };
  return [...view.data.operations]
    .sort((a, b) => weight(b) - weight(a))
    .flatMap((op) => ranksOf(op).map((at) => ({ x: xAt(at), text: view.eventName(at), atFault: op === view.blocked })));
}

function* timeTicks({ view, xAt }: Layout): Iterable<Tick> {
  const from = view.timeNs(0);
  const to = view.timeNs(-1);
  const nsPerPixel = (to - from) / Math.max(1, xAt(view.data.events.length - 1) - xAt(0));
  const step = roundStep(Math.max(1, nsPerPixel * 110));
  const digits = Math.max(0, Math.min(9, Math.ceil(9 - Math.log10(step))));
  for (let time = Math.ceil(from / step) * step; time <= to; time += step) {
    const x = xAt(0) + (time - from) / Math.max(nsPerPixel, 1e-9);
    yield { x, text: showTime(time, digits), atFault: false };
  }
}
