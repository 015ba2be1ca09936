import { labelFor, PADDING, writeOnPaper } from './labels.js';
import { textOf } from './load.js';
import type { Plot } from './plot.js';
import { firstAt, type Row } from './rows.js';

/** The fill of an operation whose outcome is unknown. */
export type Hatch = CanvasPattern | string;

/** Operations narrower than two pixels are gathered by column, so that a frame costs little however many there are. */
export function drawRow(plot: Plot, row: Row, rowTop: number, height: number, hatch: Hatch): void {
  const { view, x } = plot;
  const { run, matches } = view;
  const top = rowTop + 1;
  const tall = height - 2;
  const thin = new ThinBars(plot, top, tall, hatch);
  for (let n = firstAt(run, row, view.from); n < row.operations.length; n++) {
    const i = row.operations[n] ?? 0;
    const start = run.start[i] ?? 0;
    if (start > view.to) break;
    const left = x(start);
    const width = x(run.stop[i] ?? start) - left;
    const outcome = run.outcome[i] ?? 0;
    const isMatch = matches[i] === 1;
    if (width < 2) {
      thin.add(Math.floor(left), outcome, isMatch);
      continue;
    }
    thin.flush();
    paint(plot, left, width - 0.6, top, tall, outcome, isMatch, hatch);
    if (isMatch && tall >= 12)
      drawCall(plot, i, Math.max(left, plot.left), Math.min(left + width, plot.right), top + tall / 2 + 0.5);
  }
  thin.flush();
}

/** Paints one bar for all narrow operations that follow each other in one column of pixels. */
class ThinBars {
  /** -1 if no bar is waiting. */
  #column = -1;
  #outcome = -1;
  #isMatch = false;

  constructor(
    private readonly plot: Plot,
    private readonly top: number,
    private readonly tall: number,
    private readonly hatch: Hatch,
  ) {}

  /** Where operations share a pixel, a matching one is drawn, and then the outcome that comes later in OUTCOMES. */
  add(column: number, outcome: number, isMatch: boolean): void {
    if (column !== this.#column) this.flush();
    const prevails = isMatch === this.#isMatch ? outcome > this.#outcome : isMatch;
    this.#column = column;
    if (!prevails) return;
    this.#outcome = outcome;
    this.#isMatch = isMatch;
  }

  flush(): void {
    const { plot, top, tall, hatch } = this;
    if (this.#column >= 0) paint(plot, this.#column, 1.5, top, tall, this.#outcome, this.#isMatch, hatch);
    this.#column = -1;
    this.#outcome = -1;
    this.#isMatch = false;
  }
}

/** Labels a bar with the whole call, the request or the function: whichever fits. */
function drawCall(plot: Plot, i: number, left: number, right: number, y: number): void {
  const { pen, colors, view } = plot;
  const { run } = view;
  if (right - left < 26) return;
  const text = labelFor(
    plot,
    [run.call, run.request, run.f].map((column) => textOf(run, column[i])),
    right - left,
  );
  pen.fillStyle = colors.paper;
  if (run.outcome[i] === 0) pen.fillText(text, left + PADDING, y);
  else writeOnPaper(plot, text, left + PADDING, y, colors.ink);
}

/**
 * ok: full; failed: the lower half; unknown: hatched; never completed: outlined. What does not match is a pale line.
 */
export function paint(
  { pen, colors }: Plot,
  x: number,
  width: number,
  top: number,
  tall: number,
  outcome: number,
  matched: boolean,
  hatch: Hatch,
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

export function hatchOf({ pen, colors }: Plot): Hatch {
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

/** Marks the operations of all findings with a triangle, and outlines those of `proof` and the selected one. */
export function drawMarks(plot: Plot, row: Row, top: number, height: number, proof: ReadonlySet<number>): void {
  const { pen, colors, view, x } = plot;
  const { run } = view;
  for (let n = firstAt(run, row, view.from); n < row.operations.length; n++) {
    const i = row.operations[n] ?? 0;
    const start = run.start[i] ?? 0;
    if (start > view.to) break;
    if ((run.atFault[i] !== 1 || view.matches[i] !== 1) && i !== view.selected) continue;
    const left = x(start);
    if (run.atFault[i] === 1 && !proof.has(i)) {
      pen.fillStyle = colors.bad;
      pen.beginPath();
      pen.moveTo(left - 4, top - 3);
      pen.lineTo(left + 4, top - 3);
      pen.lineTo(left, top + 4);
      pen.closePath();
      pen.strokeStyle = colors.paper;
      pen.lineWidth = 2;
      pen.stroke();
      pen.fill();
    }
    if (proof.has(i) || i === view.selected)
      outline(plot, left, x(run.stop[i] ?? start) - left, top, height, proof.has(i));
  }
}

/** Outlines a bar, in red if it is at fault. A gap sets the outline off for those who cannot tell red from green. */
export function outline(
  { pen, colors }: Plot,
  left: number,
  width: number,
  top: number,
  height: number,
  atFault: boolean,
): void {
  pen.lineWidth = 2;
  pen.strokeStyle = colors.paper;
  pen.strokeRect(left - 1, top + 1, Math.max(3, width) + 2, height - 2);
  pen.strokeStyle = atFault ? colors.bad : colors.ink;
  pen.strokeRect(left - 2, top, Math.max(3, width) + 4, height);
}
