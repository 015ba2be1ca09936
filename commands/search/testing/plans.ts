import { OWN_NODES } from '../../../src/control/ownership.js';
import { USUAL_TRAITS } from '../../../src/history/harm.js';
import { ordinaryNemeses } from '../../../runner/run/plan/nemeses.js';
import type { StoredPlan } from '../../../runner/store/schema.js';
import type { RunSummary } from '../summary.js';

/** A plan before any random choices are made. */
export function basePlan(seed: number): StoredPlan {
  return {
    format: 1,
    seed,
    suite: 'test',
    system: 'paxos',
    systemOptions: {},
    bugs: [],
    cluster: 'sim',
    ownership: OWN_NODES,
    nodes: 5,
    workload: 'register',
    nemeses: ordinaryNemeses().map(({ name }) => name),
    nemesisTraits: USUAL_TRAITS,
    timeMs: 30_000,
    concurrency: 10,
    rate: 100,
    callTimeoutMs: 2000,
    livenessBoundMs: 15_000,
    keepData: false,
    command: '',
  };
}

/** A short, small run. */
export function shortPlan(seed: number): StoredPlan {
  return { ...basePlan(seed), nodes: 3, concurrency: 3, nemeses: [], timeMs: 500 };
}

/** The summary of a run that found nothing. */
export function valid(plan: StoredPlan, states: readonly number[] = []): RunSummary {
  return {
    plan,
    verdict: 'valid',
    headline: 'all is well',
    operations: 10,
    virtualMs: 1000,
    cpuMs: 5,
    exercised: {},
    faults: 1,
    states,
  };
}
