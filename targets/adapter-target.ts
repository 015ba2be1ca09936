import { ownershipOn } from '../runner/registry/cluster-facts.js';
import type { ClusterProvider } from '../src/control/provider.js';
import { withMembers } from '../src/plugin/membership/system.js';
import type { System } from '../src/plugin/system.js';
import { isBuiltInSystem, systems } from '../runner/registry/built-ins.js';
import type { TargetNodes, TargetSystem } from '../runner/run/target.js';
import { lookUp } from '../runner/shared/suggest.js';
import type { StoredPlan } from '../runner/store/schema.js';
import { withUsersRules } from './client-file/adapter.js';
import { withoutNeedlessDetection } from './detection.js';
import { impliesSystem, ownSystemOf } from './own-nodes.js';
import { sparingOfOwnNodes } from './spared.js';
import { usualFootprint, withClientFile } from './system.js';
import type { UserCode } from './user-code.js';

/** Nodes that the provider makes, and the system that an adapter or a client file starts on them. */
export function adapterTarget(
  name: string,
  provider: ClusterProvider,
  code: UserCode | undefined,
  ownNodes: StoredPlan['ownNodes'],
): TargetNodes & TargetSystem {
  const newSystem = (): System => withoutNeedlessDetection(systemOf(name, provider, code));
  const system = newSystem();
  return {
    name: system.name,
    provider,
    ownership: ownershipOn(provider.name),
    spared: [],
    unspared: [],
    storedFields: {},
    ...(ownNodes && { ...sparingOfOwnNodes(ownNodes.spared), storedFields: { ownNodes } }),
    impliedOptions: impliesSystem({ client: code?.path, system: name }) ? ['system'] : [],
    describe: () => (code === undefined ? [] : [`client: ${code.path}`]),
    system,
    hasReadDetection: false,
    hasFixedPrimary: code?.hasFixedPrimary === true,
    takesOptions: () => true,
    missingExports: () => [],
    conditions: () => undefined,
    footprint: (_plan, runId) => usualFootprint(runId),
    forRun: () => ({ system: newSystem() }),
  };
}

function systemOf(name: string, provider: ClusterProvider, code: UserCode | undefined): System {
  const own = ownSystemOf(name, code);
  if (code !== undefined && own !== undefined) return withFileMembers(withClientFile(own, code), code);
  const system = lookUp('system', name, systems);
  if (code !== undefined) return withClientFile(system, code);
  const staysExact = isBuiltInSystem(system.name) || provider.virtual !== undefined;
  return staysExact ? system : withUsersRules(system);
}

/** faultline has made the data folders of these nodes, so it may empty them. */
function withFileMembers(system: System, { controls }: UserCode): System {
  return controls?.members === undefined ? system : withMembers(system, controls.members);
}
