import type { Leader, ReplicaState } from '../state.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('leases');

/** A margin for clock resolution, subtracted from every lease, in milliseconds. */
const GRAIN_MS = 1;

export const LEASE_NOT_HONOURED = bug('lease-not-honoured', {
  meaning: 'Acceptors make promises to other nodes while their lease to the leader is still valid.',
  faults: ['partition', 'pause'],
  symptom: 'Stale reads at an isolated, replaced leader.',
  about: 'time',
  setting: { leaseMs: 3000 },
});

/** While a lease lasts, its grantor promises nothing to other nodes. */
export function honoursLeases(state: ReplicaState): boolean {
  return !hasBug(state.config, LEASE_NOT_HONOURED);
}

export const LEASE_FORGOTTEN_ON_RESTART = bug('lease-forgotten-on-restart', {
  meaning: 'A restarted acceptor forgets that it may have granted a lease.',
  faults: ['partition', 'kill'],
  symptom: 'Stale reads at an isolated leader after the other nodes restart.',
  setting: { leaseMs: 8000 },
});

/** A restarted acceptor withholds promises until this time, because a lease that it granted may still be valid. */
export function silentUntil(state: ReplicaState): number {
  return hasBug(state.config, LEASE_FORGOTTEN_ON_RESTART) ? -Infinity : state.silentUntil;
}

export const LEASE_FROM_ACK_TIME = bug('lease-from-ack-time', {
  meaning:
    'The leader starts its lease when the acknowledgment arrives instead of before it ' +
    'sends the heartbeat. It also never steps down on its own.',
  faults: ['slow', 'pause', 'partition'],
  symptom: 'Stale reads when acknowledgments are delayed on their way to the leader.',
  about: 'time',
});

/** A leader counts its lease from before it sent the heartbeat. */
export function leaseStart(state: ReplicaState, sentAt: number): number {
  return hasBug(state.config, LEASE_FROM_ACK_TIME) ? state.now : sentAt;
}

export const LEASE_NO_DRIFT_MARGIN = bug('lease-no-drift-margin', {
  meaning: 'The leader relies on the full lease duration, with no margin for clock drift.',
  faults: ['partition', 'clock'],
  symptom:
    'Stale reads at a leader with a slow clock while it is isolated. Requires ' +
    'monotonic clocks that drift, which only the simulation provides.',
  about: 'time',
});

/** How much of its lease a leader relies on, in ms: its clock may be slow and the grantor's fast. */
export function reliableLeaseMs({ config }: ReplicaState, { leaseMs }: Leader): number {
  const rate = config.clockErrorRate;
  return hasBug(config, LEASE_NO_DRIFT_MARGIN) ? leaseMs : (leaseMs * (1 - rate)) / (1 + rate) - GRAIN_MS;
}

export const LEASE_KEPT_IN_TRANSFER = bug('lease-kept-in-transfer', {
  meaning: 'A leader keeps relying on its lease during a leadership transfer.',
  faults: ['terminate', 'partition'],
  symptom: 'Stale reads after a leadership transfer, until the old leader learns of its successor.',
  about: 'time',
});

/** Handing leadership over ends the lease, even if the transfer is abandoned. */
export function transferEndsLease(state: ReplicaState): boolean {
  return !hasBug(state.config, LEASE_KEPT_IN_TRANSFER);
}
