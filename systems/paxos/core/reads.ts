/**
 * Read-index reads (Ongaro, dissertation, 6.4, adapted to Paxos quorums). The leader records its commit index, sends
 * heartbeats, and counts the nodes that still hold their promise to it. If there are more than N - Q1, no higher ballot
 * completed phase 1 before the read arrived, so the leader knows every value chosen by then.
 */
import { readableUntil } from './lease.js';
import { readKey } from './machine.js';
import type { Heartbeat, ReadIndex } from './messages.js';
import { confirmingNonce, knowsAllChosen, visibleValue } from './rules/reads.js';
import type { Leader, ReadTicket, ReplicaState, Waiter } from './state.js';
import type { NodeId } from './types.js';
import { hold, settle } from './waiters.js';

/** Serves a read from local state, without checking that the state is current. */
export function serveRead(state: ReplicaState, waiter: Waiter): void {
  const { request } = waiter;
  if (request.kind !== 'operation') throw new Error('only an operation can be served as a read');
  const { key } = request.op;
  const value = visibleValue(state, key, readKey(state.machine, key).value);
  settle(state, waiter, { ok: true, value, at: state.applied });
}

/** Confirms a read at the leader, either immediately under its lease or with the next round of heartbeats. */
export function takeRead(state: ReplicaState, leader: Leader, ticket: ReadTicket, lease: boolean): void {
  if (!lease || leader.leaseMs <= 0) {
    leader.freshReads.push(ticket);
    return;
  }
  if (readableUntil(state, leader) === undefined) {
    state.counters.leaseMissed++;
    leader.freshReads.push(ticket);
    return;
  }
  state.counters.leaseReads++;
  answerTicket(state, leader, ticket, state.applied);
}

/** Returns a read to its requester when this node can no longer confirm it. */
export function returnTicket(state: ReplicaState, ticket: ReadTicket): void {
  if (ticket.kind === 'own') return hold(state, ticket.waiter);
  const { node, id, epoch } = ticket;
  state.out.send(node, { type: 'read-index-reply', id, epoch, index: null, ballot: state.promised });
}

/** Starts a round of heartbeats for the reads that have come since the last one, once the barrier is chosen. */
export function startReadRound(state: ReplicaState, leader: Leader): void {
  if (leader.freshReads.length === 0 || !knowsAllChosen(state, leader)) return;
  const tickets = leader.freshReads;
  leader.freshReads = [];
  sendHeartbeats(state, leader);
  leader.readRounds.push({ nonce: confirmingNonce(state, leader), index: state.applied, tickets });
  finishReadRounds(state, leader);
}

/** Sends a round of heartbeats with a new nonce. */
export function sendHeartbeats(state: ReplicaState, leader: Leader): void {
  leader.nonce++;
  leader.heartbeatAt = state.now;
  const message: Heartbeat = {
    type: 'heartbeat',
    ballot: leader.ballot,
    nonce: leader.nonce,
    commit: state.log.chosenUpTo,
    sentAt: state.now,
    leaseMs: leader.transfer === undefined ? leader.leaseMs : 0,
  };
  // A peer that has replied in this ballot is in its epoch and knows the members. A learner, or a node that missed an
  // epoch, may not know any member that it could catch up from.
  const members = state.membership.voters.filter(({ at }) => at !== '');
  const introduction: Heartbeat = members.length === 0 ? message : { members, ...message };
  for (const [peer, { nonceAcked }] of leader.peers) state.out.send(peer, nonceAcked === 0 ? introduction : message);
  for (const learner of leader.learners.keys()) state.out.send(learner, introduction);
}

/** Serves the reads whose round, or a later one, has been acknowledged by N - Q1 nodes besides the leader. */
export function finishReadRounds(state: ReplicaState, leader: Leader): void {
  if (leader.readRounds.length === 0) return;
  const others = state.bits.size - state.q1;
  const nonces = [...leader.peers.values()].map((peer) => peer.nonceAcked).sort((a, b) => b - a);
  const confirmed = others === 0 ? leader.nonce : (nonces[others - 1] ?? 0);
  let done = 0;
  for (const round of leader.readRounds) {
    if (round.nonce > confirmed) break;
    done++;
    state.counters.readIndexServed += round.tickets.length;
    for (const ticket of round.tickets) answerTicket(state, leader, ticket, round.index);
  }
  if (done > 0) leader.readRounds.splice(0, done);
}

/** Handles a follower's read-index request like a local read. */
export function onReadIndex(state: ReplicaState, from: NodeId, { id, epoch, lease }: ReadIndex): void {
  if (state.role.kind === 'leader') return takeRead(state, state.role, { kind: 'peer', node: from, id, epoch }, lease);
  const refusal = { type: 'read-index-reply', id, epoch, index: null, ballot: state.promised } as const;
  state.out.send(from, state.leader === undefined ? refusal : { leader: state.leader, ...refusal });
}

/** Serves the local reads whose index has been applied. */
export function serveAppliedReads(state: ReplicaState): void {
  if (state.readsToApply.length === 0) return;
  const ready = state.readsToApply.filter((read) => read.index <= state.applied);
  if (ready.length === 0) return;
  state.readsToApply = state.readsToApply.filter((read) => read.index > state.applied);
  for (const { waiters, patience } of ready) {
    for (const waiter of waiters) {
      if (!waiter.settled && waiter.via !== 'stale')
        state.counters[patience === undefined ? 'followerReads' : 'quorumReads']++;
      serveRead(state, waiter);
    }
  }
}

function answerTicket(state: ReplicaState, leader: Leader, ticket: ReadTicket, index: number): void {
  if (ticket.kind === 'own') return serveRead(state, ticket.waiter);
  const { node, id, epoch } = ticket;
  state.out.send(node, { type: 'read-index-reply', id, epoch, index, ballot: leader.ballot });
}
