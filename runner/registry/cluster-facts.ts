/** What the provider of a cluster says about its nodes, for code that has only the cluster's name. */
import { CLUSTERS } from '../../clusters/index.js';
import type { Deployment } from '../../src/control/deployment.js';
import { declaredOwnership, OWN_NODES, type Ownership } from '../../src/control/ownership.js';
import type { ClusterProvider } from '../../src/control/provider.js';
import { clusters } from './built-ins.js';

type Traits = Pick<ClusterProvider, 'containers' | 'pods' | 'virtual' | 'namespaces' | 'cleanCommand' | 'shellCommand'>;

/** Whose the nodes of a cluster are. Unlike a stored plan, this is the word of the provider that would create them. */
export function ownershipOn(cluster: string, deployment?: Deployment): Ownership {
  return ownershipBy(clusters[cluster] ?? { name: cluster }, deployment);
}

/** What a provider declares, or else the built-in one that it replaces. Throws like `declaredOwnership`. */
export function ownershipBy(provider: Pick<ClusterProvider, 'name' | 'ownership'>, deployment?: Deployment): Ownership {
  const declaring = provider.ownership === undefined ? builtIn(provider.name) : provider;
  return (declaring && declaredOwnership(declaring, deployment)) ?? OWN_NODES;
}

/** A plug-in that replaces a built-in provider is treated like it, unless it says whose its nodes are. */
export function traitsOfCluster(cluster: string): Traits {
  const provider = clusters[cluster];
  if (provider?.ownership !== undefined) return provider;
  return builtIn(cluster) ?? provider ?? {};
}

/** Whether the nodes are processes of this machine, with their data in the run's folder. */
export function hasLocalProcesses(cluster: string): boolean {
  return traitsOfCluster(cluster).namespaces !== undefined;
}

function builtIn(cluster: string): ClusterProvider | undefined {
  return CLUSTERS.find(({ name }) => name === cluster);
}
