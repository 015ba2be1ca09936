import type { Summary } from '../../runner/report/browser/viewer/format.js';
import { countsIn, quantileIn } from '../../runner/report/charts/histogram.js';
import { faultShare, stepOf, type Interval, type LoadProfile } from './load-profile.js';

const MICROS_PER_S = 1e6;
const MICROS_PER_MS = 1000;

/** The profile of a long run from its summary, so that its history need not be read. The quantiles are estimates. */
export function summarizedProfile(summary: Summary, lengthMs: number): LoadProfile {
  const { load } = summary;
  const seconds = (load.to - load.from) / MICROS_PER_S;
  const step = Math.max(stepOf(lengthMs), summary.step / MICROS_PER_S);
  const positionAt = (time: number): number => Math.round((load.from + time * MICROS_PER_S) / summary.step);
  // A last interval of less than half the length is too short for a rate.
  const parts = Array.from({ length: Math.min(summary.begun.length, Math.round(seconds / step)) }, (_, i) => {
    const from = i * step;
    const to = Math.min(seconds, from + step);
    const first = positionAt(from);
    return { from, to, first, end: Math.max(first + 1, positionAt(to)) };
  });
  return {
    seconds,
    intervals: parts.map((part) => intervalOf(summary, part)),
    faults: parts.map((part) => faultShare(part.from, part.to, Math.ceil(meanIn(summary.faults, part)))),
  };
}

/** An interval of the profile in seconds, and the positions of its intervals in the summary. */
type Part = Readonly<Record<'from' | 'to' | 'first' | 'end', number>>;

function intervalOf({ step, ended, latencies }: Summary, part: Part): Interval {
  const [ok = 0, fail = 0, unknown = 0] = ended.map((column) => (meanIn(column, part) * MICROS_PER_S) / step);
  const counts = countsIn(latencies[0]?.slice(part.first, part.end) ?? []);
  const quantileMs = (q: number): number | null => {
    const micros = quantileIn(counts, q);
    return micros === undefined ? null : micros / MICROS_PER_MS;
  };
  return {
    seconds: (part.from + part.to) / 2,
    okPerSecond: ok,
    notOkPerSecond: fail + unknown,
    p50Ms: quantileMs(0.5),
    p99Ms: quantileMs(0.99),
  };
}

function meanIn(column: readonly number[], { first, end }: Part): number {
  return column.slice(first, end).reduce((sum, value) => sum + value, 0) / (end - first);
}
