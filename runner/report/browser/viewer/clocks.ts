import type { ClockLine } from './format.js';
import { drawLevel, drawLine, drawOnGrid, type Hit, type Panel, type Plot } from './plot.js';
import type { View } from './view.js';

const HEIGHT = 130;
const MARGIN = 12;
/** The scale is linear up to this many milliseconds, and logarithmic beyond. */
const LINEAR = 10;
const DASHES = [[], [7, 3], [2, 2]];

/**
 * Charts how far each node's wall clock was ahead of the controller's, on a scale that spans milliseconds to hours.
 * Returns undefined if the clocks were not monitored.
 */
export function clocksPanel({ run: { clocks } }: View): Panel | undefined {
  if (clocks.length === 0) return undefined;
  const offsets = clocks.flatMap(({ points }) => points.map(([, offset]) => Math.abs(offset ?? 0)));
  const most = squeezed(offsets.reduce((a, b) => Math.max(a, b), LINEAR) * 1.2);
  const y = (offsetMs: number): number => HEIGHT / 2 - (squeezed(offsetMs) / most) * (HEIGHT / 2 - MARGIN);
  return {
    height: () => HEIGHT,
    draw: (plot) => {
      for (const level of levels(most)) drawLevel(plot, y(level), duration(level));
      drawOnGrid(plot, () => clocks.forEach((clock, n) => drawClock(plot, clock, n, y)));
    },
    at: (x, _y, plot) => at(x, plot, clocks),
  };
}

function squeezed(ms: number): number {
  return Math.sign(ms) * (Math.abs(ms) <= LINEAR ? Math.abs(ms) / LINEAR : 1 + Math.log10(Math.abs(ms) / LINEAR));
}

function levels(most: number): readonly number[] {
  const high = [0, 100, 10_000, 3_600_000, 86_400_000].filter((ms) => squeezed(ms) <= most);
  return [...high, ...high.slice(1).map((ms) => -ms)];
}

function duration(ms: number): string {
  const words = lengthWords(Math.abs(ms));
  return ms < 0 ? `−${words}` : words;
}

function lengthWords(ms: number): string {
  if (ms >= 3_600_000) return `${+(ms / 3_600_000).toFixed(1)} h`;
  if (ms >= 1000) return `${+(ms / 1000).toFixed(1)} s`;
  return `${+ms.toFixed(1)} ms`;
}

/** Colors and dashes follow the order of the chart's key in html/timeline.ts. */
function drawClock(plot: Plot, { points }: ClockLine, n: number, y: (ms: number) => number): void {
  const { s0, s1, s2, s3, s4, ink } = plot.colors;
  const line = points.map(([time, offset]) => ({ x: plot.x(time), y: offset === null ? undefined : y(offset) }));
  drawLine(plot, line, [s0, s1, s2, s3, s4][n % 5] ?? ink, DASHES[Math.floor(n / 5) % DASHES.length]);
}

function at(x: number, plot: Plot, clocks: readonly ClockLine[]): Hit | undefined {
  if (x < plot.left) return undefined;
  const time = plot.time(x);
  const words = clocks.map(({ node, points }) => {
    const offset = points.findLast(([when]) => when <= time)?.[1] ?? null;
    if (offset === null) return `${node} gave no answer`;
    if (offset === 0) return `${node} ${duration(offset)}`;
    return `${node} ${duration(offset)} ${offset > 0 ? 'ahead' : 'behind'}`;
  });
  return { words: words.join('\n') };
}
