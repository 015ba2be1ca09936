import type { ContinuousScale } from 'd3-node';
import type { History } from '../../../src/history/history.js';
import { firstPosition } from '../../../src/history/operation-list.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { forEachCompleted, OUTCOME_WORDS, OUTCOMES, type Outcome } from './completed.js';
import { drawPath, lineEntry, drawGrid, drawLegend, frame, SIZE, type Frame } from './frame.js';
import { prevailing } from './histogram.js';
import { quantile } from './quantile.js';

/** Side of a cell in pixels: points within one cell are drawn once, so that a chart of any history stays small. */
const CELL = 5;
/** Failed and unknown operations are drawn at full opacity if they fill at most this many cells. */
const RARE = 300;
/** With more operations than this, marks would cover each other, so each cell shows only its prevailing outcome. */
const CROWDED = 100_000;
const FLOOR_MS = 0.01;
const WINDOWS = 60;
/** Fewer operations than this in a window say nothing about its p99. */
const MIN_SAMPLES = 10;

/**
 * Returns an SVG chart of each completed operation's latency against its invocation time, on a log scale, with the
 * median and 99th percentile for each 60th of the run. Points are merged into cells, darker the more there are. No cell
 * is dropped, so the slowest is always visible.
 */
export function latencyChart({ recorded, spans }: AnalyzedHistory): string {
  const chart = frame(
    { title: 'Latency', description: 'Latency of each operation by invocation time, on a log scale.' },
    spans,
  );
  const { bottom, top } = rangeOf(recorded);
  const y = chart.node.d3
    .scaleLog()
    .domain([10 ** Math.floor(Math.log10(bottom)), 10 ** Math.ceil(Math.log10(top * 1.01))])
    .range([SIZE.height - SIZE.bottom, SIZE.top]);
  drawGrid(chart.svg, decades(y));
  const cells = cellsOf(recorded, chart, y);
  const crowding = recorded.table.size > CROWDED ? recorded.table.size / (CROWDED / 10) : 1;
  OUTCOMES.forEach((outcome, n) => drawPoints(chart, cells[n] ?? [], outcome, crowding));
  const windows = quantilesOf(recorded, chart.end);
  drawQuantile(
    chart,
    y,
    windows.map((window) => window?.p50),
    'line p50',
  );
  drawQuantile(
    chart,
    y,
    windows.map((window) => window?.p99),
    'line p99',
  );
  legend(chart);
  return chart.node.svgString();
}

function latencyMs(invoked: number, ended: number): number {
  return Math.max(FLOOR_MS, (ended - invoked) / NS_PER_MS);
}

/** The latencies that the scale must have room for, in milliseconds. */
function rangeOf(history: History): { readonly bottom: number; readonly top: number } {
  const range = { bottom: Infinity, top: 1 };
  forEachCompleted(history, (_outcome, invoked, ended) => {
    range.bottom = Math.min(range.bottom, latencyMs(invoked, ended));
    range.top = Math.max(range.top, latencyMs(invoked, ended));
  });
  return { bottom: Math.min(range.bottom, range.top / 10), top: range.top };
}

function decades(y: ContinuousScale): readonly { readonly y: number; readonly label: string }[] {
  return y
    .ticks(8)
    .filter((ms) => Math.abs(Math.log10(ms) - Math.round(Math.log10(ms))) < 1e-9)
    .map((ms) => ({ y: y(ms), label: ms >= 1000 ? `${ms / 1000} s` : `${ms} ms` }));
}

/** The number of a cell, and how many points it has. */
type Cell = readonly [cell: number, count: number];

/** The cells that have points, for each outcome. */
function cellsOf(history: History, { x, end }: Frame, y: ContinuousScale): readonly (readonly Cell[])[] {
  // A call of a scale for each of millions of operations would take most of the time.
  const left = x(0);
  const perNs = (x(end) - left) / end;
  const atOneMs = y(1);
  const perDecade = y(10) - atOneMs;
  const cellCount = (SIZE.width / CELL + 1) * SIZE.height;
  const outcomes = OUTCOMES.map(() => ({ counts: new Uint32Array(cellCount), used: [] as number[] }));
  forEachCompleted(history, (outcome, invoked, ended) => {
    const { counts, used } = outcomes[outcome] as (typeof outcomes)[number];
    const across = Math.round((left + invoked * perNs) / CELL);
    const down = Math.round((atOneMs + Math.log10(latencyMs(invoked, ended)) * perDecade) / CELL);
    const cell = across * SIZE.height + down;
    if (counts[cell] === 0) used.push(cell);
    counts[cell] = (counts[cell] as number) + 1;
  });
  const isShown = (outcome: number, cell: number): boolean =>
    history.table.size <= CROWDED || prevailing(outcomes.map(({ counts }) => counts[cell] as number)) === outcome;
  return outcomes.map(({ counts, used }, outcome) =>
    used.filter((cell) => isShown(outcome, cell)).map((cell) => [cell, counts[cell] as number]),
  );
}

/** A cell needs `crowding` times as many points as in a short run to be as dark. */
function drawPoints({ svg }: Frame, cells: readonly Cell[], outcome: Outcome, crowding: number): void {
  const levels = [
    { name: 'faint', holds: (count: number) => count <= crowding },
    { name: 'half', holds: (count: number) => count > crowding && count < 6 * crowding },
    { name: 'full', holds: (count: number) => count >= 6 * crowding },
  ];
  for (const { name, holds } of levels) {
    const path = cells.flatMap(([cell, count]) => (holds(count) ? [mark(outcome, ...place(cell))] : [])).join('');
    const bold = outcome !== 'ok' && cells.length <= RARE;
    if (path !== '') drawPath(svg, bold ? outcome : `${outcome} ${name}`, path);
  }
}

function place(cell: number): [number, number] {
  return [Math.floor(cell / SIZE.height) * CELL, (cell % SIZE.height) * CELL];
}

/** ok: a square; fail: a triangle; unknown: a diamond. */
function mark(outcome: Outcome, x: number, y: number): string {
  switch (outcome) {
    case 'ok':
      return `M${x - 2} ${y - 2}h4v4h-4z`;
    case 'fail':
      return `M${x} ${y - 4}l4 7h-8z`;
    case 'info':
      return `M${x} ${y - 5}l4 5l-4 5l-4 -5z`;
  }
}

/** The quantiles of the successful operations in each window, in milliseconds. Undefined if it has too few. */
function quantilesOf(history: History, end: number): readonly (Readonly<Record<'p50' | 'p99', number>> | undefined)[] {
  const { size, outcome, isLongReader } = history.table;
  const windowOf = (row: number): number => Math.min(WINDOWS - 1, Math.floor((history.invokedAt(row) / end) * WINDOWS));
  const firstRowOf = (window: number): number => firstPosition(size, (row) => windowOf(row) >= window);
  return Array.from({ length: WINDOWS }, (_, window) => {
    const first = firstRowOf(window);
    const latencies = new Float64Array(firstRowOf(window + 1) - first);
    let count = 0;
    for (let row = first; row < first + latencies.length; row++) {
      if (outcome[row] !== OUTCOME.ok || isLongReader(row)) continue;
      latencies[count++] = latencyMs(history.invokedAt(row), history.completedAt(row));
    }
    if (count < MIN_SAMPLES) return undefined;
    const measured = latencies.subarray(0, count);
    return { p50: quantile(measured, 0.5) ?? 0, p99: quantile(measured, 0.99) ?? 0 };
  });
}

function drawQuantile(
  { svg, x, node, end }: Frame,
  y: ContinuousScale,
  values: readonly (number | undefined)[],
  name: string,
): void {
  let part: [number, number][] = [];
  const parts = [part];
  values.forEach((value, i) => {
    if (value !== undefined) part.push([x(((i + 0.5) / WINDOWS) * end), y(value)]);
    else {
      part = [];
      parts.push(part);
    }
  });
  const path = parts
    .map((points) =>
      points.length > 1 ? (node.d3.line()(points.map(([px, py]) => [round(px), round(py)])) ?? '') : '',
    )
    .join('');
  if (path !== '') drawPath(svg, name, path);
}

function round(pixels: number): number {
  return Math.round(pixels * 10) / 10;
}

function legend({ svg }: Frame): void {
  drawLegend(svg, [
    ...OUTCOMES.map((outcome) => ({
      label: OUTCOME_WORDS[outcome],
      sample: (x: number, y: number) => drawPath(svg, outcome, mark(outcome, x + 12, y + 5)),
    })),
    lineEntry(svg, 'median', 'line'),
    lineEntry(svg, 'p99', 'line p99'),
  ]);
}
