import { compareBallots } from '../ballot.js';
import type { ReplicaState } from '../state.js';
import type { Ballot, Slot } from '../types.js';
import { bugsIn, hasBug } from './bug.js';
import { rank } from './elections.js';

const bug = bugsIn('phase 1');

export const PROMISE_LOWER_BALLOT = bug('promise-lower-ballot', {
  meaning: 'An acceptor promises a ballot even if it has already promised a higher one.',
  faults: ['partition', 'packet', 'slow'],
  symptom: 'Two leaders fill the same slots.',
  about: 'duels',
});

/** An acceptor promises no ballot below the one it has promised. */
export function mayPromise(state: ReplicaState, ballot: Ballot): boolean {
  return rank(state, ballot, state.promised) >= 0 || hasBug(state.config, PROMISE_LOWER_BALLOT);
}

export const OWN_VALUE_AFTER_PREPARE = bug('own-value-after-prepare', {
  meaning: 'A new leader proposes its own values in the open slots, ignoring the accepted values reported in phase 1.',
  faults: ['kill', 'partition', 'pause'],
  symptom: 'Lost writes when the leader changes.',
});

/** A new leader proposes the values that phase 1 found in the open slots. */
export function adoptsAcceptedValues(state: ReplicaState): boolean {
  return !hasBug(state.config, OWN_VALUE_AFTER_PREPARE);
}

export const LOWEST_BALLOT_WINS = bug('lowest-ballot-wins', {
  meaning: 'A new leader adopts the reported value with the lowest ballot instead of the highest.',
  faults: ['partition', 'kill'],
  symptom: 'Older proposals replace acknowledged writes.',
});

/** Of two values reported for a slot, the one accepted in the higher ballot wins. */
export function supersedes(state: ReplicaState, ballot: Ballot, rival: Ballot): boolean {
  return hasBug(state.config, LOWEST_BALLOT_WINS)
    ? compareBallots(ballot, rival) < 0
    : compareBallots(ballot, rival) > 0;
}

export const PHASE1_FROM_OWN_TAIL = bug('phase1-from-own-tail', {
  meaning:
    'A new leader uses phase 1 only for slots after its own last accepted ' +
    'one, and proposes its local values in earlier slots.',
  faults: ['partition', 'kill'],
  symptom: 'Lost writes when a lagging node is elected and replaces them with its own values.',
});

/** Reported values count in every open slot, including slots where the candidate holds a value. */
export function heedsReportFor(state: ReplicaState, slot: Slot): boolean {
  return !hasBug(state.config, PHASE1_FROM_OWN_TAIL) || slot > state.log.last;
}

export const NO_GAP_FILL = bug('no-gap-fill', {
  meaning: 'A new leader leaves gaps in the log instead of filling them with no-ops.',
  faults: ['kill', 'partition'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'The log stalls forever at the first gap.',
  kind: 'liveness',
  about: 'leaders',
});

/** A new leader proposes a no-op in each open slot that has no value. */
export function fillsGaps(state: ReplicaState): boolean {
  return !hasBug(state.config, NO_GAP_FILL);
}
