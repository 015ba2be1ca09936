import { showMs, showTime } from '../../../shared/text.js';
import { showClock } from '../../charts/clock-time.js';
import { nameRow } from './labels.js';
import { isInMinutes, ticksOf, visibleFolds, type Panel, type Plot, type Seen } from './plot.js';

const HEIGHT = 24;
/** The extra line that says how long each fold is. */
const FOLD_LINE = 14;
const SPACE = 6;

/** The height of the labels of the time axis, in pixels. */
export function rulerHeight({ axis }: Seen): number {
  return HEIGHT + (axis.folds.length > 0 ? FOLD_LINE : 0);
}

/** The time axis by itself, for the charts that are not below the timeline. */
export function rulerPanel(): Panel {
  return { height: rulerHeight, draw: drawRuler, at: () => undefined };
}

/** Labels the time axis and its folds. A label that has no room is left out. */
export function drawRuler(plot: Plot): void {
  const { pen, colors, x, left, right } = plot;
  const { times, step } = ticksOf(plot);
  const decimals = Math.max(0, 6 - Math.floor(Math.log10(step)));
  const show = (time: number): string =>
    isInMinutes(plot.view) ? showClock(time / 1e6) : showTime(time * 1000, decimals);
  const writeLine = (y: number, labels: readonly { readonly text: string; readonly middle: number }[]): void => {
    const taken: (readonly [number, number])[] = [];
    for (const { text, middle } of labels) {
      const { width } = pen.measureText(text);
      const start = middle - width / 2;
      const end = middle + width / 2;
      if (end > plot.width - 2 || taken.some(([from, to]) => start < to + SPACE && from < end + SPACE)) continue;
      pen.fillText(text, start, y);
      taken.push([start, end]);
    }
  };
  pen.fillStyle = colors.soft;
  writeLine(
    11,
    times.map((time) => ({ text: show(time), middle: x(time) })),
  );
  const longestFirst = visibleFolds(plot).toSorted((a, b) => b.to - b.from - (a.to - a.from));
  if (longestFirst.length > 0) nameRow(plot, 'folded', 11 + FOLD_LINE, colors.soft);
  pen.fillStyle = colors.ink;
  writeLine(
    11 + FOLD_LINE,
    longestFirst.map(({ from, to }) => ({
      text: showMs((to - from) / 1000),
      middle: (Math.max(left, x(from)) + Math.min(right, x(to))) / 2,
    })),
  );
}
