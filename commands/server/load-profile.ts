import { dirname } from 'node:path';
import { isLongReader, type Op } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { quantile } from '../../runner/report/charts/quantile.js';
import { roundStep } from '../../runner/report/charts/round-step.js';
import { MOST_SPANS, sharesOf } from '../../runner/report/charts/shares.js';
import type { Range } from './line-chart.js';
import { RunTracker, skimEvent } from './live/run-tracker.js';
import { Tail } from './live/tail.js';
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
  const completed = new Map<number, Completions>();
  let current: Completions | undefined;
  for await (const op of eventsOf(path, signal)) {
    tracker.add(op);
    if (tracker.loadEnded) break;
    if (tracker.phase !== 'load' || typeof op.process !== 'number' || isLongReader(op)) continue;
    if (op.type === 'invoke') {
      invoked.set(op.process, op.time);
      continue;
    }
    const number = Math.floor(tracker.seconds / step);
    if (!completed.has(number)) {
      current?.close();
      completed.set(number, new Completions());
    }
    current = completed.get(number);
    current?.add(op.type === 'ok' ? (op.time - (invoked.get(op.process) ?? op.time)) / NS_PER_MS : undefined);
    invoked.delete(op.process);
  }
  current?.close();
  const { seconds } = tracker;
  // A last interval of less than half the length is too short for a rate.
  const intervals = Array.from({ length: Math.min(MAX_INTERVALS, Math.round(seconds / step)) }, (_, i) => {
    const { ok, notOk, p50Ms, p99Ms } = completed.get(i) ?? new Completions();
    const length = Math.min(step, seconds - i * step);
    return { seconds: i * step + length / 2, okPerSecond: ok / length, notOkPerSecond: notOk / length, p50Ms, p99Ms };
  });
  const faults = tracker.faults();
  if (faults.length <= MOST_SPANS) return { seconds, intervals, faults };
  const shares = sharesOf(faults, step, intervals.length);
  return { seconds, intervals, faults: shares.map((percent, i) => faultShare(i * step, (i + 1) * step, percent)) };
}

/** A range that stands for the many faults in it. */
export function faultShare(from: number, to: number, percent: number): Range {
  return { from, to, share: percent / 100, label: `faults ${percent} % of the time` };
}

/** The completions in an interval. It keeps their latencies only until it is closed. */
class Completions {
  ok = 0;
  notOk = 0;
  p50Ms: number | null = null;
  p99Ms: number | null = null;
  #latencies: number[] = [];

  /** Only a success has a latency. */
  add(latencyMs: number | undefined): void {
    if (latencyMs === undefined) this.notOk += 1;
    else this.ok = this.#latencies.push(latencyMs);
  }

  close(): void {
    this.p50Ms = quantile(this.#latencies, 0.5);
    this.p99Ms = quantile(this.#latencies, 0.99);
    this.#latencies = [];
  }
}

async function* eventsOf(path: string, signal: AbortSignal): AsyncGenerator<Op> {
  const tail = new Tail(path);
  for (;;) {
    signal.throwIfAborted();
    const { lines, more } = await tail.read();
    yield* lines.flatMap((line) => skimEvent(line) ?? []);
    if (!more) return;
  }
}
