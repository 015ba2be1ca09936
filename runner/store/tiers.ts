import { z } from 'zod';
import type { Instance } from '../../src/control/deployment.js';
import { getsClients, tierOf, type Tier } from '../../src/control/tiers.js';
import { SCOPE_SORTS, type ScopedFault } from '../../src/history/scope.js';
import { defined } from '../shared/defined.js';

export type { Tier };

export const tierSchema = z.object({
  name: z.string(),
  nodes: z.array(z.string()).readonly(),
  hasClients: z.boolean(),
  keepsData: z.boolean(),
}) satisfies z.ZodType<Tier>;

export const scopedFaultSchema = z.object({
  label: z.string(),
  scope: z.object({ sort: z.enum(SCOPE_SORTS), name: z.string(), nodes: z.array(z.string()).min(1).readonly() }),
  kinds: z.array(z.string()).min(1).readonly(),
}) satisfies z.ZodType<ScopedFault>;

interface Tiered {
  readonly tiers?: readonly Tier[] | undefined;
  readonly deployed?: { readonly instances: readonly Instance[] } | undefined;
}

interface Nodes {
  readonly tiers?: readonly Tier[] | undefined;
  readonly instances?: readonly Instance[] | undefined;
}

/** Returns the tiers of a plan, or undefined if all its nodes do the same job. */
export function tiersOf({ tiers, deployed }: Tiered): readonly Tier[] | undefined {
  return tiersOfNodes({ tiers, instances: deployed?.instances });
}

/** The same before there is a plan. `tiers` are those that an adapter declares. */
export function tiersOfNodes({ tiers, instances = [] }: Nodes): readonly Tier[] | undefined {
  const all = tiers ?? tiersAmong(instances);
  return all.length > 1 ? all : undefined;
}

/** Returns the names of a plan's nodes that clients connect to, in order. `clientNodes` does so for a cluster. */
export function clientNodesOf({ nodes, tiers, deployed }: Tiered & { readonly nodes: number }): readonly string[] {
  return clientNodesAmong(nodes, { tiers, instances: deployed?.instances });
}

/** The same before there is a plan. */
export function clientNodesAmong(count: number, { tiers, instances }: Nodes): readonly string[] {
  const names = Array.from({ length: count }, (_, i) => `n${i + 1}`);
  return names.filter((name, i) => getsClients({ instance: instances?.[i], tier: tierOf(name, tiers) }));
}

function tiersAmong(instances: readonly Instance[]): readonly Tier[] {
  const tiers = new Map<string, Tier>();
  instances.forEach((instance, i) => {
    const name = instance.tier ?? nameOfPeers(instance, instances);
    const known = tiers.get(name);
    tiers.set(name, {
      name,
      nodes: [...(known?.nodes ?? []), `n${i + 1}`],
      hasClients: known?.hasClients === true || instance.hasClients,
      keepsData: known?.keepsData === true || instance.isStateless !== true,
      ...defined({ whyNotStopped: known?.whyNotStopped ?? instance.whyNotStopped, isOutside: instance.isOutside }),
    });
  });
  return [...tiers.values()];
}

/** Names a tier after its first service, without a number at the end. */
function nameOfPeers(instance: Instance, instances: readonly Instance[]): string {
  const stemOf = (hasClients: boolean): string | undefined =>
    instances.find((other) => other.hasClients === hasClients)?.service.replace(/(?<=\D)[-_]?\d+$/, '');
  const name = stemOf(instance.hasClients) ?? instance.service;
  return !instance.hasClients && name === stemOf(true) ? `${name}-without-clients` : name;
}
