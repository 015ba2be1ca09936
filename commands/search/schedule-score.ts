import type { HostReport } from '../../src/control/host-report.js';
import type { TestOptions } from '../../src/options/test-options.js';
import type { BugInfo } from '../../src/plugin/system.js';
import { Random } from '../../src/random/random.js';
import { targetOf } from '../../targets/target.js';
import { planRun } from '../../runner/run/plan/plan.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { Pool } from './pool.js';
import { isFailure } from './summary.js';

/** Schedules are compared on equal terms: these options, and a calm network that behaves like TCP. */
const CONDITIONS = {
  cluster: 'sim',
  nodes: 5,
  time: 15_000,
  concurrency: { count: 20, perNode: false },
  rate: 200,
} as const;
/** TCP hides the packet faults that a simulation passes on, and running out of memory is a kill there. */
const LEFT_OUT = ['link-loss', 'out-of-memory'] as const;

export interface ScheduleTrial {
  /** The system, its options and the schedule. */
  readonly options: Partial<TestOptions>;
  readonly host: HostReport;
  readonly pool: Pick<Pool, 'run'>;
  readonly signal: AbortSignal;
}

/** How a correct system fared under a schedule. */
export interface ScheduleControl {
  readonly runs: number;
  readonly failures: readonly { readonly seed: number; readonly headline: string }[];
  readonly operations: number;
  readonly succeeded: number;
  /** The rounds that aimed at the leader, and those that replaced it. */
  readonly aimed: number;
  readonly replaced: number;
}

/** Plans the n-th run of a comparison. */
function comparablePlan(
  { options, host }: Pick<ScheduleTrial, 'options' | 'host'>,
  seed: number,
  n: number,
): StoredPlan {
  const capabilities = new Map(host.capabilities);
  for (const name of LEFT_OUT) capabilities.set(name, { ok: false, why: 'schedules are compared without it' });
  const planned = (more: Partial<TestOptions>): StoredPlan =>
    planRun(targetOf(options), { ...options, ...CONDITIONS, ...more }, seed, n, { ...host, capabilities });
  const plan = planned({});
  const load = Random.fromSeed(plan.seed).fork('load');
  const common = { keys: load.pick([1, 2]), together: load.pick([1, 3]), command: '' };
  if (plan.rounds !== undefined) return { ...plan, ...common };
  // A simulation draws a world for independent faults, so they borrow the calm one of a plan with rounds.
  const calm = { ...planned({ schedule: ['mixed'] }), ...common, schedule: ['independent'] };
  delete calm.rounds;
  delete calm.families;
  delete calm.rereads;
  delete calm.keepsLastWrites;
  return calm;
}

/** Returns the number of the first run that shows the bug, counting from 1, or null if none of them does. */
export async function firstFind(
  trial: ScheduleTrial,
  bug: BugInfo,
  seed: number,
  runs: number,
): Promise<number | null> {
  const options = { ...trial.options, bug: [bug.name], workload: bug.workloads };
  for (let n = 0; n < runs; n++) {
    const { verdict, kind } = await trial.pool.run(comparablePlan({ ...trial, options }, seed, n), trial.signal);
    if (verdict === 'invalid' && kind === bug.kind) return n + 1;
  }
  return null;
}

export async function scheduleControl(trial: ScheduleTrial, seed: number, runs: number): Promise<ScheduleControl> {
  const options = { ...trial.options, workload: ['all'] };
  const failures: { seed: number; headline: string }[] = [];
  const sums = { operations: 0, succeeded: 0, aimed: 0, replaced: 0 };
  for (let n = 0; n < runs; n++) {
    const summary = await trial.pool.run(comparablePlan({ ...trial, options }, seed, n), trial.signal);
    if (isFailure(summary)) failures.push({ seed: summary.plan.seed, headline: summary.headline });
    sums.operations += summary.operations;
    sums.succeeded += summary.succeeded ?? 0;
    sums.aimed += summary.rounds?.aimed ?? 0;
    sums.replaced += summary.rounds?.replaced ?? 0;
  }
  return { runs, failures, ...sums };
}
