import type { View } from './view.js';

/** Pixels left of every plot, for labels, and right of it. */
export const LEFT = 104;
export const RIGHT = 10;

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
  'good',
  'pale',
  'phase',
  'leader',
  'fault',
  'killed',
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

/** What of a run is drawn. */
export type Seen = Pick<View, 'run' | 'from' | 'to' | 'matches' | 'arrangement' | 'selected' | 'anomaly' | 'cursor'>;

/**
 * What a chart draws with: a canvas of its own, `width` by `height` pixels, on which time runs from LEFT to the right
 * as on all others.
 */
export interface Plot {
  readonly pen: CanvasRenderingContext2D;
  readonly colors: Colors;
  readonly width: number;
  readonly height: number;
  readonly view: Seen;
  /** Microseconds to pixels and back. */
  readonly x: (time: number) => number;
  readonly time: (x: number) => number;
}

/** What lies at a point of a chart: words, and the operation if it is one. */
export interface Hit {
  readonly words: string;
  readonly operation?: number;
}

/** A chart of the run over time. */
export interface Panel {
  /** Pixels that it needs now. */
  height(view: View): number;
  draw(plot: Plot): void;
  at(x: number, y: number, plot: Plot): Hit | undefined;
}

/** The plot of a canvas of such a size. */
export function plotOf(pen: CanvasRenderingContext2D, colors: Colors, view: Seen, width: number, height: number): Plot {
  const inner = Math.max(1, width - LEFT - RIGHT);
  const length = view.to - view.from;
  return {
    pen,
    colors,
    width,
    height,
    view,
    x: (time) => LEFT + ((time - view.from) / length) * inner,
    time: (x) => view.from + ((x - LEFT) / inner) * length,
  };
}

/** Pixels from the beginning to the end of what is seen. */
export function innerWidth({ width }: Plot): number {
  return Math.max(1, width - LEFT - RIGHT);
}

/** Lets what is drawn touch only the plot, not its labels. */
export function clipped(plot: Plot, draw: () => void): void {
  const { pen, height } = plot;
  pen.save();
  pen.beginPath();
  pen.rect(LEFT, 0, innerWidth(plot), height);
  pen.clip();
  draw();
  pen.restore();
}

/** Draws a chart's data over the fault bands and the time grid, and under the cursor. */
export function drawOnGrid(plot: Plot, drawData: () => void): void {
  clipped(plot, () => {
    drawFaultBands(plot);
    drawTimeGrid(plot, false);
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

/** A light band wherever a fault was in force, from `top` down. */
export function drawFaultBands(plot: Plot, top = 0): void {
  const { pen, colors, view, x, height } = plot;
  pen.globalAlpha = 0.4;
  pen.fillStyle = colors.fault;
  for (const track of view.run.tracks) {
    if (track.group !== 'fault') continue;
    for (const [from, to] of track.spans)
      if (to >= view.from && from <= view.to) pen.fillRect(x(from), top, Math.max(1, x(to) - x(from)), height - top);
  }
  pen.globalAlpha = 1;
}

/** Vertical lines at round times; with `labels` their words stand at the top. */
export function drawTimeGrid(plot: Plot, labels: boolean, top = 0): void {
  const { pen, colors, view, x, height } = plot;
  const step = roundStep((view.to - view.from) / Math.max(2, innerWidth(plot) / 110));
  pen.strokeStyle = colors.rule;
  pen.lineWidth = 1;
  pen.beginPath();
  for (let time = Math.ceil(view.from / step) * step; time <= view.to; time += step) {
    pen.moveTo(Math.round(x(time)) + 0.5, top);
    pen.lineTo(Math.round(x(time)) + 0.5, height);
  }
  pen.stroke();
  if (!labels) return;
  pen.fillStyle = colors.soft;
  for (let time = Math.ceil(view.from / step) * step; time <= view.to; time += step)
    pen.fillText(timeLabel(time, step), Math.round(x(time)) + 3, 10);
}

/** A thin line where the pointer is on any of the charts. */
export function drawCursor({ pen, colors, view, x, height }: Plot): void {
  if (view.cursor === undefined || view.cursor < view.from || view.cursor > view.to) return;
  pen.fillStyle = colors.soft;
  pen.fillRect(Math.round(x(view.cursor)), 0, 1, height);
}

/** A horizontal line with its label left of the plot. */
export function drawLevel(plot: Plot, y: number, label: string): void {
  const { pen, colors } = plot;
  pen.fillStyle = colors.rule;
  pen.fillRect(LEFT, Math.round(y), innerWidth(plot), 1);
  pen.fillStyle = colors.soft;
  pen.textAlign = 'right';
  pen.fillText(label, LEFT - 6, y);
  pen.textAlign = 'left';
}

/** 1, 2 or 5 times a power of ten, not less than `least`. */
export function roundStep(least: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(1e-9, least)));
  return [1, 2, 5].map((factor) => factor * power).find((step) => step >= least * 0.999999) ?? 10 * power;
}

function timeLabel(time: number, step: number): string {
  if (step >= 1e5) return `${+(time / 1e6).toFixed(1)} s`;
  if (step >= 1000)
    return time >= 1e6 ? `${(time / 1e6).toFixed(step >= 10_000 ? 2 : 3)} s` : `${Math.round(time / 1000)} ms`;
  return time >= 1e6 ? `${(time / 1e6).toFixed(6).replace(/0+$/, '')} s` : `${+(time / 1000).toFixed(3)} ms`;
}
