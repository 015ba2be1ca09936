/**
 * Reads that bypass the leader (Charapko, Ailijiang, Demirbas: "Linearizable Quorum Reads in Paxos", HotStorage 2019).
 * Any write acknowledged before the read was accepted by Q2 nodes, so any N - Q2 + 1 nodes include one that accepted
 * it. The read takes the highest slot they report and waits until that slot is chosen and applied locally (the rinse
 * phase). It must wait because an accepted value can still be replaced, and could then vanish from the next read.
 *
 * Nodes learn that a slot is chosen only from the leader, which applies it first. A quorum read therefore never sees a
 * value that a later lease read would miss.
 */
import type { QuorumRead, QuorumReadReply } from './messages.js';
import { serveAppliedReads } from './reads.js';
import { pollAnswersNeeded, quorumReadSlot } from './rules/reads.js';
import type { PolledReads, ReplicaState } from './state.js';
import type { NodeId } from './types.js';
import { hold } from './waiters.js';

/** Polling and rinsing together may take this many heartbeat intervals before the read falls back to the leader. */
const PATIENCE_HEARTBEATS = 3;

/** Sends a single poll to the acceptors for all local reads since the last flush. */
export function pollAcceptors(state: ReplicaState): void {
  if (state.readsToPoll.length === 0) return;
  const waiters = state.readsToPoll.filter((waiter) => !waiter.settled);
  state.readsToPoll = [];
  if (waiters.length === 0) return;
  const id = state.nextId++;
  const polled: PolledReads = {
    waiters,
    since: state.now,
    heard: new Set([state.config.self]),
    last: lastKnown(state),
  };
  state.polled.set(id, polled);
  for (const peer of state.peers) state.out.send(peer, { type: 'quorum-read', id, epoch: state.epoch });
  finishPoll(state, id, polled);
}

/** Reports the highest slot that this acceptor has accepted or knows to be chosen. */
export function onQuorumRead(state: ReplicaState, from: NodeId, { id, epoch }: QuorumRead): void {
  state.out.send(from, { type: 'quorum-read-reply', id, epoch, last: lastKnown(state) });
}

/** Counts an acceptor's answer. */
export function onQuorumReadReply(state: ReplicaState, from: NodeId, { id, epoch, last }: QuorumReadReply): void {
  const polled = state.polled.get(id);
  if (epoch !== state.epoch || polled === undefined) return;
  if (state.bits.has(from)) polled.heard.add(from);
  polled.last = Math.max(polled.last, last);
  finishPoll(state, id, polled);
}

/** Falls back to the leader for quorum reads that timed out waiting for replies or for their slot to be chosen. */
export function tickQuorumReads(state: ReplicaState): void {
  for (const [id, polled] of state.polled) {
    if (state.now < patienceOf(state, polled.since)) break;
    state.polled.delete(id);
    giveUp(state, polled.waiters);
  }
  const late = state.readsToApply.filter(({ patience }) => patience !== undefined && patience <= state.now);
  if (late.length === 0) return;
  state.readsToApply = state.readsToApply.filter((read) => !late.includes(read));
  for (const { waiters } of late) giveUp(state, waiters);
}

function finishPoll(state: ReplicaState, id: number, { waiters, since, heard, last }: PolledReads): void {
  if (heard.size < pollAnswersNeeded(state)) return;
  state.polled.delete(id);
  const index = quorumReadSlot(state, last);
  if (index > state.applied) state.counters.quorumReadsRinsed += waiters.length;
  state.readsToApply.push({ index, waiters, patience: patienceOf(state, since) });
  serveAppliedReads(state);
}

function giveUp(state: ReplicaState, waiters: PolledReads['waiters']): void {
  for (const waiter of waiters) {
    if (waiter.settled) continue;
    state.counters.quorumReadsGivenUp++;
    waiter.via = 'read-index';
    hold(state, waiter);
  }
}

function lastKnown({ log }: ReplicaState): number {
  return Math.max(log.last, log.chosenUpTo);
}

/** Returns the deadline of a quorum read that started at `since`. */
export function patienceOf(state: ReplicaState, since: number): number {
  return since + PATIENCE_HEARTBEATS * state.config.heartbeatMs;
}
