import { clockStep, MOST_SECONDS } from '../../charts/clock-time.js';
import { roundStep } from '../../charts/round-step.js';
import { LINEAR, type Range } from './axis.js';
import type { Run } from './load.js';
import { fullParts } from './stretches.js';
import type { View } from './view.js';

/** The margins of every plot, in pixels. The left one holds the labels. */
const MARGINS = { left: 104, leftOnPhone: 64, right: 10 };
const PHONE_WIDTH = 600;

/** Colors by the name of their CSS variable. */
export type Colors = Readonly<Record<ColorName, string>>;

const COLOR_NAMES = [
  'paper',
  'panel',
  'ink',
  'soft',
  'rule',
  'ok',
  'fail',
  'unknown',
  'open',
  'bad',
  'link',
  'pale',
  'phase',
  'leader',
  'admin',
  'fault',
  'killed',
  'on-killed',
  'paused',
  'cutoff',
  'partly',
  'disturbed',
  's0',
  's1',
  's2',
  's3',
  's4',
] as const;
type ColorName = (typeof COLOR_NAMES)[number];

/** Reads the page's colors as they are now, light or dark. */
export function readColors(): Colors {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries(COLOR_NAMES.map((name) => [name, style.getPropertyValue(`--${name}`).trim()])) as Colors;
}

/** The part of the view state that drawing needs. */
export type Seen = Pick<
  View,
  | 'run'
  | 'from'
  | 'to'
  | 'matches'
  | 'arrangement'
  | 'selected'
  | 'finding'
  | 'cursor'
  | 'axis'
  | 'tracks'
  | 'brush'
  | 'filter'
>;

/** Where times lie on a canvas. It is the same for all charts. */
export interface TimeScale {
  /** The edges of the plot, in pixels. */
  readonly left: number;
  readonly right: number;
  /** Microseconds to pixels and back. */
  readonly x: (time: number) => number;
  readonly time: (x: number) => number;
}

/** What a chart draws with: a canvas of `width` by `height` pixels. */
export interface Plot extends TimeScale {
  readonly pen: CanvasRenderingContext2D;
  readonly colors: Colors;
  readonly width: number;
  readonly height: number;
  readonly view: Seen;
}

/** The result of a hit test: a description, and the operation if one was hit. */
export interface Hit {
  readonly words: string;
  readonly operation?: number;
  readonly isFold?: boolean;
  /** The range that a click shows. */
  readonly range?: Range;
}

/** A chart of the run over time. */
export interface Panel {
  /** The height that the chart currently needs, in pixels. */
  height(view: View): number;
  draw(plot: Plot): void;
  at(x: number, y: number, plot: Plot): Hit | undefined;
}

type Viewport = Pick<View, 'from' | 'to' | 'axis'>;

/** What the overview shows. */
export function wholeRun({ end }: Run): Viewport {
  return { from: 0, to: end, axis: LINEAR };
}

/** The time scale of a canvas of this width. */
export function timeScale({ from, to, axis }: Viewport, width: number): TimeScale {
  const left = width < PHONE_WIDTH ? MARGINS.leftOnPhone : MARGINS.left;
  const right = Math.max(left + 1, width - MARGINS.right);
  const origin = axis.position(from);
  const pixels = (right - left) / axis.length({ from, to });
  return {
    left,
    right,
    // Called for every operation in every frame, so a linear axis skips the search for folds.
    x:
      axis.folds.length === 0
        ? (time) => left + (time - from) * pixels
        : (time) => left + (axis.position(time) - origin) * pixels,
    time: (x) => axis.time(origin + (x - left) / pixels),
  };
}

/** The width of the plot without its margins. */
export function innerWidth({ left, right }: TimeScale): number {
  return right - left;
}

/** Clips drawing to the plot area, which protects the labels. */
export function clipped(plot: Plot, draw: () => void): void {
  const { pen, height } = plot;
  pen.save();
  pen.beginPath();
  pen.rect(plot.left, 0, innerWidth(plot), height);
  pen.clip();
  draw();
  pen.restore();
}

/** Clips drawing to some ranges of time. */
export function drawWithin({ pen, height, x }: Plot, ranges: readonly Range[], draw: () => void): void {
  if (ranges.length === 0) return;
  pen.save();
  pen.beginPath();
  for (const { from, to } of ranges) pen.rect(x(from), 0, x(to) - x(from), height);
  pen.clip();
  draw();
  pen.restore();
}

/** Draws a chart's data over the fault bands and the time grid, and under the cursor. */
export function drawOnGrid(plot: Plot, drawData: () => void): void {
  clipped(plot, () => {
    drawFaultBands(plot);
    drawTimeGrid(plot);
    drawFolds(plot);
    drawData();
    drawCursor(plot);
  });
}

/** A point of a line in pixels. Without a `y` the line has a gap. */
export type Point = { readonly x: number; readonly y: number | undefined };

/** Connects points. */
export function drawLine({ pen }: Plot, points: readonly Point[], color: string, dashes?: number[], width = 1.8): void {
  pen.strokeStyle = color;
  pen.lineWidth = width;
  pen.setLineDash(dashes ?? []);
  pen.beginPath();
  points.forEach(({ x, y }, i) => {
    if (y === undefined) return;
    if (points[i - 1]?.y === undefined) pen.moveTo(x, y);
    else pen.lineTo(x, y);
  });
  pen.stroke();
  pen.setLineDash([]);
}

/** Draws a light band from `top` down wherever a fault was active. */
export function drawFaultBands(plot: Plot, top = 0): void {
  const { pen, colors, view, x, height } = plot;
  pen.globalAlpha = 0.28;
  pen.fillStyle = colors.fault;
  for (const { group, spans, shares } of view.run.tracks) {
    if (group !== 'fault') continue;
    drawWithin(plot, shares === undefined ? [view] : fullParts(view), () => {
      for (const [from, to] of spans)
        if (to >= view.from && from <= view.to) pen.fillRect(x(from), top, Math.max(1, x(to) - x(from)), height - top);
    });
  }
  pen.globalAlpha = 1;
}

/** Whether the time axis is labeled in minutes and hours instead of seconds. */
export function isInMinutes(view: Seen): boolean {
  return view.axis.length(view) > MOST_SECONDS * 1e6;
}

/** Round times outside the folds, at least one between two folds. All are multiples of `step`. */
export function ticksOf(plot: Plot): { readonly times: readonly number[]; readonly step: number } {
  const { view } = plot;
  const least = view.axis.length(view) / Math.max(4, innerWidth(plot) / 110);
  const step = isInMinutes(view) ? clockStep(least / 1e6) * 1e6 : roundStep(least);
  const times: number[] = [];
  const fine = 10 ** Math.floor(Math.log10(Math.max(1, view.axis.foldLength)));
  let finest = step;
  for (const { from, to } of view.axis.unfolded(view)) {
    const first = Math.ceil(from / step) * step;
    for (let time = first; time <= to; time += step) times.push(time);
    if (first <= to || to - from < fine) continue;
    times.push(Math.round((from + to) / 2 / fine) * fine);
    finest = Math.min(step, fine);
  }
  return { times, step: finest };
}

/** Vertical lines at round times. */
export function drawTimeGrid(plot: Plot, top = 0): void {
  const { pen, colors, x, height } = plot;
  pen.fillStyle = colors.rule;
  for (const time of ticksOf(plot).times) pen.fillRect(Math.round(x(time)), top, 1, height - top);
}

export function visibleFolds({ view }: Plot): readonly Range[] {
  return view.axis.folds.filter(({ from, to }) => to > view.from && from < view.to);
}

/** A band with zigzag edges wherever time is folded. */
export function drawFolds(plot: Plot, top = 0): void {
  const { pen, colors, x, height } = plot;
  for (const { from, to } of visibleFolds(plot)) {
    pen.globalAlpha = 0.12;
    pen.fillStyle = colors.soft;
    pen.fillRect(x(from), top, x(to) - x(from), height - top);
    pen.globalAlpha = 0.6;
    for (const edge of [x(from), x(to)]) {
      const zigzag = Array.from({ length: (height - top) / 5 + 2 }, (_, n) => ({
        x: edge + (n % 2) * 3 - 1.5,
        y: top + n * 5,
      }));
      drawLine(plot, zigzag, colors.soft, [], 1);
    }
  }
  pen.globalAlpha = 1;
}

/** The range that is being selected, or else a thin line where the pointer is on any of the charts. */
export function drawCursor({ pen, colors, view, x, height }: Plot): void {
  if (view.brush !== undefined) {
    const left = x(view.brush.from);
    const right = x(view.brush.to);
    pen.fillStyle = colors.link;
    for (const edge of [left, right]) pen.fillRect(Math.round(edge), 0, 1, height);
    pen.globalAlpha = 0.18;
    pen.fillRect(left, 0, right - left, height);
    pen.globalAlpha = 1;
    return;
  }
  if (view.cursor === undefined || view.cursor < view.from || view.cursor > view.to) return;
  pen.fillStyle = colors.soft;
  pen.fillRect(Math.round(x(view.cursor)), 0, 1, height);
}

/** A horizontal line with its label left of the plot. */
export function drawLevel(plot: Plot, y: number, label: string): void {
  const { pen, colors } = plot;
  pen.fillStyle = colors.rule;
  pen.fillRect(plot.left, Math.round(y), innerWidth(plot), 1);
  pen.fillStyle = colors.soft;
  pen.textAlign = 'right';
  pen.fillText(label, plot.left - 6, y);
  pen.textAlign = 'left';
}
