import { join } from 'node:path';
import { FILES } from '../../store/run-folder.js';
import { readRunFiles } from '../run-files.js';
import { RunTracker, parseEvent } from './run-tracker.js';
import { Tail } from './tail.js';

/** The rate shown is that of so many seconds. */
const RECENT_SECONDS = 5;
/** So many seconds are drawn. */
export const DRAWN_SECONDS = 120;

/** What a run in progress has done so far, from its history. */
export class LiveRun {
  readonly tracker = new RunTracker();
  /** The planned length of the load phase; undefined if the plan cannot be read. */
  readonly plannedMs: number | undefined;
  /** Whether the history holds more than was read so far. */
  behind = true;
  readonly #tail: Tail;
  /** Successful operations by second since the load began. */
  readonly #ok = new Map<number, number>();
  #reading: Promise<void> | undefined;

  /** Takes the run's folder. */
  constructor(dir: string) {
    this.#tail = new Tail(join(dir, FILES.history));
    this.plannedMs = readRunFiles(dir).plan?.timeMs;
  }

  /** Reads on. Whoever asks meanwhile waits for the same. */
  async update(): Promise<void> {
    this.#reading ??= this.#read().finally(() => (this.#reading = undefined));
    await this.#reading;
  }

  /** Successful operations in each of the last seconds that are over, oldest first. */
  rates(): readonly number[] {
    const now = Math.floor(this.tracker.seconds);
    const count = Math.min(now, DRAWN_SECONDS);
    return Array.from({ length: count }, (_, i) => this.#ok.get(now - count + i) ?? 0);
  }

  /** Successful operations a second of late; null: not long enough to tell. */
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
    const op = parseEvent(line);
    if (op === undefined) return;
    this.tracker.add(op);
    if (op.type !== 'ok' || typeof op.process !== 'number') return;
    const second = Math.floor(this.tracker.seconds);
    this.#ok.set(second, (this.#ok.get(second) ?? 0) + 1);
    if (this.#ok.size > 2 * DRAWN_SECONDS)
      for (const old of this.#ok.keys()) if (old < second - DRAWN_SECONDS) this.#ok.delete(old);
  }
}

/** So many runs are remembered. */
const MOST = 16;

/** Runs in progress that somebody looked at: everybody who follows a run shares one reader of its history. */
export class LiveRuns {
  readonly #runs = new Map<string, LiveRun>();

  /** Takes the run's folder. */
  of(dir: string): LiveRun {
    const run = this.#runs.get(dir) ?? new LiveRun(dir);
    this.#runs.delete(dir);
    this.#runs.set(dir, run);
    const oldest = this.#runs.keys().next();
    if (this.#runs.size > MOST && oldest.done !== true) this.#runs.delete(oldest.value);
    return run;
  }
}
