import type { ReplicaState } from '../state.js';
import type { CoreConfig } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('durability');

export const ACK_BEFORE_FSYNC = bug('ack-before-fsync', {
  meaning: 'What is written is told at once; the fsync follows a tenth of a second later, and nobody waits for it.',
  faults: ['power', 'kill'],
  workloads: ['register', 'append', 'counter'],
  symptom:
    'Acknowledged writes are lost when the power of several nodes fails, or when they are killed with what has ' +
    'not left the process.',
});

/** A node reports a promise or an accepted value only once it is durable. */
export function waitsForFsync(config: CoreConfig): boolean {
  return !hasBug(config, ACK_BEFORE_FSYNC);
}

export const FORGET_PROMISE = bug('forget-promise', {
  meaning:
    'Promises are kept in memory only: after a restart an acceptor knows no other than the ' +
    'ballots it has accepted in.',
  faults: ['kill', 'partition', 'slow'],
  symptom:
    'Acknowledged writes are lost, nodes differ, when an acceptor is killed between a promise and what it was for.',
  about: 'duels',
});

/** Promises survive a restart. */
export function recoversPromises(state: ReplicaState): boolean {
  return !hasBug(state.config, FORGET_PROMISE);
}

export const FORGET_ACCEPTED = bug('forget-accepted', {
  meaning: 'Accepted values are kept in memory only: after a restart the acceptor knows its promise but no values.',
  faults: ['kill'],
  symptom: 'Acknowledged writes are lost when acceptors are killed and restarted.',
});

/** Accepted values survive a restart. */
export function recoversLog(state: ReplicaState): boolean {
  return !hasBug(state.config, FORGET_ACCEPTED);
}

export const SKIP_CHOSEN_RECORD = bug('skip-chosen-record', {
  meaning:
    'How far the log is chosen is not written down now and then: ' +
    'a node that starts knows only what its snapshot, or the end of an epoch, says of it.',
  faults: ['kill', 'power', 'partition', 'disk'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'A node that starts learns again from the leader, or by phase 1, what was chosen.',
  survives:
    'Chosen is what a quorum has accepted, and that is on disk: the record only saves the work of finding it out ' +
    'again. Without it the service is equivalent.',
});

/** A node periodically records how far the log is chosen. */
export function recordsChosenPrefix(state: ReplicaState): boolean {
  return !hasBug(state.config, SKIP_CHOSEN_RECORD);
}
