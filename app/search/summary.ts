import { messageOf } from '../../src/errors.js';
import type { Key } from '../../src/history/op.js';
import { runInMemory, type MemoryRun } from '../run/run.js';
import { defined } from '../shared/defined.js';
import type { StoredPlan, StoredResults } from '../store/schema.js';

/** Why a run is not valid. */
export interface Failure {
  /** The kind of check that decided the verdict. */
  readonly kind?: 'safety' | 'liveness' | 'coverage';
  /** The checker that found the first anomaly. `anomaly` is its kind. */
  readonly checker?: string;
  readonly anomaly?: string;
  readonly key?: Key;
}

/** The findings and coverage of one run in a search. It is plain data, so it can be passed between threads. */
export interface RunSummary extends Failure {
  readonly plan: StoredPlan;
  readonly verdict: 'valid' | 'invalid' | 'unknown' | 'failed';
  readonly headline: string;
  readonly operations: number;
  readonly succeeded?: number;
  readonly rounds?: StoredResults['rounds'];
  /** The simulated time in milliseconds. */
  readonly virtualMs: number;
  /** The CPU time for running and checking, in milliseconds. */
  readonly cpuMs: number;
  readonly exercised: Readonly<Record<string, number>>;
  readonly faults: number;
  /** Hashes of the abstract cluster states that the run reached. */
  readonly states: readonly number[];
}

/** Whether a run was invalid, stuck, undecided or crashed. A run that merely tested too little is not a failure. */
export function isFailure({ verdict, kind }: Pick<RunSummary, 'verdict' | 'kind'>): boolean {
  return verdict === 'failed' || verdict === 'invalid' || (verdict === 'unknown' && kind !== 'coverage');
}

/** Simulates a plan and summarizes it. Rejects only if the signal is aborted, because a crash is a finding too. */
export async function summarize(plan: StoredPlan, signal: AbortSignal): Promise<RunSummary> {
  const before = process.cpuUsage();
  const cpuMs = (): number => {
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1000;
  };
  try {
    const run = await runInMemory(plan, signal);
    signal.throwIfAborted();
    return { ...summaryOf(plan, run), cpuMs: cpuMs() };
  } catch (error) {
    signal.throwIfAborted();
    const nothing = { operations: 0, virtualMs: 0, exercised: {}, faults: 0, states: [] };
    return { plan, verdict: 'failed', headline: messageOf(error), cpuMs: cpuMs(), ...nothing };
  }
}

function summaryOf(plan: StoredPlan, { ops, results, states }: MemoryRun): Omit<RunSummary, 'cpuMs'> {
  return {
    plan,
    verdict: results.verdict,
    ...failureOf(results),
    headline: results.headline,
    operations: results.operations.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0),
    succeeded: results.operations.reduce((sum, { ok }) => sum + ok, 0),
    rounds: results.rounds,
    virtualMs: (ops.at(-1)?.time ?? 0) / 1e6,
    exercised: results.exercised ?? {},
    faults: results.faults.length,
    states,
  };
}

/** Returns the checker that decided the verdict, with the kind and key of its first anomaly. */
export function failureOf({ checkers, kind }: Pick<StoredResults, 'checkers' | 'kind'>): Failure {
  const decisive = checkers.find(({ judges, valid }) => judges === kind && valid !== true);
  const anomaly = decisive?.anomalies[0];
  return defined({ kind, checker: decisive?.name, anomaly: anomaly?.kind, key: anomaly?.key });
}

/** The totals of a search. */
export interface SearchFigures {
  readonly operations: number;
  readonly faults: number;
  readonly virtualMs: number;
  readonly cpuMs: number;
  /** The number of runs by verdict. `unknown` runs tested too little. */
  readonly verdicts: Readonly<Record<string, number>>;
  /** For each counter, its sum and the number of runs in which it was above 0. */
  readonly exercised: Readonly<Record<string, { readonly runs: number; readonly sum: number }>>;
}

/** Adds up the runs of a search. */
export class Totals {
  runs = 0;
  operations = 0;
  #faults = 0;
  virtualMs = 0;
  #cpuMs = 0;
  readonly #verdicts = new Map<string, number>();
  readonly #exercised = new Map<string, { runs: number; sum: number }>();

  add(summary: RunSummary): void {
    this.runs++;
    this.operations += summary.operations;
    this.#faults += summary.faults;
    this.virtualMs += summary.virtualMs;
    this.#cpuMs += summary.cpuMs;
    const verdict = isFailure(summary) && summary.kind === 'liveness' ? 'safe but stuck' : summary.verdict;
    this.#verdicts.set(verdict, (this.#verdicts.get(verdict) ?? 0) + 1);
    for (const [name, count] of Object.entries(summary.exercised)) {
      const total = this.#exercised.get(name) ?? { runs: 0, sum: 0 };
      total.sum += count;
      total.runs += count > 0 ? 1 : 0;
      this.#exercised.set(name, total);
    }
  }

  figures(): SearchFigures {
    return {
      operations: this.operations,
      faults: this.#faults,
      virtualMs: Math.round(this.virtualMs),
      cpuMs: Math.round(this.#cpuMs),
      verdicts: Object.fromEntries([...this.#verdicts].sort()),
      exercised: Object.fromEntries([...this.#exercised].sort(([a], [b]) => (a < b ? -1 : 1))),
    };
  }
}
