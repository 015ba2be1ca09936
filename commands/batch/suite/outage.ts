import { existsSync } from 'node:fs';
import { REMOTE_NODES } from '../../../src/control/ownership.js';
import { DEPLOYMENT_KEYS } from '../../../src/options/deployment-options.js';
import { requireConsent } from '../../../targets/consent.js';
import { loadUserCode } from '../../open/open-target.js';
import { planFields, runCommand, withDefaults } from '../../../runner/run/plan/from-options.js';
import { refuseUnknownNames } from '../../../runner/run/plan/plan.js';
import type { Target } from '../../../runner/run/target.js';
import type { StoredPlan } from '../../../runner/store/schema.js';
import { runName, type BatchItem } from '../batch-item.js';
import type { Draft } from './draft.js';

/*
 * The runs of a deployment are planned from what it says about itself. If it does not start, they cannot be planned,
 * but the night must still show them as crashed, under the names that they have on other nights.
 */

/** Whether an entry names a deployment and has none of the mistakes that can be seen without it. */
export async function isSoundDeployment({ options }: Draft, flags: Readonly<Record<string, unknown>> = {}) {
  if (DEPLOYMENT_KEYS.every((key) => options[key] === undefined)) return false;
  try {
    await loadUserCode(options);
    refuseUnknownNames(options);
    requireConsent(options, { name: '', instances: [], lines: [] }, flags);
  } catch {
    return false;
  }
  return (options.compose ?? []).every((path) => existsSync(path));
}

/** The items of an entry whose deployment failed with this error. Shards that could start it have the same list. */
export function outageItems(
  { name, entry, options, seeds }: Draft,
  error: unknown,
  target?: Target,
): readonly BatchItem[] {
  const all = seeds.flatMap((seed) => Array.from({ length: options.runs ?? 1 }, (_, run) => (seed + run) % 2 ** 32));
  return all.map((seed, index) => ({
    name: runName(name, index, all.length),
    entry: name,
    options,
    expected: entry.expect ?? 'valid',
    continues: false,
    outage: { error },
    planned: () => unstartedPlan({ ...options, seed }, target),
  }));
}

/** Fills in the fields that every reader of plan.json requires. */
function unstartedPlan(options: Draft['options'], target: Target | undefined): StoredPlan {
  const cluster = DEPLOYMENT_KEYS.find((key) => options[key] !== undefined);
  const system = options.deployed?.database?.name ?? [cluster && options[cluster]].flat().join();
  return {
    format: 1,
    ...planFields(withDefaults({ ...options, system, cluster, nodes: 1, time: 0, livenessBound: 0 })),
    unstarted: true,
    ownership: REMOTE_NODES,
    systemOptions: {},
    workload: '',
    nemeses: [],
    nemesisTraits: {},
    concurrency: 1,
    command: runCommand(options, target?.impliedOptions),
  };
}
