import { D3Node, type ContinuousScale, type SvgSelection } from 'd3-node';
import { NS_PER_S } from '../../../src/time/clock.js';
import type { Spans } from '../../analysis/spans.js';
import { clockStep, MOST_SECONDS, showClock } from './clock-time.js';
import { MOST_SPANS, sharesOf } from './shares.js';

/** Size of a chart in pixels, and the room around its plot. */
export const SIZE = { width: 960, height: 330, left: 64, right: 16, top: 40, bottom: 46 } as const;

const LEGEND_LEFT = 250;
const TICKS = 10;
/** The width of a band that stands for many faults, in pixels. */
const SHARE_PX = 4;

/** Colors that tell lines apart, light and dark. Red and green are reserved for findings and for ok. */
const SERIES = [
  ['#0072b2', '#56b4e9'],
  ['#6f42c1', '#b392f0'],
  ['#007c80', '#39c5bb'],
  ['#a8467f', '#e79bc6'],
  ['#8a6200', '#e6b000'],
  ['#1b1f24', '#e6edf3'],
  ['#2b8fc7', '#9ad2f5'],
] as const;

/** The CSS classes of the nth line. Lines differ by color first, then by dash pattern. */
export function seriesClass(number: number): string {
  return [`s${number % SERIES.length}`, ['', ' second', ' third'][Math.floor(number / SERIES.length) % 3]].join('');
}

/**
 * The look of every chart, light and dark. The colors are those of the pages (parts/colors.css); outcomes also
 * differ in shape or dash. All rules are below `.fl-chart`, so that a page may hold the chart too.
 */
const CHART_STYLE = `
.fl-chart { --paper: #fff; --ink: #1b1f24; --soft: #57606a; --grid: #d9dee3; --band: #7a5ea8; --ok: #1a7538;
  --fail: #626b75; --info: #946200; font: 12px system-ui, sans-serif; }
@media (prefers-color-scheme: dark) {
  .fl-chart { --paper: #0d1117; --ink: #e6edf3; --soft: #9aa4af; --grid: #30363d; --band: #b79be6; --ok: #56c278;
    --fail: #919ba6; --info: #e8b84a; }
}
.fl-chart text { fill: var(--soft); }
.fl-chart .title { fill: var(--ink); font-weight: 600; font-size: 14px; }
.fl-chart .grid { stroke: var(--grid); fill: none; }
.fl-chart .band { fill: var(--band); opacity: .13; }
.fl-chart .edge { stroke: var(--band); stroke-width: 3; }
.fl-chart .ok { fill: var(--ok); }
.fl-chart .fail { fill: var(--fail); }
.fl-chart .info { fill: var(--info); }
.fl-chart .line { fill: none; stroke-width: 1.8; stroke: var(--ink); }
.fl-chart .line.ok { stroke: var(--ok); }
.fl-chart .line.fail { stroke: var(--fail); stroke-dasharray: 6 3; }
.fl-chart .line.info { stroke: var(--info); stroke-dasharray: 2 2; }
.fl-chart .zero { stroke: var(--soft); fill: none; }
.fl-chart text.tag { paint-order: stroke; stroke: var(--paper); stroke-width: 3px; stroke-linejoin: round;
  font-size: 11px; }
.fl-chart text.kind { font-size: 10px; }
.fl-chart .series { fill: none; stroke-width: 2; }
.fl-chart .series.second { stroke-dasharray: 7 3; }
.fl-chart .series.third { stroke-dasharray: 2 2; }
.fl-chart .p99 { stroke-dasharray: 5 3; }
.fl-chart .faint { opacity: .35; }
.fl-chart .half { opacity: .65; }
${SERIES.map(([light], i) => seriesStyle(i, light)).join('')}
@media (prefers-color-scheme: dark) { ${SERIES.map(([, dark], i) => seriesStyle(i, dark)).join('')} }`;

function seriesStyle(number: number, color: string): string {
  return `.fl-chart .series.s${number} { stroke: ${color}; } .fl-chart text.s${number} { fill: ${color}; }\n`;
}

type Attributes = Readonly<Record<string, string | number>>;

/** An SVG to draw in, with its time axis. */
export interface Frame {
  readonly svg: SvgSelection;
  readonly node: D3Node;
  /** Nanoseconds to pixels. */
  readonly x: ContinuousScale;
  readonly end: number;
}

/** The texts around a plot. */
export interface FrameText {
  readonly title: string;
  /** For screen readers. */
  readonly description: string;
  /** The meaning of the shaded bands. Defaults to `active faults`. */
  readonly shaded?: string;
}

/** A legend entry. It draws its own sample in a box of 18 by 10 pixels at (x, y). */
export interface LegendEntry {
  readonly label: string;
  readonly sample: (x: number, y: number) => void;
}

/** Starts a chart with its title, a time axis, and bands for the faults. */
export function frame({ title, description, shaded = 'active faults' }: FrameText, spans: Spans): Frame {
  const node = new D3Node();
  const end = Math.max(spans.end, 1);
  const svg = node.createSVG(SIZE.width, SIZE.height, {
    viewBox: `0 0 ${SIZE.width} ${SIZE.height}`,
    role: 'img',
    class: 'fl-chart',
    'aria-label': `${title}. ${description}`,
  });
  svg.append('style').text(CHART_STYLE);
  draw(svg, 'text', { class: 'title', x: SIZE.left, y: 18 }, title);
  const x = node.d3
    .scaleLinear()
    .domain([0, end])
    .range([SIZE.left, SIZE.width - SIZE.right]);
  const chart = { svg, node, x, end };
  const areMany = spans.faults.length > MOST_SPANS;
  if (areMany) drawFaultShares(chart, spans);
  else drawFaults(chart, spans);
  drawTimeAxis(chart, areMany ? `the share of the time with ${shaded}` : shaded);
  return chart;
}

/** Appends an element. */
export function draw(parent: SvgSelection, tag: string, attributes: Attributes, text?: string): void {
  const element = parent.append(tag);
  for (const [name, value] of Object.entries(attributes)) element.attr(name, value);
  if (text !== undefined) element.text(text);
}

/** Appends a path. */
export function drawPath(parent: SvgSelection, className: string, d: string): void {
  draw(parent, 'path', { class: className, d });
}

/** A legend entry whose sample is a line. */
export function lineEntry(svg: SvgSelection, label: string, className: string): LegendEntry {
  return { label, sample: (x, y) => drawPath(svg, className, `M${x} ${y + 5}h18`) };
}

/** Horizontal lines with their labels left of the plot. */
export function drawGrid(svg: SvgSelection, ticks: readonly { readonly y: number; readonly label: string }[]): void {
  const right = SIZE.width - SIZE.right;
  drawPath(svg, 'grid', ticks.map(({ y }) => `M${SIZE.left} ${y.toFixed(1)}H${right}`).join(''));
  for (const { y, label } of ticks)
    draw(svg, 'text', { x: SIZE.left - 8, y: (y + 4).toFixed(1), 'text-anchor': 'end' }, label);
}

/** Draws the legend to the right of the title. */
export function drawLegend(svg: SvgSelection, entries: readonly LegendEntry[]): void {
  let x = LEGEND_LEFT;
  for (const { label, sample } of entries) {
    sample(x, 9);
    draw(svg, 'text', { x: x + 24, y: 18 }, label);
    x += entryWidth(label);
  }
}

/** How many of these labels the legend can show, with room for "and 10 more". */
export function fittingInLegend(labels: readonly string[]): number {
  const room = SIZE.width - LEGEND_LEFT - entryWidth('and 10 more');
  return Math.floor(room / Math.max(...labels.map(entryWidth)));
}

function entryWidth(label: string): number {
  return 40 + label.length * 6.6;
}

function drawFaults({ svg, x }: Frame, { faults }: Spans): void {
  const bottom = SIZE.height - SIZE.bottom;
  const group = svg.append('g');
  for (const { from, to, label } of faults) {
    const width = Math.max(1, x(to) - x(from));
    const band = group.append('g');
    band.append('title').text(label);
    draw(band, 'rect', {
      class: 'band',
      x: x(from).toFixed(1),
      y: SIZE.top,
      width: width.toFixed(1),
      height: bottom - SIZE.top,
    });
    drawPath(band, 'edge', `M${x(from).toFixed(1)} ${SIZE.top}h${width.toFixed(1)}`);
  }
}

/** Shades each column from the bottom, up to the share of its time in which a fault was active. */
function drawFaultShares({ svg, x, end }: Frame, { faults }: Spans): void {
  const bottom = SIZE.height - SIZE.bottom;
  const columns = (x(end) - x(0)) / SHARE_PX;
  const steps = sharesOf(faults, end / columns, columns).map(
    (share) => `V${(bottom - (share / 100) * (bottom - SIZE.top)).toFixed(1)}h${SHARE_PX}`,
  );
  drawPath(svg, 'band', `M${x(0)} ${bottom}${steps.join('')}V${bottom}z`);
}

function drawTimeAxis({ svg, node, x, end }: Frame, shaded: string): void {
  const bottom = SIZE.height - SIZE.bottom;
  const seconds = end / NS_PER_S;
  const isLong = seconds > MOST_SECONDS;
  const ticks = isLong ? clockTicks(seconds) : node.d3.scaleLinear().domain([0, seconds]).ticks(TICKS);
  const across = (tick: number): string => x(tick * NS_PER_S).toFixed(1);
  drawPath(svg, 'grid', ticks.map((tick) => `M${across(tick)} ${SIZE.top}V${bottom + 4}`).join(''));
  for (const tick of ticks) {
    const label = isLong ? showClock(tick) : String(tick);
    draw(svg, 'text', { x: across(tick), y: bottom + 18, 'text-anchor': 'middle' }, label);
  }
  const middle = (SIZE.left + SIZE.width - SIZE.right) / 2;
  const caption = `${isLong ? 'time' : 'time in seconds'}; shaded: ${shaded}`;
  draw(svg, 'text', { x: middle, y: SIZE.height - 8, 'text-anchor': 'middle' }, caption);
}

function clockTicks(seconds: number): readonly number[] {
  const step = clockStep(seconds / TICKS);
  return Array.from({ length: Math.floor(seconds / step) + 1 }, (_, n) => n * step);
}
