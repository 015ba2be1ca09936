import { compareBallots, sameBallot } from '../ballot.js';
import type { Leader, ReplicaState } from '../state.js';
import type { Ballot, Command } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('phase 2');

export const ACCEPT_BELOW_PROMISE = bug('accept-below-promise', {
  meaning:
    'Acceptors accept values and heartbeats from ballots below their promise, ' +
    'so an old leader is never rejected and keeps leading.',
  faults: ['partition', 'pause'],
  symptom: 'Lost writes and diverging replicas, because two leaders fill the same slots.',
});

/** An acceptor refuses accepts and heartbeats of a ballot below its promise. */
export function refusesLowerBallots(state: ReplicaState): boolean {
  return !hasBug(state.config, ACCEPT_BELOW_PROMISE);
}

/** A leader steps down when it sees a higher ballot. */
export function leaderYields(state: ReplicaState): boolean {
  return !hasBug(state.config, ACCEPT_BELOW_PROMISE);
}

export const ACCEPT_NO_PROMISE_BUMP = bug('accept-no-promise-bump', {
  meaning: 'An acceptor does not raise its promise when it accepts a value in a higher ballot.',
  faults: ['partition', 'slow'],
  symptom: 'Two leaders fill the same slots. Requires three ballots and a lost prepare.',
  about: 'duels',
});

/** Accepting in a ballot above the promised one is also a promise of that ballot. */
export function acceptRaisesPromise(state: ReplicaState, ballot: Ballot): boolean {
  return compareBallots(ballot, state.promised) > 0 && !hasBug(state.config, ACCEPT_NO_PROMISE_BUMP);
}

export const ACK_BEFORE_CHOSEN = bug('ack-before-chosen', {
  meaning:
    'The leader treats a value as chosen as soon as it has accepted it ' +
    'locally, and replies to the client even when isolated.',
  faults: ['partition', 'kill'],
  symptom: 'Lost writes at an isolated leader.',
});

/** A value is chosen when a phase-2 quorum has accepted it. */
export function acksNeeded(state: ReplicaState): number {
  return hasBug(state.config, ACK_BEFORE_CHOSEN) ? 1 : state.q2;
}

export const COUNT_ACKS_NOT_NODES = bug('count-acks-not-nodes', {
  meaning: 'The leader counts acknowledgments instead of distinct nodes.',
  faults: ['packet', 'partition', 'slow'],
  symptom: "Lost writes when messages are duplicated and one node's vote counts twice.",
});

/** Adds a node's bit to a tally, so that each node counts once. The bug sets the next free bit instead. */
export function tallyWith(state: ReplicaState, acks: number, bit: number): number {
  return hasBug(state.config, COUNT_ACKS_NOT_NODES) ? (acks << 1) | 1 : acks | bit;
}

export const TALLY_ACROSS_BALLOTS = bug('tally-across-ballots', {
  meaning: 'The leader counts acknowledgments for a slot regardless of their ballot.',
  faults: ['pause', 'slow', 'partition'],
  symptom: 'Lost writes and diverging replicas.',
  about: 'duels',
});

/** Only acknowledgements of the leader's current ballot count. */
export function countsAckOf(state: ReplicaState, leader: Leader, ballot: Ballot): boolean {
  return sameBallot(leader.ballot, ballot) || hasBug(state.config, TALLY_ACROSS_BALLOTS);
}

export const NOOP_FLOOD = bug('noop-flood', {
  meaning: 'A leader proposes a no-op after every command.',
  faults: ['kill', 'partition', 'pause', 'slow', 'packet'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'Twice as many slots as needed, along with their messages and records.',
  survives: 'No-ops cost resources, but change nothing that a client can read.',
});

/** A leader proposes the waiting commands and nothing else. */
export function batchToPropose<T>(
  state: ReplicaState,
  batch: readonly T[],
): readonly (T | { readonly command: Command })[] {
  if (!hasBug(state.config, NOOP_FLOOD)) return batch;
  state.counters.noops += batch.length;
  return batch.flatMap((each) => [each, { command: { kind: 'noop' } as const }]);
}
