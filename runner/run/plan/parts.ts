/** Turns a target and the names in a plan into the objects that a run works with. */
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { LimitedSystem } from '../../../src/plugin/limits.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { adminNemesis, logFollowers, nemeses } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { lookUp } from '../../shared/suggest.js';
import { systemNeeds } from '../../shared/system-needs.js';
import type { Plan } from '../../store/schema.js';
import type { RunParts } from '../record/provision.js';
import type { Target } from '../target.js';
import { mayFailOver } from './elections.js';
import { skipsLayer } from './power.js';

/** Returns the parts for one run. Throws a usage error for an unknown name or option. */
export function partsOf(target: Target, plan: Plan): RunParts {
  const { provider, deployment, spared, traits } = target;
  const { system, ...waits } = target.forRun(plan);
  const parsed = system.options.safeParse(plan.systemOptions);
  if (!parsed.success) {
    throw new FaultlineError(
      'stored-plan',
      `the stored plan has invalid options for ${plan.system}: ${messageOf(parsed.error)}`,
      { kind: 'usage', hint: 'It may have been written by another version of faultline or of the adapter.' },
    );
  }
  const workload = target.test.workload(plan.workload);
  const running = runningSystem(withoutOperations(system, workload, plan), spared, plan.promise);
  return {
    ...waits,
    ...defined({ deployment }),
    provider,
    spared,
    traits,
    system: withLimitsOf(target, plan, running),
    systemOptions: parsed.data,
    skipsLayer: skipsLayer(plan, system, provider),
    workload,
    ...(plan.hasFollowers === true && { followers: logFollowers }),
    nemeses: [
      ...plan.nemeses.map((name) => lookUp<Nemesis>('nemesis', name, nemeses)),
      ...(plan.admin === undefined ? [] : [adminNemesis(plan.admin.calls, plan.adminTimeoutMs)]),
    ],
  };
}

/** A workload calls an optional operation only if the client lists it. */
function withoutOperations(system: System, workload: Workload, { life }: Plan): System {
  const leftOut = life?.withoutOperations;
  if (leftOut === undefined) return system;
  const { operations = Object.keys(workload.operations) } = system.client;
  return { ...system, client: { ...system.client, operations: operations.filter((f) => !leftOut.includes(f)) } };
}

/**
 * The system as a run sees it. Nemeses and rounds learn only from its fields which kinds they must skip, and
 * whether there is a failover to wait for.
 */
function runningSystem(system: System, spared: Target['spared'], promise: string | undefined): System {
  const isLeaderless = system.failover === undefined && !mayFailOver(system, promise);
  const running = isLeaderless ? { ...system, failover: false } : system;
  if (spared.length === 0) return running;
  const reasons = Object.fromEntries(spared.map(({ fault, why }) => [fault, why]));
  return { ...running, unbearable: { ...reasons, ...system.unbearable } };
}

/** Adds whose limits these are. A simulation has neither a slow machine nor a slow start, so it keeps them as given. */
function withLimitsOf(target: Target, plan: Plan, system: System): System & LimitedSystem {
  const { provider, deployment, traits, test } = target;
  if (provider.virtual !== undefined) return system;
  const isStated = plan.isBoundFixed === true || system.recoveryMs !== undefined || test.statesBound;
  return {
    ...system,
    ...(!traits.isBundled && { isForeign: true }),
    ...(!isStated && !traits.isBundled && { needsPatience: true }),
    ...((traits.isBundled || deployment !== undefined) && { hasFixedLimits: true }),
  };
}

/** Returns a stored plan with its links checked on this machine. A local run that does not name them used relays. */
export function withStoredLinks(target: Target, plan: Plan): Plan {
  const { system, provider } = partsOf(target, plan);
  if (provider.namespaces === undefined) return plan;
  const { links = 'relays' } = plan;
  const support = links === 'packets' ? provider.namespaces.support() : undefined;
  if (support?.ok === false)
    throw usageError(`this run used --links packets, but here ${support.why}`, support.remedy ?? '');
  if (links === 'relays' && systemNeeds(system).includes('addresses')) {
    throw usageError(
      `this run used relays, but ${system.name} now needs an address for each node`,
      `Use the adapter as it was, or start a new run with faultline test --seed ${plan.seed}.`,
    );
  }
  return { ...plan, links };
}
