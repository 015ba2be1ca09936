/**
 * Cluster membership. The log is divided into epochs. The last command of an epoch is a stop-sign, which names the next
 * members. They decide all later slots, using ballots of the new epoch. Every node therefore derives a slot's
 * membership from the commands chosen before it, and a node that has entered an epoch knows everything chosen in
 * earlier ones.
 */
import type { CoreConfig, Member, Membership, NodeId, SmallerQuorum } from './types.js';

/** Maximum number of members. Votes are tallied in the bits of one small integer. */
export const MAX_NODES = 30;

/** A requested membership change. */
export interface MemberChange {
  readonly add: readonly Member[];
  readonly remove: readonly NodeId[];
}

/** Returns the membership of the first epoch, which comes from the configuration. */
export function initialMembership({ nodes, q1, q2 }: Pick<CoreConfig, 'nodes' | 'q1' | 'q2'>): Membership {
  return { epoch: 0, voters: nodes.map((id) => ({ id, at: '' })), q1, q2, highestId: Math.max(0, ...nodes) };
}

/** Whether the change has already been applied, as happens when a client retries after a lost reply. */
export function isMade({ voters }: Membership, { add, remove }: MemberChange): boolean {
  return (
    add.every(({ id, at }) => voters.some((voter) => voter.id === id && voter.at === at)) &&
    remove.every((id) => voters.every((voter) => voter.id !== id))
  );
}

/** Returns the membership after a change, or a sentence that explains why the change is invalid. */
export function nextMembership(current: Membership, { add, remove }: MemberChange): Membership | string {
  const ids = new Set(current.voters.map(({ id }) => id));
  if (add.length + remove.length === 0) return 'a change must add or remove at least one node';
  const stranger = remove.find((id) => !ids.has(id));
  if (stranger !== undefined) return `node ${stranger} is not a member; the members are ${[...ids].join(', ')}`;
  const used = add.find(({ id }) => id <= current.highestId);
  if (used !== undefined)
    return `node ${used.id} cannot be added because IDs are never reused; choose an ID above ${current.highestId}`;
  if (new Set(add.map(({ id }) => id)).size !== add.length || new Set(remove).size !== remove.length)
    return 'a node is named twice';
  if (add.some(({ at }) => at === '')) return 'a new member needs an address or a place';
  const voters = [...current.voters.filter(({ id }) => !remove.includes(id)), ...add];
  if (voters.length === 0 || voters.length > MAX_NODES)
    return `a cluster must have 1 to ${MAX_NODES} members, not ${voters.length}`;
  const smaller = current.smaller ?? smallerOf(current);
  return {
    epoch: current.epoch + 1,
    voters,
    ...quorumsFor(smaller, voters.length),
    ...(smaller === undefined ? {} : { smaller }),
    highestId: Math.max(current.highestId, ...add.map(({ id }) => id)),
  };
}

/** Returns the smaller quorum, or undefined if both are majorities. */
function smallerOf({ voters, q1, q2 }: Membership): SmallerQuorum | undefined {
  if (q1 === majorityOf(voters.length) && q2 === q1) return undefined;
  return q1 < q2 ? { phase: 1, size: q1 } : { phase: 2, size: q2 };
}

/**
 * Majority quorums stay majorities. Otherwise the smaller quorum keeps its size as far as the cluster allows, and the
 * other is sized to intersect it. This uses the original configuration instead of the previous epoch's: five nodes with
 * quorums 4 and 2 may shrink to three, where 2 and 2 look like majorities, and must later return to 4 and 2.
 */
function quorumsFor(smaller: SmallerQuorum | undefined, n: number): { readonly q1: number; readonly q2: number } {
  if (smaller === undefined) return { q1: majorityOf(n), q2: majorityOf(n) };
  const size = Math.min(smaller.size, Math.ceil(n / 2));
  const other = n - size + 1;
  return smaller.phase === 1 ? { q1: size, q2: other } : { q1: other, q2: size };
}

function majorityOf(n: number): number {
  return Math.floor(n / 2) + 1;
}
