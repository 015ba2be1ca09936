import type { ReplicaState } from '../state.js';
import type { CoreConfig } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('durability');

export const ACK_BEFORE_FSYNC = bug('ack-before-fsync', {
  meaning: 'Nodes acknowledge writes without waiting for the fsync, which follows 100 ms later.',
  faults: ['power', 'kill'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'Lost writes when several nodes lose power, or are killed before the data leaves the process.',
});

/** A node reports a promise or an accepted value only once it is durable. */
export function waitsForFsync(config: CoreConfig): boolean {
  return !hasBug(config, ACK_BEFORE_FSYNC);
}

export const FORGET_PROMISE = bug('forget-promise', {
  meaning:
    'Promises are kept only in memory, so a restarted acceptor remembers ' +
    'only the ballots in which it accepted values.',
  faults: ['kill', 'partition', 'slow'],
  symptom: 'Lost writes and diverging replicas when an acceptor is killed between phase 1 and phase 2.',
  about: 'duels',
});

/** Promises survive a restart. */
export function recoversPromises(state: ReplicaState): boolean {
  return !hasBug(state.config, FORGET_PROMISE);
}

export const FORGET_ACCEPTED = bug('forget-accepted', {
  meaning: 'Accepted values are kept only in memory, so a restarted acceptor remembers its promise but no values.',
  faults: ['kill'],
  symptom: 'Lost writes after acceptors restart.',
});

/** Accepted values survive a restart. */
export function recoversLog(state: ReplicaState): boolean {
  return !hasBug(state.config, FORGET_ACCEPTED);
}

export const SKIP_CHOSEN_RECORD = bug('skip-chosen-record', {
  meaning:
    'The commit index is not logged periodically, so a restarted node knows ' +
    'it only from its snapshot or the end of an epoch.',
  faults: ['kill', 'power', 'partition', 'disk'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'Extra catch-up after a restart, to relearn the chosen slots from the leader or through phase 1.',
  survives:
    'A value is chosen once a quorum has durably accepted it. The record only saves ' +
    'the work of rediscovering that, so clients see no difference.',
});

/** A node periodically records how far the log is chosen. */
export function recordsChosenPrefix(state: ReplicaState): boolean {
  return !hasBug(state.config, SKIP_CHOSEN_RECORD);
}
