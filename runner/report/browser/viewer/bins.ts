import { roundStep } from '../../charts/round-step.js';
import type { Range } from './axis.js';
import type { Summary } from './format.js';
import { firstFrom } from './load.js';
import { innerWidth, type Plot, type Seen } from './plot.js';
import { stretchAround } from './stretches.js';

/** The minimum width of a bin, in pixels. */
const BIN = 7;

/**
 * Counts of matching operations in equal time intervals: completions by outcome (ok, failed, unknown), and invocations.
 */
export interface Bins {
  /** Microseconds. */
  readonly length: number;
  /** The index of the first bin, counted from the start of the run so that bins do not shift during panning. */
  readonly first: number;
  /** The time in which operations were counted. The bins at its ends may reach beyond it. */
  readonly known: Range;
  readonly ended: readonly Uint32Array[];
  readonly begun: Uint32Array;
  /** How many of the operations invoked in each bin succeeded. */
  readonly succeeded: Uint32Array;
}

/** Caches the bins of the visible range and of the whole run. Two charts and the overview need them in every frame. */
const counted: { matches: Uint8Array; from: number; to: number; length: number; bins: Bins }[] = [];

/** Outside its stretches, the page of a long run counts all operations, whether or not they match. */
export function binsOf(plot: Plot): Bins {
  const { run, matches, from, to } = plot.view;
  const length = roundStep(((to - from) / innerWidth(plot)) * BIN);
  const cached = counted.find(
    (one) => one.matches === matches && one.from === from && one.to === to && one.length === length,
  );
  if (cached !== undefined) return cached.bins;
  const stretch = stretchAround(plot.view);
  const bins =
    stretch === undefined && run.abridged !== undefined
      ? summaryBins(run.abridged.summary, plot.view, length)
      : countBins(plot.view, length, stretch ?? plot.view);
  counted.unshift({ matches, from, to, length, bins });
  // The overview is drawn last in each frame, so its entry stays in the cache.
  counted.length = Math.min(counted.length, 3);
  return bins;
}

/** Each bin has a whole number of the summary's intervals, and is at least `least` long. */
function summaryBins(summary: Summary, { from, to }: Range, least: number): Bins {
  const size = Math.ceil(least / summary.step);
  const length = size * summary.step;
  const first = Math.floor(from / length);
  const count = Math.floor(to / length) - first + 1;
  const binned = (column: readonly number[]): Uint32Array =>
    Uint32Array.from({ length: count }, (_, n) => {
      const start = (first + n) * size;
      return column.slice(start, start + size).reduce((sum, each) => sum + each, 0);
    });
  return {
    length,
    first,
    known: { from: 0, to: summary.end },
    ended: summary.ended.map(binned),
    begun: binned(summary.begun),
    succeeded: binned(summary.succeeded),
  };
}

function countBins({ run, matches, from, to }: Seen, length: number, known: Range): Bins {
  const first = Math.floor(from / length);
  const count = Math.floor(to / length) - first + 1;
  const bins: Bins = {
    length,
    first,
    known,
    ended: [0, 1, 2].map(() => new Uint32Array(count)),
    begun: new Uint32Array(count),
    succeeded: new Uint32Array(count),
  };
  const add = (column: Uint32Array | undefined, time: number): void => {
    const bin = Math.floor(time / length) - first;
    if (column !== undefined && bin >= 0 && bin < count) column[bin] = (column[bin] ?? 0) + 1;
  };
  const end = (first + count) * length;
  for (let i = firstFrom(run.start, first * length - run.longest); i < run.total && (run.start[i] ?? 0) < end; i++) {
    if (matches[i] !== 1) continue;
    const outcome = run.outcome[i] ?? 0;
    if (outcome < 3) add(bins.ended[outcome], run.stop[i] ?? 0);
    add(bins.begun, run.start[i] ?? 0);
    if (outcome === 0) add(bins.succeeded, run.start[i] ?? 0);
  }
  return bins;
}

/** How much of a bin was counted, in microseconds. The first and the last may be short. */
export function lengthOf({ length, first, known }: Bins, n: number): number {
  const start = (first + n) * length;
  return Math.max(length / 4, Math.min(start + length, known.to) - Math.max(start, known.from));
}
