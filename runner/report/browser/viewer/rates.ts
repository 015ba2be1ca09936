import { showCount } from '../../../shared/text.js';
import { peakAbove, topWithoutBurst } from '../../charts/burst.js';
import { roundStep } from '../../charts/round-step.js';
import { binsOf, lengthOf, type Bins } from './bins.js';
import { nameRow, writeOnPaper } from './labels.js';
import { seconds, type Run } from './load.js';
import {
  drawFaultBands,
  drawLevel,
  drawLine,
  drawOnGrid,
  type Point,
  drawCursor,
  type Hit,
  type Panel,
  type Plot,
} from './plot.js';
import { markStretches } from './summary.js';
import type { View } from './view.js';

const HEIGHT = 110;
const TOP = 8;
const BOTTOM = 8;

/** The bin in which healing begins. */
function healingBin({ tracks }: Run, { length, first }: Bins): number {
  const healing = tracks.find(({ group }) => group === 'phase')?.spans.find(([, , label]) => label === 'heal');
  return Math.floor((healing?.[0] ?? Infinity) / length) - first;
}

/** Says how high the burst is that runs off the scale. */
function labelPeak(plot: Plot, rate: number, time: number): void {
  const text = `${showCount(rate)}/s after healing ↑`;
  const end = Math.min(plot.right, plot.x(time)) - 5;
  writeOnPaper(plot, text, Math.max(plot.left + 2, end - plot.pen.measureText(text).width), TOP, plot.colors.soft);
}

/** Operations completed per second, by outcome. */
export function throughputPanel(): Panel {
  return {
    height: () => HEIGHT,
    draw: (plot) => {
      const bins = binsOf(plot);
      const rates = bins.ended.map((column) => Array.from(column, (count, n) => (count * 1e6) / lengthOf(bins, n)));
      const top = topWithoutBurst(rates, healingBin(plot.view.run, bins));
      const step = roundStep(top / 4);
      const most = Math.ceil(top / step) * step;
      const y = (rate: number): number => Math.max(-TOP, TOP + (1 - rate / most) * (HEIGHT - TOP - BOTTOM));
      for (let rate = 0; rate <= most + step / 2; rate += step) drawLevel(plot, y(rate), `${+rate.toFixed(3)}/s`);
      drawOnGrid(plot, () => {
        const { colors } = plot;
        rates.forEach((column, outcome) => {
          if (outcome !== 0 && !column.some((rate) => rate > 0)) return;
          const color = [colors.ok, colors.fail, colors.unknown][outcome] ?? colors.ok;
          drawLine(plot, stepsOf(plot, bins, column.map(y)), color, [[], [6, 3], [2, 2]][outcome]);
        });
        const peak = peakAbove(rates, most);
        if (peak !== undefined) labelPeak(plot, peak.rate, (bins.first + peak.window) * bins.length);
      });
    },
    at: (x, _y, plot) =>
      hit(x, plot, (bins, n) =>
        ['ok', 'failed', 'unknown']
          .map((name, outcome) => {
            const perSecond = ((bins.ended[outcome]?.[n] ?? 0) * 1e6) / lengthOf(bins, n);
            return `${name} ${perSecond.toFixed(1)}/s`;
          })
          .join(', '),
      ),
  };
}

/** Charts availability: the share of operations that succeeded, by invocation time. */
export function availabilityPanel(): Panel {
  const height = 76;
  const y = (share: number): number => TOP + (1 - share) * (height - TOP - BOTTOM);
  return {
    height: () => height,
    draw: (plot) => {
      const bins = binsOf(plot);
      for (const share of [0, 0.5, 1]) drawLevel(plot, y(share), `${share * 100} %`);
      const ys = Array.from(bins.begun, (begun, n) => (begun === 0 ? undefined : y((bins.succeeded[n] ?? 0) / begun)));
      drawOnGrid(plot, () => drawLine(plot, stepsOf(plot, bins, ys), plot.colors.ok));
    },
    at: (x, _y, plot) => hit(x, plot, (bins, n) => `${bins.succeeded[n] ?? 0} of ${bins.begun[n] ?? 0} ok`),
  };
}

/** A line with one horizontal step per bin. */
function stepsOf({ x }: Plot, { length, first }: Bins, heights: readonly (number | undefined)[]): readonly Point[] {
  return heights.flatMap((y, n) => [n, n + 1].map((edge) => ({ x: x((first + edge) * length), y })));
}

function hit(x: number, plot: Plot, words: (bins: Bins, n: number) => string): Hit | undefined {
  if (x < plot.left) return undefined;
  const bins = binsOf(plot);
  const n = Math.floor(plot.time(x) / bins.length) - bins.first;
  const edge = (bin: number): string => seconds((bins.first + bin) * bins.length);
  return { words: `${words(bins, n)}\n${edge(n)} – ${edge(n + 1)}` };
}

/** The whole run in a strip, with a frame around the visible range. */
export function drawOverview(plot: Plot, { from, to }: Pick<View, 'from' | 'to'>): void {
  const { pen, colors, height, x } = plot;
  const bins = binsOf(plot);
  const top = topWithoutBurst([[...bins.begun]], healingBin(plot.view.run, bins));
  drawFaultBands(plot);
  pen.fillStyle = colors.ok;
  pen.globalAlpha = 0.7;
  bins.succeeded.forEach((count, n) => {
    const tall = Math.min(1, count / top) * (height - 6);
    const left = x((bins.first + n) * bins.length);
    pen.fillRect(left, height - tall, Math.min(plot.right - left, x(bins.length) - x(0) - 0.5), tall);
  });
  pen.globalAlpha = 0.6;
  pen.fillStyle = colors.paper;
  pen.fillRect(plot.left, 0, x(from) - plot.left, height);
  pen.fillRect(x(to), 0, plot.right - x(to), height);
  pen.globalAlpha = 1;
  markStretches(plot, 0, 5);
  pen.strokeStyle = colors.ink;
  pen.lineWidth = 1.5;
  pen.strokeRect(x(from) + 0.75, 0.75, Math.max(3, x(to) - x(from)) - 1.5, height - 1.5);
  drawCursor(plot);
  nameRow(plot, 'overview', height / 2, colors.soft);
}
