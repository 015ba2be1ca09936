import type { Scope } from '../history/scope.js';
import { claimsToLead } from './leaders.js';
import { leaderLimitMs } from './limits.js';
import { compareNames, firstGroups, readStatuses, viewsByGroup, type Statuses } from './statuses.js';
import type { NodeStatus, Run } from './system.js';

/**
 * Asks all nodes, and returns the current groups sorted by name: at most `MAX_GROUPS`, and none if the system reports
 * none. A node that does not respond is missing from its groups, so ask while no fault is in force.
 */
export async function groupsOf(run: Run, signal: AbortSignal): Promise<readonly Scope[]> {
  return groupsIn(await currentStatuses(run, signal));
}

/** Asks all nodes, and returns the statuses of those that respond in time. */
export async function currentStatuses(run: Run, signal: AbortSignal): Promise<Statuses> {
  const status = run.system.status?.bind(run.system);
  if (status === undefined) return new Map();
  const inTime = run.clock.within(leaderLimitMs(run.system), signal);
  return readStatuses(status, run, inTime, (statuses) => statuses).catch(() => new Map());
}

/** Returns the groups that some answers show, sorted by name. */
export function groupsIn(statuses: Statuses): readonly Scope[] {
  const views = viewsByGroup(statuses);
  return firstGroups(views.keys()).map((name) => {
    const nodes = [...(views.get(name)?.keys() ?? [])].sort(compareNames);
    return { sort: 'group', name, nodes };
  });
}

/** A node's statement that it leads a group or, without `group`, the whole system. */
export interface LeadClaim {
  readonly node: string;
  readonly group?: string;
  readonly term: string | undefined;
}

/**
 * Returns what a node claims to lead. If it reports groups, only those count, because its own role and term may repeat
 * those of one of them.
 */
export function claimsIn(node: string, status: NodeStatus): readonly LeadClaim[] {
  const { groups, term } = status;
  if (groups === undefined) return claimsToLead(node, status) ? [{ node, term }] : [];
  return firstGroups(Object.keys(groups)).flatMap((group) => {
    const view = groups[group] ?? {};
    return claimsToLead(node, view) ? [{ node, group, term: view.term }] : [];
  });
}
