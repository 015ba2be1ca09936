import { LiveRun } from './live-run.js';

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
