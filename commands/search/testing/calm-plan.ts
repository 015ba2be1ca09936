import { OWN_NODES } from '../../../src/control/ownership.js';
import { USUAL_TRAITS } from '../../../src/history/harm.js';
import { simProvider } from '../../../clusters/sim/index.js';
import type { StoredPlan } from '../../../runner/store/schema.js';

/** A short five-node run in a quiet world. It has no faults unless `changes` adds them. */
export function calmPlan(
  what: Pick<StoredPlan, 'system' | 'workload' | 'seed'>,
  changes: Partial<StoredPlan> = {},
): StoredPlan {
  return {
    format: 1,
    suite: 'test',
    systemOptions: {},
    bugs: [],
    cluster: 'sim',
    ownership: OWN_NODES,
    nodes: 5,
    nemeses: [],
    nemesisTraits: USUAL_TRAITS,
    timeMs: 500,
    concurrency: 10,
    rate: 100,
    callTimeoutMs: 2000,
    livenessBoundMs: 15_000,
    keepData: false,
    command: '',
    world: simProvider.virtual?.calmer(undefined).whole[0],
    core: false,
    ...what,
    ...changes,
  };
}
