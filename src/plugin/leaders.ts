import { compareTerms } from '../history/terms.js';
import type { NodeStatus, RawStatus } from './node-status.js';
import { reportedGroups } from './reported-groups.js';
import { compareNames, readStatuses, viewsByGroup, type AskStatus, type Statuses } from './statuses.js';
import type { System, Run } from './system.js';

/** The roles that identify a leader. */
const LEADING = /^(leader|leading|primary|master)$/i;
/** The roles of a node that does not lead, even if it still names itself as the last leader it knew. */
const NOT_LEADING = /follow|candidate|learner|replica|secondary|standby|observer|no member/i;

/** Normalizes a node's status. A node with a leader's role does not have to name itself in `leader`. */
export function statusOf(node: string, raw: RawStatus | null | undefined): NodeStatus | undefined {
  if (typeof raw !== 'object' || raw === null) return undefined;
  const fields = Object.entries({ ...raw, leader: namedLeader(node, raw.leader), groups: viewsIn(node, raw) });
  const present = fields.filter(([, value]) => value !== null && value !== undefined);
  const known = Object.fromEntries(present) as Omit<NodeStatus, 'term'> & { readonly term?: string | number | bigint };
  const { leader = LEADING.test(known.role ?? '') ? node : undefined, term, ...rest } = known;
  const about = term === undefined ? {} : { term: String(term) };
  return leader === undefined ? { ...rest, ...about } : { ...rest, ...about, leader };
}

function viewsIn(node: string, raw: RawStatus): NodeStatus['groups'] {
  const views = (reportedGroups(raw) ?? []).map(([name, view]) => [name, statusOf(node, view) ?? {}] as const);
  return views.length === 0 ? undefined : Object.fromEntries(views);
}

/** Some servers report `leader: true` for themselves, and `false` or '' if they know of no leader. */
function namedLeader(node: string, leader: unknown): unknown {
  if (leader === true) return node;
  return leader === false || leader === '' ? null : leader;
}

/** Whether a node says of itself that it leads, by its role or by name. A status that contradicts itself does not. */
export function claimsToLead(node: string, { leader, role = '' }: NodeStatus): boolean {
  return leader === undefined ? LEADING.test(role) : leader === node && !NOT_LEADING.test(role);
}

/** Whether a system declares `oneLeaderPerTerm` for these options. */
export function hasOneLeaderPerTerm({ oneLeaderPerTerm }: Pick<System, 'oneLeaderPerTerm'>, options: unknown): boolean {
  return (typeof oneLeaderPerTerm === 'function' ? oneLeaderPerTerm(options) : oneLeaderPerTerm) === true;
}

interface Claim {
  readonly leader: string;
  readonly term: string;
  /** Whether the claim comes from the leader itself. */
  readonly byLeader: boolean;
}

/**
 * Asks all nodes for their status and returns the leaders, newest term first. One report is enough, from the leader or
 * from a follower. If only groups have leaders, it returns the newest of each. Rejects with the first error if no node
 * responds in time.
 */
export function leadersByStatus(status: AskStatus, run: Run, signal: AbortSignal): Promise<readonly string[]> {
  return readStatuses(status, run, signal, (statuses) => {
    const leaders = leadersIn(statuses);
    if (leaders.length > 0 || [...statuses.values()].some(isInElection)) return leaders;
    const ofGroups = [...viewsByGroup(statuses).values()].flatMap((views) => leadersIn(views).slice(0, 1));
    return [...new Set(ofGroups)].sort(compareNames);
  });
}

/** Whether a node has a part in electing a leader of the whole system, whom the leader of a group cannot replace. */
function isInElection({ leader, term, role = '' }: NodeStatus): boolean {
  return leader !== undefined || term !== undefined || NOT_LEADING.test(role);
}

/** Returns the leaders that the nodes of a system or the members of a group name, newest term first. */
export function leadersIn(statuses: Statuses): readonly string[] {
  const claims = [...statuses].flatMap(([node, { leader, term = '0' }]): readonly Claim[] => {
    return leader === undefined || isDenied(leader, statuses) ? [] : [{ leader, term, byLeader: leader === node }];
  });
  const votes = (leader: string): number => claims.filter((claim) => claim.leader === leader).length;
  const newer = (a: Claim, b: Claim): number => compareTerms(b.term, a.term) || Number(b.byLeader) - Number(a.byLeader);
  const ranked = [...claims].sort((a, b) => newer(a, b) || votes(b.leader) - votes(a.leader));
  return [...new Set(ranked.map(({ leader }) => leader))];
}

/** Returns whether a supposed leader denies it, by naming another leader or by reporting another role. */
function isDenied(node: string, statuses: Statuses): boolean {
  const { leader, role } = statuses.get(node) ?? {};
  return leader === undefined ? role !== undefined : leader !== node;
}
