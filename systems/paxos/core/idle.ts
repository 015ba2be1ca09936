import { patienceOf } from './quorum-reads.js';
import type { ReplicaState } from './state.js';

/**
 * The longest gap between ticks, as a fraction of the election timeout. It is well below the gap at which the core
 * assumes that the process was paused.
 */
const MAX_IDLE_FRACTION = 0.25;

/**
 * Returns the time until which the host can skip ticks, provided no other event occurs. Returns the current time if any
 * tick may have work: for a leader, a candidate, or a node that is catching up or saving a snapshot. It does the same
 * when bugs are enabled, so that they do not depend on this optimization.
 */
export function idleUntil(state: ReplicaState): number {
  const { now, config, readsToApply, waiters, polled, lent } = state;
  if (!isPassiveFollower(state) || hasWorkUnderWay(state)) return now;
  let until = Math.min(state.electionDeadline, now + config.electionTimeoutMs * MAX_IDLE_FRACTION);
  // In each collection, the oldest entry expires first.
  if (waiters.size > 0) until = Math.min(until, waiters.values().next().value?.deadline ?? until);
  if (polled.size > 0) until = Math.min(until, patienceOf(state, polled.values().next().value?.since ?? now));
  for (const { patience } of readsToApply) if (patience !== undefined) until = Math.min(until, patience);
  for (const snapshot of lent) until = Math.min(until, snapshot.until);
  return until;
}

function isPassiveFollower({ role, config, succeedsItself }: ReplicaState): boolean {
  return role.kind === 'follower' && config.stableLeader && !succeedsItself && config.bugs.size === 0;
}

function hasWorkUnderWay(state: ReplicaState): boolean {
  const isCatchingUp = state.catchUpTo > state.log.chosenUpTo;
  const hasSnapshotToSave = state.received !== undefined || state.saving?.emitted === false;
  return state.held.length > 0 || isCatchingUp || hasSnapshotToSave || state.out.hasEffects;
}
