import { drawMarks, drawRow, hatchOf } from './bars.js';
import { isEmpty } from './filter.js';
import { nameRow } from './labels.js';
import { drawLane, lanesOf, laneWords } from './lanes.js';
import { describe, seconds } from './load.js';
import {
  clipped,
  drawCursor,
  drawFaultBands,
  drawFolds,
  drawLine,
  drawTimeGrid,
  type Hit,
  type Panel,
  type Plot,
  type Seen,
} from './plot.js';
import { drawProof, proofAt, proofHeight } from './proof.js';
import { firstAt, processesOf, type Row } from './rows.js';
import { drawRuler, rulerHeight } from './ruler.js';
import { fullParts } from './stretches.js';
import { markStretches, shadeGaps, stretchAt } from './summary.js';
import { TRACK } from './tracks.js';

/** Pixels: how far the pointer may miss a bar, the gap below the tracks, and all rows of operations together. */
const REACH = 4;
const GAP = 8;
const ROWS = 400;
/** A narrower margin, in pixels, has no room for the word "process". */
const WIDE_MARGIN = 100;
/** Nor has any margin beside a number with more characters than this. */
const LONG_NUMBER = 5;

/** From the top: the time axis, the selected finding's proof, phases, leaders, faults, nodes, and all operations. */
export function timelinePanel(): Panel {
  return {
    height: (view) => rowsTop(view) + (showsRows(view) ? view.arrangement.rows.length * rowHeight(view) : TRACK) + 8,
    draw,
    at,
  };
}

/** Where a long run is seen only in summary, one row that marks its stretches replaces those of the operations. */
function showsRows(view: Seen): boolean {
  return fullParts(view).length > 0 || view.finding !== undefined || !isEmpty(view.filter);
}

function rowHeight({ arrangement }: Seen): number {
  return Math.max(7, Math.min(16, Math.floor(ROWS / Math.max(1, arrangement.rows.length))));
}

function tracksTop(view: Seen): number {
  return rulerHeight(view) + proofHeight(view);
}

function rowsTop(view: Seen): number {
  return tracksTop(view) + (lanesOf(view.tracks).at(-1)?.bottom ?? 0) + GAP;
}

function draw(plot: Plot): void {
  const { view } = plot;
  const rows = showsRows(view) ? view.arrangement.rows : [];
  const hatch = hatchOf(plot);
  const proof = new Set(view.finding?.operations);
  const top = rowsTop(view);
  const height = rowHeight(view);
  clipped(plot, () => {
    if (showsRows(view)) shadeGaps(plot, top);
    else markStretches(plot, top, TRACK);
    drawFaultBands(plot, top);
    drawTimeGrid(plot, rulerHeight(view) - 6);
    drawFolds(plot, rulerHeight(view) - 6);
    drawIncident(plot);
    drawProof(plot, rulerHeight(view), hatch);
    for (const lane of lanesOf(view.tracks)) drawLane(plot, lane, tracksTop(view));
    rows.forEach((row, n) => drawRow(plot, row, top + n * height, height, hatch));
    rows.forEach((row, n) => drawMarks(plot, row, top + n * height, height, proof));
    drawCursor(plot);
  });
  drawRuler(plot);
  nameRows(plot);
}

/** A line through all lanes at the moment when it went wrong. */
function drawIncident(plot: Plot): void {
  const { view, colors, x, height } = plot;
  const time = view.run.incident?.time;
  if (time === undefined) return;
  const ends = [tracksTop(view), height].map((y) => ({ x: Math.round(x(time)) + 0.5, y }));
  drawLine(plot, ends, colors.bad, [3, 3], 1);
}

function nameRows(plot: Plot): void {
  const { pen, colors, view } = plot;
  if (view.finding !== undefined) {
    nameRow(plot, 'proof', rulerHeight(view) + 8, colors.bad);
    pen.fillStyle = colors.rule;
    pen.fillRect(0, tracksTop(view) - 3, plot.width, 1);
  }
  for (const { track, top } of lanesOf(view.tracks))
    nameRow(plot, track.label, tracksTop(view) + top + TRACK / 2, colors.ink);
  if (!showsRows(view)) return nameRow(plot, 'in full', rowsTop(view) + TRACK / 2, colors.ink);
  let free = 0;
  view.arrangement.rows.forEach((row, n) => {
    const y = rowsTop(view) + (n + 0.5) * rowHeight(view);
    if (!row.first || y < free) return;
    nameRow(plot, rowName(plot, row), y, colors.soft);
    free = y + 12;
  });
}

function rowName({ view, left }: Plot, row: Row): string {
  if (view.arrangement.grouping !== 'client') return row.label;
  const processes = processesOf(view.run, row, view);
  return `${left < WIDE_MARGIN || processes.length > LONG_NUMBER ? 'p' : 'process '}${processes}`;
}

function at(x: number, y: number, plot: Plot): Hit | undefined {
  const { view, time } = plot;
  if (x < plot.left) return undefined;
  if (y < rulerHeight(view)) {
    const fold = view.axis.folds.find(({ from, to }) => from <= time(x + REACH) && time(x - REACH) <= to);
    return fold && { words: `Folded: ${seconds(fold.from)} – ${seconds(fold.to)}\nClick to unfold`, isFold: true };
  }
  const depth = y - tracksTop(view);
  const lane = lanesOf(view.tracks).find(({ top, bottom }) => top <= depth && depth < bottom);
  if (lane !== undefined) return { words: laneWords(plot, lane, x, REACH) };
  if (!showsRows(view)) return stretchAt(plot, x);
  const row = view.arrangement.rows[Math.floor((y - rowsTop(view)) / rowHeight(view))];
  const operation = row === undefined ? proofAt(plot, x, y - rulerHeight(view)) : nearest(plot, row, x);
  return operation === undefined ? undefined : { operation, words: describe(view.run, operation) };
}

/** The matching operation of a row that is nearest to `x`. */
function nearest(plot: Plot, row: Row, x: number): number | undefined {
  const { run, matches } = plot.view;
  let best: number | undefined;
  let least = REACH;
  for (let n = firstAt(run, row, plot.time(x - REACH)); n < row.operations.length; n++) {
    const i = row.operations[n] ?? 0;
    const left = plot.x(run.start[i] ?? 0);
    if (left > x + REACH) break;
    const away = Math.max(0, left - x, x - plot.x(run.stop[i] ?? 0));
    if (matches[i] === 1 && away < least) {
      least = away;
      best = i;
    }
  }
  return best;
}
