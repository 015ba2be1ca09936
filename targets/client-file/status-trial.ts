/** Decides whether the answers of a client file's `status` make sense in a healthy cluster. */
import { labelOf, type Node } from '../../src/control/cluster.js';
import { tierOf } from '../../src/control/tiers.js';
import { messageOf } from '../../src/errors.js';
import { viewsByGroup, type Statuses } from '../../src/plugin/statuses.js';
import type { GroupStatus, NodeStatus, Run } from '../../src/plugin/system.js';
import { show } from './mistake.js';

/** What one node has answered in the trial. */
export interface Reply {
  readonly node: Node;
  readonly status?: NodeStatus | undefined;
  readonly error?: unknown;
}

/** Throws unless every node has answered. */
export function requireAnswers(replies: readonly Reply[]): void {
  const failed = replies.find(({ error }) => error !== undefined);
  if (failed !== undefined) throw failed.error;
  const silent = replies.find(({ status }) => status === undefined);
  if (silent !== undefined) throw new Error(`status returned nothing at ${labelOf(silent.node)}`);
}

/** Throws if `status` fails at a node although it works at another of its tier. A whole tier may have no status. */
export function requireAnswersByTier(replies: readonly Reply[], tiers: Run['tiers']): void {
  const answering = replies.filter(({ status }) => status !== undefined).map(({ node }) => tierOf(node.name, tiers));
  const failed = replies.find(({ node, error }) => error !== undefined && answering.includes(tierOf(node.name, tiers)));
  if (failed !== undefined) throw failed.error;
}

/** Throws unless the answers show a leader, and differ as those of different nodes do. */
export function requireLeaders(replies: readonly Reply[], tiers: Run['tiers'], oneLeaderPerTerm: boolean): void {
  const statuses = new Map(replies.flatMap(({ node, status }) => (status ? [[node.name, status] as const] : [])));
  const groups = [...viewsByGroup(statuses)];
  if ([statuses, ...groups.map(([, views]) => views)].every((views) => claimsAmong(views).length === 0)) {
    const errors = errorOfEachTier(replies, tiers);
    const found = errors.length === 0 ? show([...statuses.values()]) : errors.join('; ');
    throw new Error(`status shows no node as the leader: ${found}`);
  }
  if (groups.length === 0) examine(statuses, oneLeaderPerTerm, '');
  for (const [name, views] of groups) examine(views, oneLeaderPerTerm, ` of group ${name}`);
}

function errorOfEachTier(replies: readonly Reply[], tiers: Run['tiers']): readonly string[] {
  const failed = replies.filter(({ error }) => error !== undefined);
  return [...new Map(failed.map(({ node, error }) => [tierOf(node.name, tiers), messageOf(error)])).values()];
}

function examine(views: Statuses, oneLeaderPerTerm: boolean, ofGroup: string): void {
  const claims = claimsAmong(views);
  // A fixed address would make one leader look like several.
  if (views.size > 1 && claims.length === views.size)
    throw new Error(`status shows every node as the leader${ofGroup}, so it may not ask the node that it is given`);
  if (oneLeaderPerTerm && claims.some(({ term }) => term === undefined))
    throw new Error(`status gives no term for the leader${ofGroup}, which oneLeaderPerTerm needs`);
}

function claimsAmong(views: Statuses): readonly GroupStatus[] {
  return [...views].filter(([node, { leader }]) => leader === node).map(([, view]) => view);
}
