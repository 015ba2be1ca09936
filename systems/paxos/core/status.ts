import { ballotText } from './ballot.js';
import type { Counters } from './counters.js';
import { isVoter } from './voters.js';
import { readableUntil } from './lease.js';
import type { ReplicaState } from './state.js';
import type { Membership, NodeId, Slot } from './types.js';

/** A point-in-time report of a replica's state. */
export interface ReplicaStatus {
  readonly node: NodeId;
  readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader';
  /** The ballot (`round.node`) in which it leads or campaigns, or else that of the last leader it followed. */
  readonly ballot: string;
  readonly promised: string;
  /** The leader, as far as this node knows. */
  readonly leader?: NodeId | undefined;
  /** Whether it is a leader whose barrier is chosen, and can therefore serve requests. */
  readonly established: boolean;
  /** The time left on this leader's lease, in milliseconds, or 0 if it has none. */
  readonly leaseMs: number;
  /** The holder of the lease that this acceptor has granted, and the time left in milliseconds. */
  readonly grant?: { readonly to: NodeId; readonly forMs: number } | undefined;
  readonly commit: Slot;
  readonly applied: Slot;
  /** The lowest slot that the log still has. */
  readonly first: Slot;
  /** The last slot in the snapshot on disk, or 0 if there is no snapshot. */
  readonly snapshot: Slot;
  /** The highest slot with an accepted value. */
  readonly last: Slot;
  /** The epoch, its members and their addresses, and its quorums. */
  readonly membership: Membership;
  /** Whether it is a member. */
  readonly member: boolean;
  /** The number of pending requests. */
  readonly inFlight: number;
  readonly sessions: number;
  readonly keys: number;
  readonly counters: Readonly<Counters>;
}

/** The externally visible parts of a replica's state. They are cheap enough to compare after every step. */
export interface Standing {
  readonly role: ReplicaState['role'];
  readonly leader: NodeId | undefined;
  readonly established: boolean;
  readonly membership: Membership;
  readonly snapshotsInstalled: number;
  readonly transfers: number;
}

/** Returns the current standing, or `before` itself if nothing has changed. */
export function standing(
  { role, leader, log, membership, counters: { snapshotsInstalled, transfers } }: ReplicaState,
  before: Standing | undefined,
): Standing {
  const established = role.kind === 'leader' && log.chosenUpTo >= role.barrier;
  const same =
    before !== undefined &&
    before.role === role &&
    before.leader === leader &&
    before.established === established &&
    before.membership === membership &&
    before.snapshotsInstalled === snapshotsInstalled &&
    before.transfers === transfers;
  return same ? before : { role, leader, established, membership, snapshotsInstalled, transfers };
}

/** Returns the replica's current status. */
export function status(state: ReplicaState): ReplicaStatus {
  const { role, leader, grant, now } = state;
  const readable = role.kind === 'leader' ? readableUntil(state, role) : undefined;
  const ballot = role.kind === 'leader' || role.kind === 'candidate' ? role.ballot : state.leaderBallot;
  return {
    node: state.config.self,
    role: role.kind,
    ballot: ballotText(ballot),
    promised: ballotText(state.promised),
    leader,
    established: role.kind === 'leader' && state.log.chosenUpTo >= role.barrier,
    leaseMs: readable === undefined ? 0 : Math.round(readable - now),
    grant:
      grant === undefined || grant.until <= now ? undefined : { to: grant.to, forMs: Math.round(grant.until - now) },
    commit: state.log.chosenUpTo,
    applied: state.applied,
    first: state.log.first,
    snapshot: state.snapshot?.slot ?? 0,
    last: state.log.last,
    membership: state.membership,
    member: isVoter(state),
    inFlight: state.waiters.size,
    sessions: state.machine.sessions.size,
    keys: state.machine.cells.size,
    counters: countersOf(state),
  };
}

/** Copies first and assigns afterward, because a spread with an extra property is 30 times slower. */
function countersOf({ counters, machine }: ReplicaState): Readonly<Counters> {
  const copy = { ...counters };
  copy.dedupeHits = machine.dedupeHits;
  return copy;
}
