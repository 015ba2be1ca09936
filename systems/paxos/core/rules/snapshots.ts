import type { ReplicaState } from '../state.js';
import type { Slot } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('snapshots');

export const PROMISE_OMITS_COMPACTED = bug('promise-omits-compacted', {
  meaning:
    'A promise does not say up to where the log is chosen, only what is accepted in the slots that are kept: ' +
    'compacted slots look empty.',
  faults: ['partition', 'kill', 'pause'],
  workloads: ['register', 'append', 'counter'],
  symptom:
    'A node that lagged behind becomes leader, fills slots that were chosen with no-ops, ' +
    'and lacks acknowledged writes.',
  setting: { snapshotEvery: 25 },
});

/** A promise states how far the log is chosen, so that compacted slots do not look empty. */
export function reportedChosenPrefix(state: ReplicaState): Slot {
  return hasBug(state.config, PROMISE_OMITS_COMPACTED) ? 0 : state.log.chosenUpTo;
}

export const DEDUPE_NOT_IN_SNAPSHOT = bug('dedupe-not-in-snapshot', {
  meaning: 'A snapshot holds the sessions, but not the replies that they were given.',
  faults: ['kill', 'partition', 'pause'],
  workloads: ['append', 'counter', 'register'],
  symptom:
    'A retry is executed again by a node that has started from a snapshot or installed one: ' +
    'appended twice, and nodes differ.',
  setting: { snapshotEvery: 25 },
});

/** A snapshot includes the stored replies of the sessions. */
export function snapshotsReplies(state: ReplicaState): boolean {
  return !hasBug(state.config, DEDUPE_NOT_IN_SNAPSHOT);
}

export const SNAPSHOT_OFF_BY_ONE = bug('snapshot-off-by-one', {
  meaning:
    'A snapshot is taken between advancing the applied index and executing the command: ' +
    'it is labelled with a slot that it does not hold.',
  faults: ['kill', 'partition', 'pause'],
  workloads: ['append', 'counter', 'register'],
  symptom: 'A node that has started from a snapshot, or installed one, lacks one command.',
  setting: { snapshotEvery: 25 },
});

/** The snapshot of a slot is taken after that slot's command is executed. */
export function snapshotsAfterExecuting(state: ReplicaState): boolean {
  return !hasBug(state.config, SNAPSHOT_OFF_BY_ONE);
}

export const INSTALL_OLDER_SNAPSHOT = bug('install-older-snapshot', {
  meaning:
    'A snapshot that arrives late is taken although more has been applied meanwhile; ' +
    'what came after it is not executed again.',
  faults: ['partition', 'packet', 'slow', 'pause'],
  workloads: ['append', 'counter', 'register'],
  symptom: 'The state of a node goes back; reads there lack acknowledged writes, for good.',
  about: 'leaders',
  setting: { snapshotEvery: 25 },
});

/** A node ignores a snapshot that it is not waiting for or has already passed. */
export function ignoresLateSnapshots(state: ReplicaState): boolean {
  return !hasBug(state.config, INSTALL_OLDER_SNAPSHOT);
}

export const INSTALL_RESETS_ACCEPTOR = bug('install-resets-acceptor', {
  meaning: 'Installing a snapshot clears the promise, and what is accepted in later slots.',
  faults: ['partition', 'pause', 'packet'],
  symptom:
    'An acceptor accepts below what it promised, and has forgotten what it acknowledged: ' +
    'acknowledged writes are lost.',
  about: 'duels',
  setting: { snapshotEvery: 25 },
});

/** Installing a snapshot keeps the promise and the values accepted in later slots. */
export function installKeepsAcceptor(state: ReplicaState): boolean {
  return !hasBug(state.config, INSTALL_RESETS_ACCEPTOR);
}
