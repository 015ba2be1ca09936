/** The groups of a run as faults know them. Asking the nodes during a fault would miss those that are down. */
import type { Cluster } from '../control/cluster.js';
import { tiersBeside } from '../control/tiers.js';
import type { GroupsNote } from '../history/notes.js';
import { scopeOfTier, type Scope } from '../history/scope.js';
import type { Run } from './system.js';

/** By cluster, because a fault in a scope gets a copy of the run. */
const known = new WeakMap<Cluster, readonly Scope[]>();

/** Returns the groups that the runner has last seen, or none. */
export function knownGroups({ cluster }: Pick<Run, 'cluster'>): readonly Scope[] {
  return known.get(cluster) ?? [];
}

export function rememberGroups({ cluster }: Pick<Run, 'cluster'>, members: GroupsNote): void {
  const groups = Object.entries(members).map(([name, nodes]): Scope => ({ sort: 'group', name, nodes }));
  known.set(cluster, groups);
}

/** Takes the faults that one nemesis aims at the leader through the groups. */
export class GroupTurns {
  #taken = 0;

  constructor(
    private readonly run: Run,
    private readonly nemesis: string,
  ) {}

  /** Returns the next group within the scope of a fault, or that scope if it is a group or contains none. */
  next(scope: Scope | undefined, spared: readonly string[]): Scope | undefined {
    if (scope?.sort === 'group') return scope;
    const isInScope = (node: string): boolean => scope?.nodes.includes(node) ?? true;
    const groups = knownGroups(this.run).filter(({ nodes }) => nodes.every(isInScope));
    const tiers = scope === undefined && groups.length > 0 ? tiersBeside(groups, this.run.tiers).map(scopeOfTier) : [];
    const turns = [...groups, ...tiers].filter(({ nodes }) => !nodes.every((node) => spared.includes(node)));
    if (turns.length === 0) return scope;
    // Each nemesis begins with a different group, so that a short run reaches many.
    const first = Math.max(0, this.run.nemeses.indexOf(this.nemesis));
    return turns[(first + this.#taken++) % turns.length];
  }
}
