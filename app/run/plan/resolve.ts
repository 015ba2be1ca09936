import { FaultlineError, messageOf } from '../../../src/errors.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import { clusters, nemeses, systems, workloads } from '../../registry/built-ins.js';
import { lookUp } from '../../shared/suggest.js';
import type { StoredPlan } from '../../store/schema.js';
import type { RunParts } from '../record/provision.js';

/** What a stored plan names. Throws FaultlineError (usage) for a name or an option that this version does not know. */
export function partsOf(plan: StoredPlan): RunParts {
  const system = lookUp('system', plan.system, systems);
  const parsed = system.options.safeParse(plan.systemOptions);
  if (!parsed.success)
    throw new FaultlineError(
      'stored-plan',
      `the plan's options of ${plan.system} are not understood: ${messageOf(parsed.error)}`,
      { kind: 'usage', hint: 'Was it written by another version of faultline?' },
    );
  return {
    system,
    systemOptions: parsed.data,
    provider: lookUp('cluster', plan.cluster, clusters),
    workload: lookUp('workload', plan.workload, workloads),
    nemeses: plan.nemeses.map((name) => lookUp<Nemesis>('nemesis', name, nemeses)),
  };
}
