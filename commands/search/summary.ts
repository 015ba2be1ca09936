import { messageOf } from '../../src/errors.js';
import type { Key } from '../../src/history/op.js';
import { decisiveChecker, decisiveFindings } from '../../runner/analysis/results.js';
import { targetOf } from '../../targets/target.js';
import { runInMemory, type MemoryRun } from '../../runner/run/run.js';
import { defined } from '../../runner/shared/defined.js';
import { nameOf } from '../../runner/shared/finding-names.js';
import { isKnown } from '../../runner/shared/findings.js';
import { NodeNames } from '../../runner/store/node-names.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';
import type { SearchFigures, Symptom } from '../../runner/store/searches.js';

/** Why a run is not valid. */
export interface Failure extends Pick<Symptom, 'line'> {
  /** The kind of check that decided the verdict. */
  readonly kind?: 'safety' | 'liveness' | 'coverage';
  /** The checker that found the first anomaly. `anomaly` is its kind. */
  readonly checker?: string;
  readonly anomaly?: string;
  readonly key?: Key;
}

/** The findings and coverage of one run in a search. It is plain data, so it can be passed between threads. */
export interface RunSummary extends Failure, Pick<Symptom, 'isKnown'> {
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
    const run = await runInMemory(targetOf(plan), plan, signal);
    signal.throwIfAborted();
    return { ...summaryOf(plan, run), cpuMs: cpuMs() };
  } catch (error) {
    signal.throwIfAborted();
    const nothing = { operations: 0, virtualMs: 0, exercised: {}, faults: 0, states: [] };
    return { plan, verdict: 'failed', headline: messageOf(error), cpuMs: cpuMs(), ...nothing };
  }
}

function summaryOf(plan: StoredPlan, { ops, results, states }: MemoryRun): Omit<RunSummary, 'cpuMs'> {
  const operations = results.operations.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0);
  const hasCheckerCrashed = results.checkers.some(({ valid }) => valid === 'crash');
  return {
    plan,
    verdict: results.verdict,
    // A short run may draw no operation at all. That it cannot show a recovery is no finding.
    ...(operations === 0 && results.verdict === 'unknown' ? { kind: 'coverage' } : failureOf(results)),
    ...(results.besidesKnown !== undefined && !hasCheckerCrashed && { isKnown: true }),
    headline: results.headline,
    operations,
    succeeded: results.operations.reduce((sum, { ok }) => sum + ok, 0),
    rounds: results.rounds,
    virtualMs: (ops.at(-1)?.time ?? 0) / 1e6,
    exercised: results.exercised ?? {},
    faults: results.faults.length,
    states,
  };
}

type Judged = Partial<Pick<StoredResults, 'checkers' | 'kind' | 'nodes'>>;

/** The log line that the headline of a run quotes, without what varies between runs. */
export function lineOf({ checkers = [], kind, nodes = [] }: Judged): string | undefined {
  const [finding] = decisiveFindings({ checkers, ...defined({ kind }) });
  return finding?.quote === undefined ? undefined : nameOf(finding, new NodeNames({ nodes }).all);
}

/** Returns the checker that decided the verdict, with the kind and key of its first anomaly. */
export function failureOf(results: Judged): Failure {
  const { checkers = [], kind } = results;
  const open = checkers.filter(({ judges, valid }) => judges === kind && valid !== true);
  const decisive = open.some(({ valid }) => valid === false)
    ? decisiveChecker({ checkers, ...defined({ kind }) })
    : open[0];
  const anomaly = decisive?.anomalies.find((finding) => !isKnown(finding)) ?? decisive?.anomalies[0];
  return defined({ kind, checker: decisive?.name, anomaly: anomaly?.kind, key: anomaly?.key, line: lineOf(results) });
}

/** The symptom of a run that is not valid. */
export function symptomOf(run: RunSummary): Symptom {
  const { verdict, kind, checker, anomaly, line } = run;
  return {
    verdict: verdict === 'valid' ? 'unknown' : verdict,
    ...defined({ kind, checker, anomaly, line, isKnown: run.isKnown }),
  };
}

export const NO_FIGURES: SearchFigures = {
  runs: 0,
  operations: 0,
  faults: 0,
  virtualMs: 0,
  cpuMs: 0,
  verdicts: {},
  exercised: {},
};

/** The totals of one run. */
export function figuresOf(run: RunSummary): SearchFigures {
  const counters = Object.entries(run.exercised);
  return {
    runs: 1,
    operations: run.operations,
    faults: run.faults,
    virtualMs: Math.round(run.virtualMs),
    cpuMs: Math.round(run.cpuMs),
    verdicts: { [isFailure(run) && run.kind === 'liveness' ? 'safe but stuck' : run.verdict]: 1 },
    exercised: Object.fromEntries(
      counters.map(([name, sum]) => [name, { runs: sum > 0 ? 1 : 0, sum: Math.round(sum) }]),
    ),
  };
}

export function addFigures(a: SearchFigures, b: SearchFigures): SearchFigures {
  return {
    runs: a.runs + b.runs,
    operations: a.operations + b.operations,
    faults: a.faults + b.faults,
    virtualMs: a.virtualMs + b.virtualMs,
    cpuMs: a.cpuMs + b.cpuMs,
    verdicts: addByName(a.verdicts, b.verdicts, (x, y) => x + y),
    exercised: addByName(a.exercised, b.exercised, (x, y) => ({ runs: x.runs + y.runs, sum: x.sum + y.sum })),
  };
}

function addByName<T>(a: Record<string, T>, b: Record<string, T>, add: (a: T, b: T) => T): Record<string, T> {
  const sums = new Map(Object.entries(a));
  for (const [name, value] of Object.entries(b)) {
    const known = sums.get(name);
    sums.set(name, known === undefined ? value : add(known, value));
  }
  return Object.fromEntries([...sums].sort(([x], [y]) => (x < y ? -1 : 1)));
}
