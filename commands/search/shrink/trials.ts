import type { StoredPlan } from '../../../runner/store/schema.js';
import type { Failure, RunSummary } from '../summary.js';

/** Whether a run is invalid for the same reason: the same checker found the same kind of anomaly or log line. */
export function failsLike({ kind, checker, anomaly, line }: Failure, run: RunSummary): boolean {
  // If the finding quotes no line, any line will do.
  const hasSameLine = line === undefined || run.line === line;
  const isSameFinding = run.checker === checker && run.anomaly === anomaly && hasSameLine;
  return run.verdict === 'invalid' && run.kind === kind && isSameFinding;
}

export interface TrialOptions {
  /** Runs a plan once and returns whether it fails like the original. */
  readonly fails: (plan: StoredPlan) => Promise<boolean>;
  /** Number of plans that are tried at a time. */
  readonly jobs: number;
  /** No trial starts once this returns true or the signal is aborted. */
  readonly enough: () => boolean;
  readonly signal: AbortSignal;
  readonly onTrial?: (trials: number) => void;
}

/** Tests whether candidate plans fail like the original. */
export class Trials {
  readonly #options: TrialOptions;
  #count = 0;

  constructor(options: TrialOptions) {
    this.#options = options;
  }

  /** Number of runs so far. */
  get count(): number {
    return this.#count;
  }

  get over(): boolean {
    return this.#options.enough() || this.#options.signal.aborted;
  }

  /** Returns the index of the first plan that fails in the same way, or -1 if none does or the time is up. */
  async first(plans: readonly StoredPlan[]): Promise<number> {
    const { jobs } = this.#options;
    for (let from = 0; from < plans.length && !this.over; from += jobs) {
      const results = await Promise.all(plans.slice(from, from + jobs).map((plan) => this.holds(plan)));
      const found = results.indexOf(true);
      if (found >= 0) return from + found;
    }
    return -1;
  }

  async holds(plan: StoredPlan): Promise<boolean> {
    if (this.over) return false;
    const failed = await this.#options.fails(plan);
    this.#count++;
    this.#options.onTrial?.(this.#count);
    return failed;
  }
}
