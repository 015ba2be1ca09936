/**
 * The acceptor. It keeps one promise for all slots, stores accepted values, and replies only once the state it reports
 * is durable.
 */
import { compareBallots, epochOf, sameBallot } from './ballot.js';
import { isVoter } from './voters.js';
import { isAhead } from './epochs.js';
import { learnCommit, sameCommand, storeAccepted } from './learner.js';
import { grantLease, withheldFor } from './lease.js';
import type { Accept, Heartbeat, HeartbeatAck, Prepare } from './messages.js';
import { followLeader, restartElectionTimer, scheduleRetry, yieldTo } from './roles.js';
import { rank } from './rules/elections.js';
import { mayPromise } from './rules/phase-1.js';
import { refusesLowerBallots } from './rules/phase-2.js';
import { reportedChosenPrefix } from './rules/snapshots.js';
import { diskHangs, ensure, type ReplicaState } from './state.js';
import type { Ballot, Command, NodeId, Slot } from './types.js';

/** Promises the ballot for all slots, and reports the accepted values above the local chosen prefix. */
export function onPrepare(state: ReplicaState, from: NodeId, { ballot, from: firstOpen }: Prepare): void {
  if (isAhead(state, from, ballot, firstOpen - 1)) return;
  if (!mayPromise(state, ballot)) return refuseBallot(state, from, ballot);
  const withheldMs = withheldFor(state, ballot.node);
  if (withheldMs > 0) {
    state.counters.leasesRespected++;
    return refuseBallot(state, from, ballot, withheldMs);
  }
  const preempted = yieldTo(state, ballot);
  if (!sameBallot(ballot, state.promised)) promise(state, ballot);
  state.lastContact = state.now;
  restartElectionTimer(state);
  const chosenUpTo = reportedChosenPrefix(state);
  const accepted = state.log.acceptedFrom(Math.max(firstOpen, chosenUpTo + 1));
  state.out.whenDurable(state.out.newestLsn, () => {
    if (sameBallot(state.promised, ballot)) state.out.send(from, { type: 'promise', ballot, chosenUpTo, accepted });
    else refuseBallot(state, from, ballot);
  });
  if (preempted) scheduleRetry(state);
}

/** Accepts the values and acknowledges them when they are durable. */
export function onAccept(state: ReplicaState, from: NodeId, { ballot, slot, commands, commit }: Accept): void {
  if (isAhead(state, from, ballot, commit)) return;
  // Drop the message so that a stalled disk cannot exhaust memory. The leader retransmits unacknowledged slots.
  if (diskHangs(state)) return;
  const below = rank(state, ballot, state.promised) < 0;
  if (below && refusesLowerBallots(state)) return refuseBallot(state, from, ballot);
  const preempted = yieldTo(state, ballot);
  let lsn = 0;
  commands.forEach((command, i) => {
    // A compacted slot is chosen and no other value can be proposed for it, so it counts as accepted in any ballot.
    if (slot + i < state.log.first) {
      lsn = Math.max(lsn, compareBallots(ballot, state.promised) > 0 ? promise(state, ballot) : state.promisedLsn);
      return;
    }
    const held = state.log.get(slot + i);
    if (held !== undefined && sameBallot(held.ballot, ballot)) {
      ensure(state, sameCommand(held.command, command), `two values for slot ${slot + i} in one ballot`);
      lsn = Math.max(lsn, held.lsn);
      return;
    }
    lsn = acceptValue(state, ballot, slot + i, command);
  });
  const last = slot + commands.length - 1;
  state.out.whenDurable(lsn, () => acknowledge(state, ballot, slot, last));
  if (below) return;
  followLeader(state, ballot);
  learnCommit(state, ballot, commit);
  if (preempted) scheduleRetry(state);
}

/** Follows the leader, confirms that it still has this node's promise, and grants it the lease that it asks for. */
export function onHeartbeat(
  state: ReplicaState,
  from: NodeId,
  { ballot, nonce, commit, sentAt, leaseMs, members = [] }: Heartbeat,
): void {
  if (epochOf(ballot) > state.membership.epoch) state.out.reach(members);
  if (isAhead(state, from, ballot, commit)) return;
  if (rank(state, ballot, state.promised) < 0) {
    if (refusesLowerBallots(state)) return refuseBallot(state, from, ballot);
    return state.out.send(from, { type: 'heartbeat-ack', ballot, nonce, sentAt, leaseMs });
  }
  const preempted = yieldTo(state, ballot);
  if (!sameBallot(ballot, state.promised)) promise(state, ballot);
  state.out.whenDurable(state.promisedLsn, () => {
    if (sameBallot(state.promised, ballot))
      confirm(state, from, { type: 'heartbeat-ack', ballot, nonce, sentAt, leaseMs });
    else refuseBallot(state, from, ballot);
  });
  followLeader(state, ballot);
  learnCommit(state, ballot, commit);
  if (preempted) scheduleRetry(state);
}

/** Raises this node's promise. Returns the LSN of the write that makes it durable. */
export function promise(state: ReplicaState, ballot: Ballot): number {
  ensure(state, compareBallots(ballot, state.promised) > 0, 'a promise must not be lowered or repeated');
  state.promised = ballot;
  state.promisedLsn = state.out.record({ type: 'promised', ballot });
  return state.promisedLsn;
}

/** Accepts a value, which also promises its ballot. Returns the LSN of the write that makes it durable. */
export function acceptValue(state: ReplicaState, ballot: Ballot, slot: Slot, command: Command): number {
  const held = state.log.get(slot);
  ensure(
    state,
    held === undefined || compareBallots(held.ballot, ballot) < 0,
    `the ballot of slot ${slot} must increase`,
  );
  if (held !== undefined && slot <= state.log.chosenUpTo) {
    ensure(state, sameCommand(held.command, command), `another value is proposed for slot ${slot}, which is chosen`);
  }
  return storeAccepted(state, ballot, slot, command);
}

/** Grants the lease before sending the acknowledgment, which may have to wait for the disk. */
function confirm(state: ReplicaState, to: NodeId, ack: HeartbeatAck): void {
  const lsn = grantLease(state, ack.ballot, ack.leaseMs, ack.sentAt);
  state.out.whenDurable(lsn, () => {
    if (sameBallot(state.promised, ack.ballot))
      state.out.send(to, isVoter(state) ? ack : { upTo: state.log.chosenUpTo, ...ack });
  });
}

function refuseBallot(state: ReplicaState, to: NodeId, ballot: Ballot, leaseMs = 0): void {
  state.counters.nacks++;
  state.out.send(to, { type: 'nack', ballot, promised: state.promised, ...(leaseMs > 0 ? { leaseMs } : {}) });
}

/** Queues an acknowledgment for the next flush, merging adjacent slot ranges. */
function acknowledge(state: ReplicaState, ballot: Ballot, first: Slot, last: Slot): void {
  const group = state.acks.at(-1);
  if (group === undefined || !sameBallot(group.ballot, ballot)) {
    state.acks.push({ ballot, slots: [[first, last]] });
    return;
  }
  const range = group.slots.at(-1);
  if (range !== undefined && range[1] + 1 === first) group.slots[group.slots.length - 1] = [range[0], last];
  else group.slots.push([first, last]);
}
