import {
  changesData,
  groupDataNote,
  groupsNote,
  tierOf,
  tiersBeside,
  type CheckContext,
  type History,
  type Tier,
} from '../../src/internal.js';

/** The nodes of a run, and how they are divided. */
export interface Layout {
  readonly nodes: readonly string[];
  /** Empty if all nodes do the same job. */
  readonly tiers: readonly Tier[];
  readonly groups: readonly Group[];
}

export interface Group {
  readonly name: string;
  readonly nodes: readonly string[];
  /** Whether it received data, if its gauges or the calls tell. */
  readonly hasData?: boolean;
}

export function layoutOf(history: History, { nodes, tiers = [] }: Pick<CheckContext, 'nodes' | 'tiers'>): Layout {
  const { notes } = history;
  const members = notes.map(groupsNote).findLast((note) => note !== undefined) ?? {};
  const data = new Map(Object.entries(notes.map(groupDataNote).findLast((note) => note !== undefined) ?? {}));
  const groups = Object.entries(members).map(([name, ofGroup]): Group => {
    const hasData = data.get(name) ?? isKeyWritten(name, history);
    return { name, nodes: ofGroup, ...(hasData !== undefined && { hasData }) };
  });
  return { nodes, tiers, groups };
}

/** A group that has the name of a key holds that key. Returns undefined unless the history shows a write to it. */
function isKeyWritten(group: string, history: History): true | undefined {
  const calls = history.clientsByKey.get(group);
  return calls?.some(({ invoke, completion }) => completion?.type === 'ok' && changesData(invoke)) || undefined;
}

/** Whether a system has tiers or groups. */
export function isDivided({ tiers, groups }: Layout): boolean {
  return tiers.length > 0 || groups.length > 0;
}

/** The nodes among which a node needs a majority, including itself: those of the group, or else of its tier. */
export function peersOf({ nodes, tiers, groups }: Layout, node: string, group?: string): readonly string[] {
  const members = groups.find(({ name }) => name === group)?.nodes;
  const tier = tierOf(node, tiers)?.nodes ?? [];
  return members ?? (tier.length > 1 ? tier : nodes);
}

/** The nodes that have others to stand in for them. Without tiers and groups, those are all. */
export function replicasOf(layout: Layout): readonly string[] {
  const { nodes, tiers, groups } = layout;
  if (!isDivided(layout)) return nodes;
  const sets = [...tiersBeside(groups, tiers), ...groups.filter((group) => group.nodes.length > 1)];
  return nodes.filter((node) => sets.some((set) => set.nodes.includes(node)));
}

/** The groups that are known to have received no data, while another one did. */
export function emptyGroups({ groups }: Layout): readonly Group[] {
  return groups.some(({ hasData }) => hasData === true) ? groups.filter(({ hasData }) => hasData === false) : [];
}
