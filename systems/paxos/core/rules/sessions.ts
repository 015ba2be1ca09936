import type { DedupeMode } from '../machine.js';
import type { ReplicaState } from '../state.js';
import type { CoreConfig } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('sessions');

export const DEDUPE_LEADER_MEMORY = bug('dedupe-leader-memory', {
  meaning: 'Only the leader remembers executed commands, and only those from its own term.',
  faults: ['partition', 'pause', 'kill'],
  workloads: ['append', 'counter', 'register'],
  symptom: 'Retries execute twice after a leader change.',
});

/** Replies are stored in the replicated state machine, where the next leader finds them. */
export function replicatesReplies(config: CoreConfig): boolean {
  return !hasBug(config, DEDUPE_LEADER_MEMORY);
}

export const NO_DEDUPE = bug('no-dedupe', {
  meaning: 'Retries are not deduplicated, so a command that was already applied executes again.',
  faults: ['partition', 'pause', 'kill'],
  workloads: ['append', 'counter', 'register'],
  symptom: 'Retried appends and increments apply twice, and a successful cas is reported as failed.',
});

export const DEDUPE_WRONG_REPLY = bug('dedupe-wrong-reply', {
  meaning: 'A retry is not executed again, but its reply is computed from the current state instead of being stored.',
  faults: ['partition', 'pause', 'kill'],
  symptom: 'A successful cas is reported as failed.',
});

/** A retry gets the reply of the first execution. */
export function dedupeMode(config: CoreConfig): DedupeMode {
  if (hasBug(config, NO_DEDUPE) || !replicatesReplies(config)) return 'none';
  return hasBug(config, DEDUPE_WRONG_REPLY) ? 'reply-of-now' : 'first-reply';
}

export const PREEMPTED_MEANS_FAILED = bugsIn('replies')('preempted-means-failed', {
  meaning: 'A leader that steps down reports its proposals in flight as failed, although a successor may choose them.',
  faults: ['pause', 'partition', 'kill'],
  symptom: 'A write reported as failed is later read.',
});

/**
 * A leader change fails no request. A proposed one has an unknown outcome, and a rejected one waits for the next
 * leader.
 */
export function requestsOutliveLeader(state: ReplicaState): boolean {
  return !hasBug(state.config, PREEMPTED_MEANS_FAILED);
}
