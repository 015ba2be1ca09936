import { dirname } from 'node:path';
import { isLongReader, type Op } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { roundStep } from '../report/charts/round-step.js';
import type { Range } from './line-chart.js';
import { RunTracker, parseEvent } from './live/run-tracker.js';
import { Tail } from './live/tail.js';
import { quantile } from './statistics.js';
import { readRunFiles } from './run-files.js';

/** The operations that completed in one interval. */
export interface Interval {
  /** The midpoint of the interval. */
  readonly seconds: number;
  readonly okPerSecond: number;
  readonly notOkPerSecond: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

/** The load phase of a run over time, in seconds since it began. */
export interface LoadProfile {
  readonly seconds: number;
  readonly intervals: readonly Interval[];
  readonly faults: readonly Range[];
}

/** The number of intervals in a run's planned length. Operations still open at its end can add more. */
const INTERVALS = 60;
const MAX_INTERVALS = 100 * INTERVALS;
const MIN_INTERVAL_S = 0.1;

/** The length of an interval in seconds, for a load of this length. */
export function stepOf(lengthMs: number): number {
  return roundStep(Math.max(MIN_INTERVAL_S, lengthMs / 1000 / INTERVALS));
}

/** Reads a history block by block. Profiles with the same `lengthMs` have the same intervals. */
export async function readLoadProfile(path: string, lengthMs: number, signal: AbortSignal): Promise<LoadProfile> {
  const step = stepOf(lengthMs);
  const tracker = new RunTracker(readRunFiles(dirname(path)).plan);
  const invoked = new Map<number, number>();
  const completed = new Map<number, { latencies: number[]; notOk: number }>();
  for await (const op of eventsOf(path, signal)) {
    tracker.add(op);
    if (tracker.loadEnded) break;
    if (tracker.phase !== 'load' || typeof op.process !== 'number' || isLongReader(op)) continue;
    if (op.type === 'invoke') {
      invoked.set(op.process, op.time);
      continue;
    }
    const number = Math.floor(tracker.seconds / step);
    const interval = completed.get(number) ?? { latencies: [], notOk: 0 };
    completed.set(number, interval);
    if (op.type === 'ok') interval.latencies.push((op.time - (invoked.get(op.process) ?? op.time)) / NS_PER_MS);
    else interval.notOk += 1;
  }
  const { seconds } = tracker;
  // A last interval of less than half the length is too short for a rate.
  const intervals = Array.from({ length: Math.min(MAX_INTERVALS, Math.round(seconds / step)) }, (_, i) => {
    const { latencies = [], notOk = 0 } = completed.get(i) ?? {};
    const length = Math.min(step, seconds - i * step);
    return {
      seconds: i * step + length / 2,
      okPerSecond: latencies.length / length,
      notOkPerSecond: notOk / length,
      p50Ms: quantile(latencies, 0.5),
      p99Ms: quantile(latencies, 0.99),
    };
  });
  return { seconds, intervals, faults: tracker.faults() };
}

async function* eventsOf(path: string, signal: AbortSignal): AsyncGenerator<Op> {
  const tail = new Tail(path);
  for (;;) {
    signal.throwIfAborted();
    const { lines, more } = await tail.read();
    yield* lines.flatMap((line) => parseEvent(line) ?? []);
    if (!more) return;
  }
}
