/** The page of a long run has some stretches in full, and the rest only in summary. */
import type { Axis, Range } from './axis.js';
import type { Run } from './load.js';

/** A stretch that takes less than this share of the width is drawn in summary too. */
const LEAST_SHARE = 0.03;
/** How far the visible range may reach beyond a stretch and still count as within it, as a share of its length. */
const SLACK = 0.002;

interface Visible extends Range {
  readonly run: Pick<Run, 'abridged' | 'end'>;
  readonly axis: Axis;
}

/** The stretch that has all of the visible range, if there is one. A page that is not abridged has the whole run. */
export function stretchAround({ run, from, to }: Visible): Range | undefined {
  if (run.abridged === undefined) return { from: 0, to: run.end };
  const slack = (to - from) * SLACK;
  return run.abridged.stretches.find((stretch) => stretch.from <= from + slack && to - slack <= stretch.to);
}

/** The parts of the visible range that are drawn in full, in order of time. */
export function fullParts(view: Visible): readonly Range[] {
  const { run, axis, from, to } = view;
  if (run.abridged === undefined || stretchAround(view) !== undefined) return [{ from, to }];
  return run.abridged.stretches
    .map((stretch) => ({ from: Math.max(from, stretch.from), to: Math.min(to, stretch.to) }))
    .filter((part) => axis.length(part) >= LEAST_SHARE * axis.length(view));
}

/** The other parts of the visible range. */
export function summaryParts(view: Visible): readonly Range[] {
  const full = fullParts(view);
  return [view.from, ...full.map(({ to }) => to)]
    .map((from, n) => ({ from, to: full[n]?.from ?? view.to }))
    .filter(({ from, to }) => from < to);
}
