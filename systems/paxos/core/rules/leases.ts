import type { Leader, ReplicaState } from '../state.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('leases');

/** A margin for clock resolution, subtracted from every lease, in milliseconds. */
const GRAIN_MS = 1;

export const LEASE_NOT_HONOURED = bug('lease-not-honoured', {
  meaning: 'Acceptors promise to other nodes although they have granted the leader a lease.',
  faults: ['partition', 'pause'],
  symptom: 'Stale reads at a leader that is cut off and has been replaced.',
  about: 'time',
  setting: { leaseMs: 3000 },
});

/** While a lease lasts, its grantor promises nothing to other nodes. */
export function honoursLeases(state: ReplicaState): boolean {
  return !hasBug(state.config, LEASE_NOT_HONOURED);
}

export const LEASE_FORGOTTEN_ON_RESTART = bug('lease-forgotten-on-restart', {
  meaning: 'An acceptor does not remember at its start that it may have granted a lease.',
  faults: ['partition', 'kill'],
  symptom: 'Stale reads at a leader that is cut off while the others are restarted.',
  setting: { leaseMs: 8000 },
});

/** A restarted acceptor withholds promises until this time, because a lease that it granted may still be valid. */
export function silentUntil(state: ReplicaState): number {
  return hasBug(state.config, LEASE_FORGOTTEN_ON_RESTART) ? -Infinity : state.silentUntil;
}

export const LEASE_FROM_ACK_TIME = bug('lease-from-ack-time', {
  meaning:
    'The leader counts its lease from when it got the acknowledgement, not from before it sent the heartbeat; ' +
    'and it never gives up leading by itself.',
  faults: ['slow', 'pause', 'partition'],
  symptom: 'Stale reads at a leader whose acknowledgements were long on their way.',
  about: 'time',
});

/** A leader counts its lease from before it sent the heartbeat. */
export function leaseStart(state: ReplicaState, sentAt: number): number {
  return hasBug(state.config, LEASE_FROM_ACK_TIME) ? state.now : sentAt;
}

export const LEASE_NO_DRIFT_MARGIN = bug('lease-no-drift-margin', {
  meaning: 'The leader relies on its lease for as long as it was granted, as if all clocks ran at the same rate.',
  faults: ['partition', 'clock'],
  symptom:
    'Stale reads at a leader that is cut off and whose clock is slow. Needs clocks whose rates differ: ' +
    'monotonic ones can be made to in simulation only.',
  about: 'time',
});

/** How much of its lease a leader relies on, in ms: its clock may be slow and the grantor's fast. */
export function reliableLeaseMs({ config }: ReplicaState, { leaseMs }: Leader): number {
  const rate = config.clockErrorRate;
  return hasBug(config, LEASE_NO_DRIFT_MARGIN) ? leaseMs : (leaseMs * (1 - rate)) / (1 + rate) - GRAIN_MS;
}

export const LEASE_KEPT_IN_TRANSFER = bug('lease-kept-in-transfer', {
  meaning: 'A leader relies on its lease while it hands leadership over.',
  faults: ['terminate', 'partition'],
  symptom: 'Stale reads at a leader that has handed over and does not know yet that another was elected.',
  about: 'time',
});

/** Handing leadership over ends the lease, even if the transfer is abandoned. */
export function transferEndsLease(state: ReplicaState): boolean {
  return !hasBug(state.config, LEASE_KEPT_IN_TRANSFER);
}
