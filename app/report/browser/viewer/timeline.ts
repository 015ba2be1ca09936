import type { Track } from './format.js';
import { callText, describe, seconds, type Run } from './load.js';
import {
  clipped,
  drawCursor,
  drawFaultBands,
  drawTimeGrid,
  innerWidth,
  LEFT,
  type Colors,
  type Hit,
  type Panel,
  type Plot,
  type Seen,
} from './plot.js';
import { firstAt, type Row } from './rows.js';
import { clip } from '../../../shared/text.js';

/** Pixels: the time axis, a track, the gap below the tracks; and what all rows of operations may take together. */
const AXIS = 24;
const TRACK = 20;
const GAP = 8;
const ROWS = 560;

/** The timeline: phases, leaders, faults and what they did to the nodes, above the operations in rows. */
export function timelinePanel(): Panel {
  return {
    height: (view) => rowsTop(view) + view.arrangement.rows.length * rowHeight(view) + 8,
    draw,
    at,
  };
}

function rowHeight({ arrangement }: Seen): number {
  return Math.max(7, Math.min(22, Math.floor(ROWS / Math.max(1, arrangement.rows.length))));
}

function rowsTop({ run }: Seen): number {
  return AXIS + run.tracks.length * TRACK + GAP;
}

function draw(plot: Plot): void {
  const { view } = plot;
  const hatch = hatchOf(plot);
  clipped(plot, () => {
    drawFaultBands(plot, rowsTop(view));
    drawTimeGrid(plot, true, AXIS - 6);
    view.run.tracks.forEach((track, n) => drawTrack(plot, track, AXIS + n * TRACK + 2));
    view.arrangement.rows.forEach((row, n) => drawRow(plot, row, rowsTop(view) + n * rowHeight(view), hatch));
    drawMarks(plot);
    drawCursor(plot);
  });
  drawLabels(plot);
}

const STATE_COLORS: Readonly<Record<string, keyof Colors>> = {
  phase: 'phase',
  leader: 'leader',
  fault: 'fault',
  killed: 'killed',
  paused: 'paused',
  'cut off': 'cutoff',
  'partly cut': 'partly',
  disturbed: 'disturbed',
  starting: 'phase',
};

function drawTrack(plot: Plot, { label: name, group, spans }: Track, top: number): void {
  const { pen, colors, view, x } = plot;
  const tall = TRACK - 4;
  if (group === 'node') {
    pen.fillStyle = colors.rule;
    pen.fillRect(LEFT, top + tall / 2 - 1, innerWidth(plot), 2);
  }
  const right = LEFT + innerWidth(plot);
  for (const [from, to, label, kind] of spans) {
    if (to < view.from || from > view.to || kind === 'leading') continue;
    const left = Math.max(LEFT - 2, x(from));
    const width = Math.max(2, Math.min(right + 2, x(to)) - left);
    pen.fillStyle = colors[STATE_COLORS[kind] ?? 'fault'];
    pen.fillRect(left, top, width, tall);
    pen.strokeStyle = colors.soft;
    pen.lineWidth = 0.7;
    pen.strokeRect(left + 0.5, top + 0.5, Math.max(1, width - 1), tall - 1);
    const dark = kind === 'killed' || kind === 'paused';
    const textX = Math.max(left, LEFT);
    const text = group === 'node' ? label.replace(/ \(.*/, '') : label.replace(`${name} `, '');
    write(plot, text, textX, top + tall / 2, Math.min(right, left + width) - textX, dark ? colors.paper : colors.ink);
  }
  // That a node leads is seen whatever else befalls it.
  pen.fillStyle = colors.good;
  for (const [from, to, , kind] of spans)
    if (kind === 'leading' && to >= view.from && from <= view.to)
      pen.fillRect(x(from), top + tall - 3, Math.max(2, x(to) - x(from)), 4);
}

function write({ pen }: Plot, words: string, x: number, y: number, room: number, color: string): void {
  const fit = Math.floor((room - 8) / 6);
  if (room < 26 || fit < 3) return;
  pen.fillStyle = color;
  pen.fillText(clip(words, fit), x + 4, y);
}

/** Operations narrower than two pixels are gathered by column, so that a frame costs little however many there are. */
function drawRow(plot: Plot, row: Row, rowTop: number, hatch: CanvasPattern | string): void {
  const { view, x } = plot;
  const { run, matches } = view;
  const top = rowTop + 1;
  const tall = rowHeight(view) - 2;
  let column = -1;
  let worst = -1;
  let matched = 0;
  const flush = (): void => {
    if (column >= 0) paint(plot, column, 1.5, top, tall, worst, matched === 1, hatch);
    column = -1;
  };
  for (let n = firstAt(run, row, view.from); n < row.operations.length; n++) {
    const i = row.operations[n] ?? 0;
    const start = run.start[i] ?? 0;
    if (start > view.to) break;
    const left = x(start);
    const width = x(run.stop[i] ?? start) - left;
    const outcome = run.outcome[i] ?? 0;
    const match = matches[i] ?? 0;
    if (width >= 2) {
      flush();
      paint(plot, left, width - 0.6, top, tall, outcome, match === 1, hatch);
      if (match === 1 && tall >= 12)
        drawCall(plot, i, Math.max(left, LEFT), top, tall, left + width - Math.max(left, LEFT));
      continue;
    }
    const at = Math.floor(left);
    if (at !== column) {
      flush();
      column = at;
      worst = -1;
      matched = 0;
    }
    // Where operations share a pixel, the outcome that comes later in OUTCOMES is drawn.
    if (match > matched || (match === matched && outcome > worst)) {
      worst = outcome;
      matched = match;
    }
  }
  flush();
}

/** On hatching and half bars words get a ground of their own. */
function drawCall(plot: Plot, i: number, x: number, top: number, tall: number, room: number): void {
  const { pen, colors, view } = plot;
  if (room < 26) return;
  const words = callText(view.run, i);
  const ok = view.run.outcome[i] === 0;
  if (!ok) {
    pen.fillStyle = colors.paper;
    pen.fillRect(x + 2, top + 2, Math.min(room - 4, pen.measureText(words).width + 4), tall - 4);
  }
  write(plot, words, x, top + tall / 2 + 0.5, room, ok ? colors.paper : colors.ink);
}

/** ok: full; fail: the lower half; unknown: hatched; never completed: outlined. What does not match is a pale line. */
function paint(
  { pen, colors }: Plot,
  x: number,
  width: number,
  top: number,
  tall: number,
  outcome: number,
  matched: boolean,
  hatch: CanvasPattern | string,
): void {
  if (!matched) {
    pen.fillStyle = colors.pale;
    pen.fillRect(x, top + tall / 2 - 1, width, 2);
  } else if (outcome === 0) {
    pen.fillStyle = colors.ok;
    pen.fillRect(x, top, width, tall);
  } else if (outcome === 1) {
    pen.fillStyle = colors.fail;
    pen.fillRect(x, top + tall / 2, width, tall / 2);
  } else {
    const color = outcome === 2 ? colors.unknown : colors.open;
    if (outcome === 2) {
      pen.fillStyle = width < 4 ? color : hatch;
      pen.fillRect(x, top, width, tall);
    }
    pen.strokeStyle = color;
    pen.lineWidth = 1;
    pen.strokeRect(x + 0.5, top + 0.5, Math.max(0.5, width - 1), tall - 1);
  }
}

function hatchOf({ pen, colors }: Plot): CanvasPattern | string {
  const tile = document.createElement('canvas');
  tile.width = tile.height = 6;
  const ink = tile.getContext('2d');
  if (ink === null) return colors.unknown;
  ink.strokeStyle = colors.unknown;
  ink.lineWidth = 2;
  for (const shift of [-6, 0, 6]) {
    ink.beginPath();
    ink.moveTo(shift, 6);
    ink.lineTo(shift + 6, 0);
    ink.stroke();
  }
  return pen.createPattern(tile, 'repeat') ?? colors.unknown;
}

/**
 * Operations that findings name get a pointer; those of the chosen finding, and the chosen operation, an outline too.
 */
function drawMarks(plot: Plot): void {
  const { pen, colors, view, x } = plot;
  const { run } = view;
  const tall = rowHeight(view);
  const chosen = new Set(run.anomalies[view.anomaly] ?? []);
  view.arrangement.rows.forEach((row, n) => {
    const top = rowsTop(view) + n * tall;
    for (let at = firstAt(run, row, view.from); at < row.operations.length; at++) {
      const i = row.operations[at] ?? 0;
      const start = run.start[i] ?? 0;
      if (start > view.to) break;
      if ((run.atFault[i] !== 1 || view.matches[i] !== 1) && i !== view.selected) continue;
      const left = x(start);
      pen.fillStyle = colors.bad;
      if (run.atFault[i] === 1) {
        pen.beginPath();
        pen.moveTo(left - 4, top - 3);
        pen.lineTo(left + 4, top - 3);
        pen.lineTo(left, top + 4);
        pen.fill();
      }
      if (!chosen.has(i) && i !== view.selected) continue;
      pen.strokeStyle = chosen.has(i) ? colors.bad : colors.ink;
      pen.lineWidth = 2.5;
      pen.strokeRect(left - 1, top, Math.max(3, x(run.stop[i] ?? start) - left) + 2, tall);
    }
  });
}

function drawLabels({ pen, colors, view }: Plot): void {
  pen.fillStyle = colors.ink;
  view.run.tracks.forEach(({ label }, n) => pen.fillText(clip(label, 15), 8, AXIS + n * TRACK + TRACK / 2));
  pen.fillStyle = colors.soft;
  const tall = rowHeight(view);
  let free = 0;
  view.arrangement.rows.forEach(({ label, first }, n) => {
    const y = rowsTop(view) + n * tall + tall / 2;
    if (!first || y < free) return;
    pen.fillText(clip(label, 15), 8, y);
    free = y + 12;
  });
}

function at(x: number, y: number, plot: Plot): Hit | undefined {
  const { view } = plot;
  const { run } = view;
  if (x < LEFT) return undefined;
  const time = plot.time(x);
  const reach = ((view.to - view.from) / innerWidth(plot)) * 4;
  const track = run.tracks[Math.floor((y - AXIS) / TRACK)];
  if (y >= AXIS && track !== undefined) return { words: trackWords(track, time, reach) };
  const row = view.arrangement.rows[Math.floor((y - rowsTop(view)) / rowHeight(view))];
  if (y < rowsTop(view) || row === undefined) return undefined;
  const operation = nearest(run, row, time, reach, view.matches);
  return operation === undefined ? undefined : { operation, words: describe(run, operation) };
}

function trackWords({ label, group, spans }: Track, time: number, reach: number): string {
  const found = spans.filter(([from, to]) => from - reach <= time && time <= to + reach);
  if (found.length === 0) return `${label}: ${group === 'node' ? 'no fault aimed at it' : 'none'}`;
  return found.map(([from, to, words]) => `${label}: ${words}\n${seconds(from)} – ${seconds(to)}`).join('\n');
}

/** The operation of a row that is nearest to a time, of those that match. */
function nearest(run: Run, row: Row, time: number, reach: number, matches: Uint8Array): number | undefined {
  let best: number | undefined;
  let least = reach;
  for (let n = firstAt(run, row, time - reach); n < row.operations.length; n++) {
    const i = row.operations[n] ?? 0;
    const start = run.start[i] ?? 0;
    if (start > time + reach) break;
    if (matches[i] !== 1) continue;
    const away = Math.max(0, start - time, time - (run.stop[i] ?? start));
    if (away < least) {
      least = away;
      best = i;
    }
  }
  return best;
}
