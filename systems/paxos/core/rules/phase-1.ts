import { compareBallots } from '../ballot.js';
import type { ReplicaState } from '../state.js';
import type { Ballot, Slot } from '../types.js';
import { bugsIn, hasBug } from './bug.js';
import { rank } from './elections.js';

const bug = bugsIn('phase 1');

export const PROMISE_LOWER_BALLOT = bug('promise-lower-ballot', {
  meaning: 'Acceptors promise a ballot that is lower than one they have promised before.',
  faults: ['partition', 'packet', 'slow'],
  symptom: 'Two leaders get their values accepted in the same slots.',
  about: 'duels',
});

/** An acceptor promises no ballot below the one it has promised. */
export function mayPromise(state: ReplicaState, ballot: Ballot): boolean {
  return rank(state, ballot, state.promised) >= 0 || hasBug(state.config, PROMISE_LOWER_BALLOT);
}

export const OWN_VALUE_AFTER_PREPARE = bug('own-value-after-prepare', {
  meaning: 'A new leader proposes its own values in the open slots and ignores what the promises report as accepted.',
  faults: ['kill', 'partition', 'pause'],
  symptom: 'An acknowledged write is lost when the leader changes.',
});

/** A new leader proposes the values that phase 1 found in the open slots. */
export function adoptsAcceptedValues(state: ReplicaState): boolean {
  return !hasBug(state.config, OWN_VALUE_AFTER_PREPARE);
}

export const LOWEST_BALLOT_WINS = bug('lowest-ballot-wins', {
  meaning: 'A new leader takes, of the values that the promises report for a slot, the one of the lowest ballot.',
  faults: ['partition', 'kill'],
  symptom: 'An acknowledged write is replaced by one of a leader before it.',
});

/** Of two values reported for a slot, the one accepted in the higher ballot wins. */
export function supersedes(state: ReplicaState, ballot: Ballot, rival: Ballot): boolean {
  return hasBug(state.config, LOWEST_BALLOT_WINS)
    ? compareBallots(ballot, rival) < 0
    : compareBallots(ballot, rival) > 0;
}

export const PHASE1_FROM_OWN_TAIL = bug('phase1-from-own-tail', {
  meaning:
    'A new leader asks about the slots after the last that it has accepted something in, ' +
    'and proposes what it has in those before.',
  faults: ['partition', 'kill'],
  symptom: 'Acknowledged writes are replaced by what a node that lagged behind had accepted.',
});

/** Reported values count in every open slot, including slots where the candidate holds a value. */
export function heedsReportFor(state: ReplicaState, slot: Slot): boolean {
  return !hasBug(state.config, PHASE1_FROM_OWN_TAIL) || slot > state.log.last;
}

export const NO_GAP_FILL = bug('no-gap-fill', {
  meaning: 'A new leader leaves slots empty in which nobody has accepted anything.',
  faults: ['kill', 'partition'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'Nothing is applied after the gap, for ever.',
  kind: 'liveness',
  about: 'leaders',
});

/** A new leader proposes a no-op in each open slot that has no value. */
export function fillsGaps(state: ReplicaState): boolean {
  return !hasBug(state.config, NO_GAP_FILL);
}
