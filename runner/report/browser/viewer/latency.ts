import type { Summary } from './format.js';
import { describe, firstFrom, milliseconds } from './load.js';
import { drawLevel, drawLine, drawOnGrid, drawWithin, innerWidth, type Hit, type Panel, type Plot } from './plot.js';
import { fullParts, summaryParts } from './stretches.js';
import { drawLatencies, latencyRange, quantileLine } from './summary.js';
import type { View } from './view.js';

const HEIGHT = 170;
const TOP = 8;
const BOTTOM = 10;
/** The side of a cell, in pixels. Points in the same cell are drawn once, darker the more there are. */
const CELL = 3;
/** The width of a quantile window in pixels, and the minimum number of operations in it. */
const WINDOW = 14;
const MIN_SAMPLES = 10;
/** The number of histogram buckets for quantiles. Each is half a pixel high. */
const STEPS = 2 * (HEIGHT - TOP - BOTTOM);
/** Shorter latencies are drawn at this value, in microseconds. */
const FLOOR = 10;
/** The quantiles that have a line, with its dashes. */
const LINES = [
  { q: 0.5, dashes: [] },
  { q: 0.99, dashes: [5, 3] },
];
const LINE_WIDTH = 1.6;

/**
 * Charts the latency of each matching, completed operation against its invocation time on a log scale, with the median
 * and 99th percentile of the ok operations.
 */
export function latencyPanel(view: View): Panel {
  const scale = scaleOf(view);
  return { height: () => HEIGHT, draw: (plot) => draw(plot, scale), at: (x, y, plot) => at(x, y, plot, scale) };
}

/** Maps microseconds to pixels. The scale covers whole decades and stays fixed during panning and zooming. */
interface Scale {
  readonly low: number;
  readonly high: number;
  readonly y: (micros: number) => number;
}

function scaleOf({ run }: View): Scale {
  let least = Infinity;
  let most = 1000;
  const include = (took: number): void => {
    least = Math.min(least, Math.max(FLOOR, took));
    most = Math.max(most, took);
  };
  for (let i = 0; i < run.total; i++) if (run.hasLatency[i] === 1) include((run.stop[i] ?? 0) - (run.start[i] ?? 0));
  if (run.abridged !== undefined) latencyRange(run.abridged.summary).forEach(include);
  const low = Math.floor(Math.log10(Math.min(least, most / 10)));
  const high = Math.ceil(Math.log10(most * 1.01));
  return {
    low,
    high,
    y: (micros) => TOP + (1 - (Math.log10(Math.max(FLOOR, micros)) - low) / (high - low)) * (HEIGHT - TOP - BOTTOM),
  };
}

function draw(plot: Plot, scale: Scale): void {
  for (let power = scale.low; power <= scale.high; power++)
    drawLevel(plot, scale.y(10 ** power), power >= 6 ? `${10 ** (power - 6)} s` : `${10 ** (power - 3)} ms`);
  const { view } = plot;
  const summary = view.run.abridged?.summary;
  drawOnGrid(plot, () => {
    if (summary !== undefined) drawWithin(plot, summaryParts(view), () => drawSummary(plot, summary, scale));
    drawWithin(plot, fullParts(view), () => {
      const windows = drawPoints(plot, scale);
      for (const { q, dashes } of LINES) drawQuantile(plot, windows, q, dashes);
    });
  });
}

function drawSummary(plot: Plot, summary: Summary, scale: Scale): void {
  drawLatencies(plot, summary, scale.y);
  for (const { q, dashes } of LINES) {
    const latencies = quantileLine(plot, summary, q, WINDOW, MIN_SAMPLES);
    const line = latencies.map(({ x, y }) => ({ x, y: y === undefined ? undefined : scale.y(y) }));
    drawLine(plot, line, plot.colors.ink, dashes, LINE_WIDTH);
  }
}

/** Draws the visible operations and builds the quantile histograms in a single pass. */
function drawPoints(plot: Plot, { y }: Scale): readonly (Uint32Array | undefined)[] {
  const { view, x } = plot;
  const { run, matches } = view;
  const across = Math.ceil(innerWidth(plot) / CELL) + 1;
  const down = Math.ceil(HEIGHT / CELL) + 1;
  const cells = [0, 1, 2].map(() => new Uint16Array(across * down));
  const windows: (Uint32Array | undefined)[] = Array.from({ length: Math.ceil(innerWidth(plot) / WINDOW) });
  for (let i = firstFrom(run.start, view.from); i < run.total; i++) {
    const start = run.start[i] ?? 0;
    if (start > view.to) break;
    const outcome = run.outcome[i] ?? 0;
    if (matches[i] !== 1 || run.hasLatency[i] === 0) continue;
    const left = x(start) - plot.left;
    const height = y((run.stop[i] ?? start) - start);
    const cell = Math.floor(height / CELL) * across + Math.floor(left / CELL);
    const outcomeCells = cells[outcome];
    if (outcomeCells !== undefined) outcomeCells[cell] = Math.min(65_535, (outcomeCells[cell] ?? 0) + 1);
    if (outcome !== 0) continue;
    const position = Math.min(windows.length - 1, Math.floor(left / WINDOW));
    const window = windows[position] ?? new Uint32Array(STEPS + 1);
    windows[position] = window;
    const step = Math.max(0, Math.min(STEPS, Math.round((height - TOP) * 2)));
    window[step] = (window[step] ?? 0) + 1;
  }
  cells.forEach((outcomeCells, outcome) => drawCells(plot, outcomeCells, across, outcome));
  return windows;
}

/** As in the other charts, ok is a square, failed a triangle and unknown a diamond. */
function drawCells({ pen, colors, left }: Plot, cells: Uint16Array, across: number, outcome: number): void {
  pen.fillStyle = [colors.ok, colors.fail, colors.unknown][outcome] ?? colors.ok;
  for (let cell = 0; cell < cells.length; cell++) {
    const count = cells[cell] ?? 0;
    if (count === 0) continue;
    const x = left + (cell % across) * CELL;
    const y = Math.floor(cell / across) * CELL;
    pen.globalAlpha = outcome === 0 ? Math.min(1, 0.45 + count * 0.12) : 1;
    if (outcome === 0) pen.fillRect(x, y, CELL, CELL);
    else {
      const [up, side] = outcome === 1 ? [3, 3.5] : [4, 3.5];
      pen.beginPath();
      pen.moveTo(x + 1, y + 1 - up);
      pen.lineTo(x + 1 + side, y + (outcome === 1 ? 3.5 : 1));
      if (outcome === 2) pen.lineTo(x + 1, y + 1 + up);
      pen.lineTo(x + 1 - side, y + (outcome === 1 ? 3.5 : 1));
      pen.fill();
    }
  }
  pen.globalAlpha = 1;
}

function drawQuantile(plot: Plot, windows: readonly (Uint32Array | undefined)[], q: number, dashes: number[]): void {
  const line = windows.map((window, n) => ({ x: plot.left + (n + 0.5) * WINDOW, y: window && quantile(window, q) }));
  drawLine(plot, line, plot.colors.ink, dashes, LINE_WIDTH);
}

/** Buckets are numbered from the top of the chart, so the slowest comes first. */
function quantile(window: Uint32Array, q: number): number | undefined {
  const total = window.reduce((sum, count) => sum + count, 0);
  if (total < MIN_SAMPLES) return undefined;
  let above = Math.ceil(total * (1 - q));
  for (let step = 0; step < window.length; step++) {
    above -= window[step] ?? 0;
    if (above <= 0) return TOP + step / 2;
  }
  return undefined;
}

/** The nearest point within a few pixels. */
function at(x: number, y: number, plot: Plot, scale: Scale): Hit | undefined {
  if (x < plot.left) return undefined;
  const { run, matches } = plot.view;
  const until = plot.time(x + 6);
  let best = -1;
  let least = 49;
  for (let i = firstFrom(run.start, plot.time(x - 6)); i < run.total && (run.start[i] ?? 0) <= until; i++) {
    if (matches[i] !== 1 || run.hasLatency[i] === 0) continue;
    const away = (plot.x(run.start[i] ?? 0) - x) ** 2 + (scale.y((run.stop[i] ?? 0) - (run.start[i] ?? 0)) - y) ** 2;
    if (away < least) {
      least = away;
      best = i;
    }
  }
  const level = 10 ** (scale.high - ((y - TOP) / (HEIGHT - TOP - BOTTOM)) * (scale.high - scale.low));
  return best < 0 ? { words: milliseconds(level) } : { operation: best, words: describe(run, best) };
}
