import { clip } from '../../../shared/text.js';
import type { Plot } from './plot.js';

/** Pixels between a label and the ends of its bar. */
export const PADDING = 4;
/** With this many pixels, the start of a long text says more than a shorter wording. */
const ROOMY = 200;

/** The first of the wordings that fits on a bar of this width, or the empty text. The longest comes first. */
export function labelFor(plot: Plot, wordings: readonly string[], width: number): string {
  const room = width - 2 * PADDING;
  if (room >= ROOMY) return shortened(plot, wordings[0] ?? '', room);
  return wordings.find((text) => plot.pen.measureText(text).width <= room) ?? '';
}

/** A text cut to `room` pixels, with an ellipsis if anything is missing. */
export function shortened({ pen }: Plot, text: string, room: number): string {
  let short = text;
  for (let { width } = pen.measureText(short); width > room && short !== ''; { width } = pen.measureText(short))
    short = clip(text, Math.floor((short.length * room) / width));
  return short;
}

/** Writes text on a patch of background color, so that nothing shows through. */
export function writeOnPaper({ pen, colors }: Plot, text: string, x: number, y: number, color: string): void {
  if (text === '') return;
  pen.fillStyle = colors.paper;
  pen.fillRect(x - 2, y - 6.5, pen.measureText(text).width + 4, 12);
  pen.fillStyle = color;
  pen.fillText(text, x, y);
}

/** Writes the name of a row to the left of the plot. */
export function nameRow(plot: Plot, name: string, y: number, color: string): void {
  plot.pen.fillStyle = color;
  plot.pen.fillText(shortened(plot, name, plot.left - 10), 8, y);
}
