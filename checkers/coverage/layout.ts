import type { CheckContext, History, Tier } from '../../src/index.js';
import { groupsNote, isReplicated } from '../../src/internal.js';

/** The nodes of a run, and how they are divided. */
export interface Layout {
  readonly nodes: readonly string[];
  /** Empty if all nodes do the same job. */
  readonly tiers: readonly Tier[];
  /** The members of each group, by name. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
}

export function layoutOf({ ops }: History, { nodes, tiers = [] }: Pick<CheckContext, 'nodes' | 'tiers'>): Layout {
  const latest = ops.map(groupsNote).findLast((note) => note !== undefined) ?? {};
  return { nodes, tiers, groups: new Map(Object.entries(latest)) };
}

/** The nodes among which a node needs a majority, including itself: those of the group, or else of its tier. */
export function peersOf({ nodes, tiers, groups }: Layout, node: string, group?: string): readonly string[] {
  const members = group === undefined ? undefined : groups.get(group);
  const tier = tiers.find((candidate) => isReplicated(candidate) && candidate.nodes.includes(node));
  return members ?? tier?.nodes ?? nodes;
}
