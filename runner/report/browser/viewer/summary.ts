/** Draws what the page of a long run has only in summary. */
import { plural, showCount } from '../../../shared/text.js';
import { countsIn, latencyOf, prevailing, quantileIn } from '../../charts/histogram.js';
import type { Range } from './axis.js';
import type { Summary } from './format.js';
import { labelFor } from './labels.js';
import { seconds } from './load.js';
import { drawWithin, type Hit, type Plot, type Point } from './plot.js';
import { summaryParts } from './stretches.js';

/** The width of a column of shares or latencies, and the least width of a stretch's mark, in pixels. */
const COLUMN = 3;
const MARK = 4;
/** Among this many operations, a cell of the latency chart has its full color. */
const DARKEST = 1000;

/** Some pixels side by side, with the intervals of the summary that they touch. */
interface Column {
  readonly left: number;
  readonly first: number;
  readonly end: number;
}

function columnAt({ time }: Plot, { step }: Summary, left: number, width: number): Column {
  const first = Math.floor(time(left) / step);
  return { left, first, end: Math.max(first + 1, Math.floor(time(left + width) / step)) };
}

function columnsOf(plot: Plot, summary: Summary, width: number): readonly Column[] {
  const count = Math.ceil((plot.right - plot.left) / width);
  return Array.from({ length: count }, (_, n) => columnAt(plot, summary, plot.left + n * width, width));
}

function meanIn(shares: readonly number[], { first, end }: Column): number {
  const some = shares.slice(first, end);
  return some.reduce((sum, share) => sum + share, 0) / Math.max(1, some.length);
}

/** Draws the share of the time that a track's spans cover, as the heights of columns. */
export function drawShares(plot: Plot, shares: readonly number[], top: number, height: number): void {
  const { pen, view } = plot;
  const summary = view.run.abridged?.summary;
  if (summary === undefined) return;
  for (const column of columnsOf(plot, summary, COLUMN)) {
    const tall = Math.ceil((meanIn(shares, column) / 100) * height);
    pen.fillRect(column.left, top + height - tall, COLUMN, tall);
  }
}

/** The tooltip of such a track. Undefined where it is drawn in full. */
export function shareWords(plot: Plot, shares: readonly number[], x: number, words: string): string | undefined {
  const summary = plot.view.run.abridged?.summary;
  const time = plot.time(x);
  const isInSummary = summaryParts(plot.view).some(({ from, to }) => from <= time && time <= to);
  if (summary === undefined || !isInSummary) return undefined;
  const column = columnAt(plot, summary, x, COLUMN);
  const when = `${seconds(column.first * summary.step)} – ${seconds(column.end * summary.step)}`;
  return `${words} ${Math.ceil(meanIn(shares, column))} % of the time\n${when}`;
}

/** Draws a cell for each class of latencies, in the color of its prevailing outcome. `y` places microseconds. */
export function drawLatencies(plot: Plot, summary: Summary, y: (micros: number) => number): void {
  const { pen, colors } = plot;
  const palette = [colors.ok, colors.fail, colors.unknown];
  for (const { left, first, end } of columnsOf(plot, summary, COLUMN)) {
    const byOutcome = summary.latencies.map((histograms) => countsIn(histograms.slice(first, end)));
    for (const number of byOutcome[0]?.keys() ?? []) {
      const counts = byOutcome.map((ofOutcome) => ofOutcome[number] ?? 0);
      const most = Math.max(...counts);
      if (most === 0) continue;
      const top = Math.round(y(latencyOf(number + 1)));
      pen.fillStyle = palette[prevailing(counts)] ?? colors.ok;
      pen.globalAlpha = Math.min(1, 0.3 + (0.7 * Math.log(most)) / Math.log(DARKEST));
      pen.fillRect(left, top, COLUMN, Math.max(1, Math.round(y(latencyOf(number))) - top));
    }
  }
  pen.globalAlpha = 1;
}

/** A quantile of the successful operations in windows of `width` pixels that have at least `least` of them. */
export function quantileLine(plot: Plot, summary: Summary, q: number, width: number, least: number): readonly Point[] {
  const [ofOk = []] = summary.latencies;
  return columnsOf(plot, summary, width).map(({ left, first, end }) => ({
    x: left + width / 2,
    y: quantileIn(countsIn(ofOk.slice(first, end)), q, least),
  }));
}

/** The shortest and the longest latency of the run, roughly, in microseconds. */
export function latencyRange({ latencies }: Summary): readonly number[] {
  const counts = countsIn(latencies.flat());
  return [0, 1].flatMap((q) => quantileIn(counts, q) ?? []);
}

/** Shades the parts of the rows of operations that the page lacks. */
export function shadeGaps(plot: Plot, top: number): void {
  const { pen, colors, view, x, height } = plot;
  const parts = summaryParts(view);
  drawWithin(plot, parts, () => {
    pen.fillStyle = colors.panel;
    pen.fillRect(0, top, plot.width, height - top);
    pen.fillStyle = colors.soft;
    for (const { from, to } of parts) {
      const wordings = ['The page has only the summary of this time.', 'only in summary'];
      const text = labelFor(plot, wordings.slice(Number(x(to) - x(from) < 300)), x(to) - x(from));
      pen.fillText(text, (x(from) + x(to) - pen.measureText(text).width) / 2, top + 12);
    }
  });
}

/** Marks the stretches that the page has in full. Those with a finding have its color. */
export function markStretches({ pen, colors, view, x, left }: Plot, top: number, height: number): void {
  for (const stretch of view.run.abridged?.stretches ?? []) {
    const width = Math.max(MARK, x(stretch.to) - Math.max(left, x(stretch.from)));
    pen.fillStyle = hasFinding(view.run, stretch) ? colors.bad : colors.link;
    if (stretch.to >= view.from) pen.fillRect(Math.max(left, x(stretch.to) - width), top, width, height);
  }
}

/** The marked stretch at a point, which a click opens. */
export function stretchAt({ view, time }: Plot, x: number): Hit {
  const { abridged, total } = view.run;
  const range = abridged?.stretches.find(({ from, to }) => from <= time(x + 2 * MARK) && time(x - MARK) <= to);
  if (range !== undefined) return { range, words: `${seconds(range.from)} – ${seconds(range.to)}\nClick to open` };
  const all = plural(abridged?.summary.operations ?? total, 'operation');
  return { words: `The page has ${showCount(total)} of ${all}, in the marked stretches` };
}

function hasFinding({ findings, start }: Plot['view']['run'], { from, to }: Range): boolean {
  return findings.some(({ culprit }) => from <= (start[culprit] ?? -1) && (start[culprit] ?? -1) <= to);
}
