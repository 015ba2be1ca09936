import { html, type Markup, type Part } from '../../runner/report/html/escape.js';
import type { Axis } from './axis.js';

export interface Point {
  readonly x: number;
  /** Null if nothing was measured, which leaves a gap in the line. */
  readonly y: number | null;
  /** The tooltip. A point that has one is drawn as a dot. */
  readonly label?: string;
  /** The CSS class of the dot. */
  readonly look?: string | undefined;
}

/** A range on an axis. */
export interface Range {
  readonly from: number;
  readonly to: number;
  readonly label?: string;
  /** For a range that stands for many faults, the share of its time in which any was active. */
  readonly share?: number;
}

interface Line {
  readonly points: readonly Point[];
  /** A CSS class. */
  readonly look?: string;
  /** The periods with active faults. They are shaded; with several lines, each gets a strip above the chart. */
  readonly faults?: readonly Range[];
}

export interface LineChart {
  readonly title: string;
  /** How to read it: "higher is better". */
  readonly hint: string;
  /** The main figures, below the title. */
  readonly summary?: Part;
  readonly x: Axis;
  readonly y: Axis;
  readonly lines: readonly Line[];
  /** A range of values to shade. */
  readonly usual?: Range | undefined;
}

/** Pixels from one strip of faults to the next. */
const STRIP = 6;

/** A chart as inline SVG. Positions are percentages, so it fills any width while its text keeps its size. */
export function lineChart(chart: LineChart): Markup {
  const { title, hint, summary, x, y, lines, usual } = chart;
  const caption = html`<figcaption><b>${title}</b> <span class="meta">${hint}</span><p>${summary}</p></figcaption>`;
  if (valuesOf(lines).length === 0)
    return html`<figure class="plot">${caption}<p class="meta">Nothing was measured.</p></figure>`;
  const rows = y.ticks.map(({ value, label }) => {
    const top = down(y, value);
    return html`<line x2="100%" y1="${top}%" y2="${top}%"/>
      <text x="-8" y="${top}%" dy="4" text-anchor="end">${label}</text>`;
  });
  const columns = x.ticks.map(({ value, label }) => {
    const left = across(x, value);
    return html`<line x1="${left}%" x2="${left}%" y1="100%" y2="104%"/>
      <text x="${left}%" y="100%" dy="20" text-anchor="middle">${label}</text>`;
  });
  const band =
    usual &&
    html`<rect class="usual" width="100%" y="${down(y, usual.to)}%"
      height="${(down(y, usual.from) - down(y, usual.to)).toFixed(2)}%"/>`;
  const hasStrips = lines.length > 1 && lines.some(({ faults = [] }) => faults.length > 0);
  const stripLabel = hasStrips && html`<text x="-8" y="${-2 * STRIP}" text-anchor="end">faults</text>`;
  const extent = ({ ticks }: Axis): string => `from ${ticks[0]?.label ?? ''} to ${ticks.at(-1)?.label ?? ''}`;
  return html`<figure class="plot">${caption}
    <svg role="img" aria-label="${title}: line chart ${extent(x)}, on a scale ${extent(y)}">
      ${band}${stripLabel}${rows}${columns}${lines.map((line, i) => drawLine(chart, line, i))}</svg></figure>`;
}

/** All measured values of some lines. */
export function valuesOf(lines: readonly Line[]): readonly number[] {
  return lines.flatMap(({ points }) => points.flatMap(({ y }) => y ?? []));
}

function drawLine({ x, y, lines }: LineChart, { points, look, faults = [] }: Line, number: number): Markup {
  const height = lines.length > 1 ? html`y="${(number - lines.length - 1.5) * STRIP}" height="4"` : html`height="100%"`;
  const shade = ({ from, to, label, share = 1 }: Range): Markup => html`<rect x="${across(x, from)}%" ${height}
    fill-opacity="${share}" width="${(across(x, to) - across(x, from)).toFixed(2)}%"><title>${label}</title></rect>`;
  const isGap = (i: number): boolean => (points[i]?.y ?? null) === null;
  const path = points.map(
    (point, i) => point.y !== null && `${isGap(i - 1) ? 'M' : 'L'}${across(x, point.x)} ${down(y, point.y)}`,
  );
  const dot = (point: Point, i: number): Part =>
    point.y !== null &&
    (point.label !== undefined || (isGap(i - 1) && isGap(i + 1))) &&
    html`<circle class="${point.look}" cx="${across(x, point.x)}%" cy="${down(y, point.y)}%"
      r="${point.look === undefined ? 2 : 4}"><title>${point.label}</title></circle>`;
  return html`<g class="${look}"><g class="in-force">${faults.map(shade)}</g>
    <svg viewBox="0 0 100 100" preserveAspectRatio="none"><path d="${path}"/></svg>${points.map(dot)}</g>`;
}

function across(axis: Axis, value: number): number {
  return percent(axis.place(value));
}

function down(axis: Axis, value: number): number {
  return percent(1 - axis.place(value));
}

function percent(share: number): number {
  return Math.round(Math.min(1, Math.max(0, share)) * 10_000) / 100;
}
