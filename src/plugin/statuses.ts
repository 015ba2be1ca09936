import { setMaxListeners } from 'node:events';
import { heeding } from '../time/within.js';
import type { GroupStatus, NodeStatus, Run, System } from './system.js';

/** The most groups that a run follows. Some stores have thousands, and no run has time for a fault in each. */
export const MAX_GROUPS = 64;

export type AskStatus = NonNullable<System['status']>;

/** The answers of the nodes that have responded, by name. */
export type Statuses = ReadonlyMap<string, NodeStatus>;

/** Asks all nodes for their status and reads the answers. Rejects with the first error if no node responds in time. */
export async function readStatuses<T>(
  status: AskStatus,
  run: Run,
  signal: AbortSignal,
  read: (statuses: Statuses) => T,
): Promise<T> {
  // Every node's request listens to this signal.
  setMaxListeners(0, signal);
  const errors: unknown[] = [];
  const statuses = new Map<string, NodeStatus>();
  await Promise.all(
    run.cluster.nodes.map(async (node) => {
      const answer = await heeding(signal, status(node, run, signal)).catch(
        (error: unknown) => void errors.push(error),
      );
      if (answer !== undefined) statuses.set(node.name, answer);
    }),
  );
  if (statuses.size === 0 && errors.length > 0) throw errors[0];
  return read(statuses);
}

/** Returns what the members say about each group, by the names of the group and of the member. */
export function viewsByGroup(statuses: Statuses): ReadonlyMap<string, ReadonlyMap<string, GroupStatus>> {
  const views = new Map<string, Map<string, GroupStatus>>();
  for (const [node, { groups = {} }] of statuses) {
    for (const [name, view] of Object.entries(groups)) {
      const members = views.get(name) ?? new Map<string, GroupStatus>();
      views.set(name, members.set(node, view));
    }
  }
  return views;
}

/** Returns the names of the groups to follow, in order. */
export function firstGroups(names: Iterable<string>, limit = MAX_GROUPS): readonly string[] {
  return [...names].sort(compareNames).slice(0, limit);
}

let collator: Intl.Collator | undefined;

/** Sorts `shard2` before `shard10`. */
export function compareNames(a: string, b: string): number {
  return (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b);
}
