import { join } from 'node:path';
import { FILES } from '../../../runner/store/run-folder.js';
import type { StoredPlan } from '../../../runner/store/schema.js';
import { readRunFiles } from '../run-files.js';
import { RunTracker, skimEvent } from './run-tracker.js';
import { Tail } from './tail.js';

/** The window over which the displayed rate is averaged. */
const RECENT_SECONDS = 5;
/** The time span of the chart. */
export const DRAWN_SECONDS = 120;

/** Follows the history of a run in progress. */
export class LiveRun {
  readonly tracker: RunTracker;
  /** Whether the history holds more than was read so far. */
  behind = true;
  readonly #plan: StoredPlan | undefined;
  readonly #tail: Tail;
  /** Successful operations by second since the load began. */
  readonly #ok = new Map<number, number>();
  #index = 0;
  #reading: Promise<void> | undefined;

  /** `dir` is the run's folder. */
  constructor(dir: string) {
    this.#tail = new Tail(join(dir, FILES.history));
    this.#plan = readRunFiles(dir).plan;
    this.tracker = new RunTracker(this.#plan);
  }

  get isApplication(): boolean {
    return this.#plan?.app !== undefined;
  }

  /** The expected length of the load phase, which each round corrects. Undefined without a plan. */
  get plannedMs(): number | undefined {
    if (this.#plan?.leastTimeMs === undefined) return this.#plan?.timeMs;
    return Math.ceil((this.tracker.tally.loadMs ?? this.#plan.timeMs) / 1000) * 1000;
  }

  /** Reads new events. Concurrent callers share one read. */
  async update(): Promise<void> {
    this.#reading ??= this.#read().finally(() => (this.#reading = undefined));
    await this.#reading;
  }

  /** The number of successful operations in each recent full second, oldest first. */
  rates(): readonly number[] {
    const now = Math.floor(this.tracker.seconds);
    const count = Math.min(now, DRAWN_SECONDS);
    return Array.from({ length: count }, (_, i) => this.#ok.get(now - count + i) ?? 0);
  }

  /** The recent rate of successful operations. Null before the first full second. */
  okPerSecond(): number | null {
    const recent = this.rates().slice(-RECENT_SECONDS);
    return recent.length === 0 ? null : recent.reduce((sum, rate) => sum + rate, 0) / recent.length;
  }

  async #read(): Promise<void> {
    const { lines, more } = await this.#tail.read();
    for (const line of lines) this.#take(line);
    this.behind = more;
  }

  #take(line: string): void {
    const op = skimEvent(line);
    // When the history of an application is stored again at the end, its lines move.
    if (op === undefined || op.index < this.#index) return;
    this.#index = op.index;
    this.tracker.add(op);
    if (op.type !== 'ok' || typeof op.process !== 'number') return;
    const second = Math.floor(this.tracker.seconds);
    this.#ok.set(second, (this.#ok.get(second) ?? 0) + 1);
    if (this.#ok.size > 2 * DRAWN_SECONDS)
      for (const old of this.#ok.keys()) if (old < second - DRAWN_SECONDS) this.#ok.delete(old);
  }
}

/** The maximum number of cached runs. */
const MAX_RUNS = 16;

/** Caches recently viewed runs, so that all viewers of a run share one reader of its history. */
export class LiveRuns {
  readonly #runs = new Map<string, LiveRun>();

  /** `dir` is the run's folder. */
  of(dir: string): LiveRun {
    const run = this.#runs.get(dir) ?? new LiveRun(dir);
    this.#runs.delete(dir);
    this.#runs.set(dir, run);
    const oldest = this.#runs.keys().next();
    if (this.#runs.size > MAX_RUNS && oldest.done !== true) this.#runs.delete(oldest.value);
    return run;
  }
}
