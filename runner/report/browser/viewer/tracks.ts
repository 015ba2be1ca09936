import type { Track } from './format.js';
import { labelFor, PADDING, writeOnPaper } from './labels.js';
import { seconds } from './load.js';
import { drawLine, drawWithin, innerWidth, type Colors, type Plot } from './plot.js';
import { fullParts, summaryParts } from './stretches.js';
import { drawShares, shareWords } from './summary.js';

/** The height of a track in pixels, and of its bars. */
export const TRACK = 20;
const BAR = 16;
const THIN_BAR = 4;

/** The colors of a bar and of its label, by the kind of span. */
const LOOKS: Readonly<Record<string, readonly [keyof Colors, keyof Colors]>> = {
  phase: ['phase', 'ink'],
  leader: ['leader', 'ink'],
  leads: ['link', 'paper'],
  follows: ['phase', 'ink'],
  admin: ['admin', 'ink'],
  hit: ['cutoff', 'ink'],
  killed: ['killed', 'on-killed'],
  paused: ['paused', 'paper'],
  'cut off': ['cutoff', 'ink'],
  'partly cut': ['partly', 'ink'],
  disturbed: ['disturbed', 'ink'],
  starting: ['phase', 'ink'],
};

const EMPTY: Readonly<Record<Track['group'], string>> = {
  phase: 'none',
  leader: 'none known',
  admin: 'no call',
  fault: 'none',
  hit: 'none cut or held',
  role: 'no role was seen',
  node: 'no fault aimed at it',
};

/** What the spans of a track mean, and their color, where only their share of the time is shown. */
const SHARES: Readonly<Record<Track['group'], readonly [string, keyof Colors]>> = {
  phase: ['in a phase', 'phase'],
  leader: ['known', 'leader'],
  admin: ['a call was running', 'admin'],
  fault: ['active', 'cutoff'],
  hit: ['cut or held', 'cutoff'],
  role: ['led', 'link'],
  node: ['under a fault', 'paused'],
};

/** A stretch of pixels in which one span is on top, or none. */
interface Piece {
  readonly left: number;
  readonly width: number;
  readonly span: Track['spans'][number] | undefined;
}

/** Draws a row of phases, leaders or faults, or the roles or states of a node. */
export function drawTrack(plot: Plot, track: Track, rowTop: number): void {
  const { pen, colors, view } = plot;
  const { shares, group } = track;
  const top = rowTop + (TRACK - BAR) / 2;
  if (shares === undefined) return drawSpans(plot, track, top);
  const [, color] = SHARES[group];
  pen.fillStyle = colors[color];
  drawWithin(plot, summaryParts(view), () => drawShares(plot, shares, top, BAR));
  drawWithin(plot, fullParts(view), () => drawSpans(plot, track, top));
}

/** The line that shows through wherever a node's row is empty. */
export function drawBaseline(plot: Plot, rowTop: number): void {
  plot.pen.fillStyle = plot.colors.rule;
  plot.pen.fillRect(plot.left, rowTop + TRACK / 2 - 1, innerWidth(plot), 2);
}

/** Draws the states of a node as thin bars without labels. */
export function drawStrip(plot: Plot, track: Track, top: number): void {
  const { pen, colors, view } = plot;
  const { shares } = track;
  pen.fillStyle = colors.paused;
  if (shares !== undefined) drawWithin(plot, summaryParts(view), () => drawShares(plot, shares, top, THIN_BAR));
  drawWithin(plot, shares === undefined ? [view] : fullParts(view), () => {
    for (const { left, width, span } of piecesOf(plot, track)) {
      const [fill] = LOOKS[span?.[3] ?? ''] ?? [];
      if (fill === undefined) continue;
      pen.fillStyle = colors[fill];
      pen.fillRect(left, top, width, THIN_BAR);
    }
    drawLeading(plot, track, top);
  });
}

function drawSpans(plot: Plot, track: Track, top: number): void {
  const { pen, colors } = plot;
  const y = top + BAR / 2;
  for (const { left, width, span } of piecesOf(plot, track)) {
    if (span !== undefined) {
      const [, , label, kind] = span;
      const [fill, ink] = LOOKS[kind] ?? ['fault', 'ink'];
      pen.fillStyle = colors[fill];
      pen.fillRect(left, top, width, BAR);
      pen.strokeStyle = track.group === 'role' ? colors.rule : colors.soft;
      pen.lineWidth = 0.7;
      pen.strokeRect(left + 0.5, top + 0.5, width - 1, BAR - 1);
      pen.fillStyle = colors[ink];
      if (width > 4 * PADDING) pen.fillText(labelFor(plot, wordingsOf(track, label), width), left + PADDING, y);
    } else if (track.group === 'leader') {
      drawLine(
        plot,
        [left, left + width].map((end) => ({ x: end, y: y + 0.5 })),
        colors.soft,
        [1, 3],
        1,
      );
      const text = labelFor(plot, [EMPTY.leader], width);
      writeOnPaper(plot, text, left + (width - pen.measureText(text).width) / 2, y, colors.soft);
    }
  }
  drawLeading(plot, track, top + BAR - 2);
}

/** The leader's line stays visible whatever else happens to the node. */
function drawLeading({ pen, colors, view, x }: Plot, { spans }: Track, top: number): void {
  pen.fillStyle = colors.link;
  for (const [from, to, , kind] of spans)
    if (kind === 'leading' && to >= view.from && from <= view.to)
      pen.fillRect(x(from), top, Math.max(2, x(to) - x(from)), 3);
}

/** Later spans cover earlier ones. Only the uncovered parts are drawn, so no label is half hidden. */
function piecesOf({ view, x, left, right }: Plot, { spans }: Track): readonly Piece[] {
  const onTop = new Int32Array(right).fill(-1);
  spans.forEach(([from, to, , kind], n) => {
    if (to < view.from || from > view.to || kind === 'leading') return;
    const start = Math.max(left, Math.round(x(from)));
    onTop.fill(n, start, Math.max(start + 2, Math.round(x(to))));
  });
  const pieces: Piece[] = [];
  for (let start = left, end = left + 1; end <= right; end++) {
    if (onTop[end] === onTop[start]) continue;
    pieces.push({ left: start, width: end - start, span: spans[onTop[start] ?? -1] });
    start = end;
  }
  return pieces;
}

/** For example "bridge: n1, n2 (stall)", "bridge: n1, n2" and "bridge". */
function wordingsOf({ label: name, group }: Track, label: string): readonly string[] {
  if (group === 'role') return [label, label.replace(/, term .*/, ''), label.replace(/(,| in ).*/, '')];
  const full = group === 'node' ? label.replace(/ \(.*/, '') : withoutName(label, name);
  const [, side] = /^(.*) cut off from /.exec(full) ?? [];
  if (side !== undefined) return [full, full.replaceAll(/ \(.*?\)/g, ''), side, side.replace(/ \(.*/, '')];
  // A scene of a steered election says more than the name of its sequence.
  return [full, full.replace(name === 'race' ? /^.*?: / : / \(.*/, ''), full.replace(/(:| \().*/, '')];
}

/** The head of a row says "partition" already, so "partition: a cut off from b" needs only its second part. */
function withoutName(label: string, name: string): string {
  const prefix = [`${name}: `, `${name} `].find((text) => label.startsWith(text)) ?? '';
  return label.slice(prefix.length);
}

/** The tooltip of a track at a point where it is drawn in summary. Undefined at other points. */
export function summaryWords(plot: Plot, { label, group, shares }: Track, x: number): string | undefined {
  const [words] = SHARES[group];
  return shares && shareWords(plot, shares, x, `${label}: ${words}`);
}

/** What a track shows between two times, for its tooltip. */
export function trackWords({ label, group, spans }: Track, start: number, end: number): string {
  const touched = spans.filter(([from, to]) => from <= end && start <= to);
  if (touched.length === 0) return `${label}: ${EMPTY[group]}`;
  return touched.map(([from, to, words]) => `${label}: ${words}\n${seconds(from)} – ${seconds(to)}`).join('\n');
}
