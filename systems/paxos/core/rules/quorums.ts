import type { ReplicaState } from '../state.js';
import type { CoreConfig, Membership } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('quorums');

export const QUORUMS_DO_NOT_INTERSECT = bug('quorums-do-not-intersect', {
  meaning: 'Q1 + Q2 equals the number of nodes instead of exceeding it, so the quorums may not intersect.',
  faults: ['partition'],
  symptom: 'A new leader misses acknowledged writes.',
});

/** The size of a phase-1 quorum, which intersects every phase-2 quorum. */
export function phaseOneQuorum(config: CoreConfig, { voters, q1, q2 }: Membership): number {
  return hasBug(config, QUORUMS_DO_NOT_INTERSECT) ? Math.max(1, voters.length - q2) : q1;
}

export const WRITE_QUORUM_SHORT = bug('write-quorum-short', {
  meaning: 'The leader treats a value as chosen once half of the nodes, rounded down, have accepted it.',
  faults: ['partition', 'kill'],
  symptom: 'Lost writes when the leader changes.',
});

/** The size of a phase-2 quorum. */
export function phaseTwoQuorum(config: CoreConfig, { voters, q2 }: Membership): number {
  return hasBug(config, WRITE_QUORUM_SHORT) ? Math.max(1, Math.floor(voters.length / 2)) : q2;
}

export const READ_QUORUM_SHORT = bug('read-quorum-short', {
  meaning: 'A candidate becomes leader once half of the nodes, rounded down, have promised.',
  faults: ['partition'],
  symptom: 'A new leader misses acknowledged writes, or leads alongside the old one.',
});

/** How many nodes must promise to end phase 1, the candidate included. */
export function votesNeeded(state: ReplicaState): number {
  return hasBug(state.config, READ_QUORUM_SHORT) ? Math.max(1, Math.floor(state.bits.size / 2)) : state.q1;
}
