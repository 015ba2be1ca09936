import type { ClusterProvider } from '../src/control/provider.js';
import type { System } from '../src/plugin/system.js';
import { ownershipOn } from '../runner/registry/cluster-facts.js';
import type { TargetNodes, TargetSystem } from '../runner/run/target.js';
import { formatDuration, plural } from '../runner/shared/text.js';
import { nodesText, type StoredDeployed } from '../runner/store/deployed.js';
import type { Plan } from '../runner/store/schema.js';
import { hinted, planned } from './deployment.js';
import { sparedKinds } from './spared.js';
import { deployedParts, describedSystem, usualFootprint } from './system.js';
import type { UserCode } from './user-code.js';

export const PRIVATE_COPY = 'This is a private copy, with its own containers and volumes.';

/** Nodes that come with their own program and settings: those of --compose, --attach, --kube and --at. */
export function deploymentTarget(
  deployed: StoredDeployed,
  provider: ClusterProvider,
  code: UserCode | undefined,
  systemOptions: unknown,
): TargetNodes & TargetSystem {
  const { name, instances, database, unspared = [] } = deployed;
  const ownership = ownershipOn(provider.name, deployed.deployment);
  const described = describedSystem(deployed, code);
  const { system } = deployedParts(deployed, ownership, code, systemOptions);
  // A deployment refuses -o for a workload on which it has no effect.
  const optionWorkloads = system.optionWorkloads ?? system.workloadsIfNamed ?? [];
  const conditions: TargetSystem['conditions'] = (plan) =>
    database &&
    described.conditions?.({ ...plan, systemOptions: described.options?.parse(plan.systemOptions) }, plan.cluster);
  const footprint: TargetSystem['footprint'] = (plan, runId) =>
    described.footprint?.(runId, plan) ?? usualFootprint(runId);
  return {
    name,
    provider,
    ownership,
    deployment: hinted({ ...planned(deployed), ...code?.commands }),
    instances,
    spared: sparedKinds(deployed, described),
    unspared,
    storedFields: { deployed },
    impliedOptions: ['system', 'cluster', 'nodes', ...(code?.impliedOptions ?? [])],
    describe: (plan, runId) => [
      `nodes: ${nodesText(deployed)}`,
      ...[conditions(plan) ?? []].flat(),
      plan.ownership.data === 'disposable' ? PRIVATE_COPY : loadLine(plan, footprint(plan, runId)),
    ],
    system,
    hasReadDetection: database !== undefined && code?.traits.detectionMs === undefined,
    hasFixedPrimary: code?.hasFixedPrimary === true,
    takesOptions: (workload) => optionWorkloads.includes(workload),
    missingExports: (plan) => (database === undefined ? missingExports(plan, system) : []),
    conditions,
    footprint,
    forRun: (plan) => deployedParts(deployed, ownership, code, plan.systemOptions),
  };
}

/** Says what a run will do to a system that is not faultline's own. */
function loadLine(plan: Plan, data: string): string {
  const { rate, timeMs, leastTimeMs, concurrency } = plan;
  const pace = rate === 0 ? 'as many operations as possible' : `${plural(rate, 'operation')} per second`;
  const length = leastTimeMs === undefined ? formatDuration(timeMs) : `${formatDuration(leastTimeMs)} or more`;
  const load = `load: ${pace} from ${plural(concurrency, 'client')} for ${length}. It writes ${data}.`;
  const hitsClients = plan.nemeses.some((name) => plan.nemesisTraits[name]?.hitsClients);
  return hitsClients ? `${load} The clients abandon some writes midway, and reconnect.` : load;
}

/** The controls that a client file could still export. */
function missingExports(plan: Plan, system: System): readonly string[] {
  const mayChangeMembers = plan.ownership.data === 'disposable' && plan.nodes >= 3;
  return (['members', 'compact', 'transfer'] as const)
    .filter((name) => name !== 'members' || mayChangeMembers)
    .filter((name) => system[name] === undefined);
}
