/** A set of nodes that run the same program for the same purpose, such as the gateways of a store. */
export interface Tier {
  /** The user's name for it, such as `volume` for the services volume1 and volume2. */
  readonly name: string;
  /** The names of its nodes: `n1`, `n2` and so on. */
  readonly nodes: readonly string[];
  readonly hasClients: boolean;
  /** False if its nodes keep nothing that must outlast a restart, so that all of them may go down at once. */
  readonly keepsData: boolean;
  /** Set if a stop would destroy its data. Faults that can end a program then spare it. */
  readonly whyNotStopped?: string;
  /** Set if it is no part of the system, which only calls it. Faults hit those calls, but never its programs. */
  readonly isOutside?: true;
}

/** What an adapter's `tier` may return in place of a name. Both settings default to true. */
export interface TierDraft {
  readonly name: string;
  readonly hasClients?: boolean | undefined;
  readonly keepsData?: boolean | undefined;
}

/** Whether the nodes of a tier stand in for each other, so that it needs a quorum and may fail over. */
export function isReplicated({ nodes, keepsData }: Tier): boolean {
  return keepsData && nodes.length > 1;
}

/** Whether clients connect to a node. A deployment decides that for each instance, and an adapter for each tier. */
export function getsClients(node: {
  readonly instance?: Pick<Tier, 'hasClients'> | undefined;
  readonly tier?: Tier | undefined;
}): boolean {
  return (node.instance ?? node.tier)?.hasClients !== false;
}

/** Returns the tier of the node with this name, if the system has tiers. */
export function tierOf(node: string, tiers: readonly Tier[] | undefined): Tier | undefined {
  return tiers?.find(({ nodes }) => nodes.includes(node));
}

/**
 * Takes the first `count(size)` nodes of each tier that keeps data, such as a minority of each. The first node of the
 * order is always among them. Without tiers, the whole order counts as one.
 */
export function shareOfEachTier(
  order: readonly string[],
  count: (size: number) => number,
  tiers: readonly Tier[] | undefined,
): readonly string[] {
  if (tiers === undefined) return order.slice(0, count(order.length));
  const shares = tiers
    .filter(({ keepsData }) => keepsData)
    .flatMap(({ nodes }) => order.filter((node) => nodes.includes(node)).slice(0, count(nodes.length)));
  return order.filter((node, i) => i === 0 || shares.includes(node));
}

/**
 * The tiers that keep the clients' data. If clients connect to a tier with data, the others are taken for its helpers,
 * as sentinels are. Otherwise any tier with data may keep it.
 */
export function storingTiers(tiers: readonly Tier[]): readonly Tier[] {
  const keepingData = tiers.filter(({ keepsData }) => keepsData);
  const served = keepingData.filter(({ hasClients }) => hasClients);
  return served.length > 0 ? served : keepingData;
}

/** The replicated tiers that have no node in a group. Each may have one leader, as the coordinators of a store do. */
export function tiersBeside(groups: readonly Pick<Tier, 'nodes'>[], tiers: readonly Tier[] = []): readonly Tier[] {
  const members = new Set(groups.flatMap(({ nodes }) => nodes));
  return tiers.filter((tier) => isReplicated(tier) && !tier.nodes.some((node) => members.has(node)));
}
