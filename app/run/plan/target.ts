/** Looks up the system, the cluster and the other parts that options or a stored plan name. */
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { withUsersRules } from '../../deployed/adapter/system.js';
import { workloadIn } from '../../deployed/applications.js';
import { loadedFile } from '../../deployed/clients.js';
import { ownSystemOf } from '../../deployed/own-nodes.js';
import type { TargetOptions as Options } from '../../deployed/resolve.js';
import type { SparedKind } from '../../deployed/spared.js';
import { deployedParts, withClientFile } from '../../deployed/system.js';
import { adminNemesis, clusters, isBuiltInSystem, nemeses, systems } from '../../registry/built-ins.js';
import { ownershipOn } from '../../registry/cluster-facts.js';
import { impliedSystem } from '../../registry/implied-system.js';
import { lookUp } from '../../shared/suggest.js';
import { systemNeeds } from '../../shared/system-needs.js';
import type { StoredPlan } from '../../store/schema.js';
import type { RunParts } from '../record/provision.js';
import { withSpace } from './names.js';
import { skipsLayer } from './power.js';
import { mayFailOver } from './timing.js';

/** The system under test and the provider of its nodes. */
export interface Target extends Pick<RunParts, 'system' | 'provider' | 'deployment' | 'complete' | 'rejoined'> {
  /** For a deployment, the kinds of fault that it does not get. */
  readonly spared?: readonly SparedKind[];
}

/** Throws FaultlineError (usage) for an unknown name, or if the plug-ins leave the system open. */
export function targetOf(
  options: Pick<Options, 'system' | 'cluster' | 'client' | 'app' | 'tests' | 'deployed' | 'option'> & {
    readonly systemOptions?: unknown;
  },
): Target {
  const { cluster = 'local', client, deployed, systemOptions = options.option } = options;
  const provider = lookUp('cluster', cluster, clusters);
  if (deployed !== undefined) {
    const ownership = ownershipOn(cluster, deployed.deployment);
    return { ...deployedParts(deployed, ownership, options, systemOptions), provider };
  }
  const own = ownSystemOf(options.system, loadedFile(client));
  const system = own ?? lookUp('system', options.system ?? impliedSystem(), systems);
  if (client !== undefined) return { system: withClientFile(system, client), provider };
  const staysExact = isBuiltInSystem(system.name) || provider.virtual !== undefined;
  return { system: staysExact ? system : withUsersRules(system), provider };
}

/** Resolves the names in a stored plan. Throws a usage error for an unknown name or option. */
export function partsOf(plan: StoredPlan): RunParts {
  const { spared, ...target } = targetOf(plan);
  const parsed = target.system.options.safeParse(plan.systemOptions);
  if (!parsed.success) {
    throw new FaultlineError(
      'stored-plan',
      `the stored plan has invalid options for ${plan.system}: ${messageOf(parsed.error)}`,
      { kind: 'usage', hint: 'It may have been written by another version of faultline or of the adapter.' },
    );
  }
  return {
    ...target,
    system: runningSystem(target.system, spared, plan.promise),
    systemOptions: parsed.data,
    skipsLayer: skipsLayer(plan, target.system, target.provider),
    workload: workloadIn(plan),
    nemeses: [
      ...plan.nemeses.map((name) => lookUp<Nemesis>('nemesis', name, nemeses)),
      ...(plan.admin === undefined ? [] : [adminNemesis(plan.admin.calls, plan.adminTimeoutMs)]),
    ],
  };
}

/**
 * The system as a run sees it. Nemeses and rounds learn only from its released fields which kinds they must skip, and
 * whether there is a failover to wait for.
 */
function runningSystem(system: System, spared: Target['spared'], promise: string | undefined): System {
  const isLeaderless = system.failover === undefined && !mayFailOver(system, promise);
  const running = isLeaderless ? { ...system, failover: false } : system;
  if (spared === undefined) return running;
  const reasons = Object.fromEntries(spared.map(({ fault, why }) => [withSpace(fault), why]));
  return { ...running, unbearable: { ...reasons, ...system.unbearable } };
}

/** Returns a stored plan with its links checked on this machine. A local run that does not name them used relays. */
export function withStoredLinks(plan: StoredPlan): StoredPlan {
  const { system, provider } = partsOf(plan);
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
