import { nextRound } from '../ballot.js';
import type { Ballot, Command, Membership, NodeId, WalRecord } from '../index.js';
import { initialMembership, nextMembership } from '../membership.js';

/** The ballot of a round of an epoch. */
export const b = (epoch: number, round: number, node: NodeId): Ballot => ({
  round: nextRound(epoch, 0) - 1 + round,
  node,
});

export const write = (value: number): Command => ({ kind: 'operation', op: { f: 'write', key: 'x', value } });

export const FIRST = initialMembership({ nodes: [1, 2, 3], q1: 2, q2: 2 });

export function next(current: Membership, add: readonly NodeId[], remove: readonly NodeId[]): Membership {
  const made = nextMembership(current, { add: add.map((id) => ({ id, at: `place-${id}` })), remove });
  if (typeof made === 'string') throw new Error(made);
  return made;
}

export const end = (membership: Membership): Command => ({ kind: 'reconfigure', membership });

/** The disk records of a node that knows that the first epoch has ended. */
export function inSecondEpoch(membership: Membership): readonly WalRecord[] {
  return [
    { type: 'accepted', slot: 1, ballot: b(0, 1, 2), command: end(membership) },
    { type: 'chosen', upTo: 1 },
  ];
}
