import type { Leader, ReplicaState } from '../state.js';
import type { Json, ReadMode, Request, Slot } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('reads');

export const LOCAL_READ = bug('local-read', {
  meaning: 'Every node serves reads from its local state without contacting other nodes.',
  faults: ['partition', 'pause'],
  symptom: 'Stale reads at followers and isolated nodes.',
});

/** Only stale reads are answered without asking other nodes. */
export function readsLocally(state: ReplicaState, via: ReadMode): boolean {
  return via === 'stale' || hasBug(state.config, LOCAL_READ);
}

/** A local read waits for the slot that its client has already seen. */
export function localReadSlot(state: ReplicaState, request: Request): Slot {
  return request.kind === 'operation' && !hasBug(state.config, LOCAL_READ) ? (request.after ?? 0) : 0;
}

export const APPLY_BEFORE_CHOSEN = bug('apply-before-chosen', {
  meaning: 'A leader serves reads from its own proposals before they are chosen.',
  faults: ['partition', 'pause', 'kill'],
  workloads: ['register'],
  symptom: "Reads return values that later disappear, because an isolated leader's proposals are never chosen.",
});

/** A read returns the applied value of its key, never one that is only proposed. */
export function visibleValue({ config, role }: ReplicaState, key: string, applied: Json): Json {
  if (!hasBug(config, APPLY_BEFORE_CHOSEN) || role.kind !== 'leader') return applied;
  let value = applied;
  for (const { command } of role.proposals.values())
    if (command.kind === 'operation' && command.op.f === 'write' && command.op.key === key) value = command.op.value;
  return value;
}

export const LEADER_READ_UNCHECKED = bug('leader-read-unchecked', {
  meaning:
    'A leader serves reads from its local state without confirming its ' +
    'leadership. It also never steps down on its own.',
  faults: ['partition', 'pause'],
  symptom: 'Stale reads at a deposed leader.',
});

/** A read is confirmed in the way its mode says. With the bug it goes to the leader, which answers at once. */
export function confirmsReads(state: ReplicaState): boolean {
  return !hasBug(state.config, LEADER_READ_UNCHECKED);
}

export const READ_BEFORE_BARRIER = bug('read-before-barrier', {
  meaning: 'A new leader serves read-index and lease reads before it has learned all previously chosen values.',
  faults: ['kill', 'partition', 'pause'],
  symptom: 'Stale reads at a newly elected leader.',
});

/** A leader knows everything chosen in earlier ballots once its barrier is chosen. */
export function knowsAllChosen(state: ReplicaState, leader: Leader): boolean {
  return state.log.chosenUpTo >= leader.barrier || hasBug(state.config, READ_BEFORE_BARRIER);
}

export const READ_INDEX_OLD_ACKS = bug('read-index-old-acks', {
  meaning:
    'Read-index counts acknowledgments of heartbeats sent before the read ' +
    'arrived. The leader also never steps down on its own.',
  faults: ['partition', 'pause'],
  symptom: 'Stale reads at a deposed leader.',
});

/** Returns the lowest nonce that confirms a read. Only heartbeats sent after the read arrived count. */
export function confirmingNonce(state: ReplicaState, leader: Leader): number {
  return hasBug(state.config, READ_INDEX_OLD_ACKS) ? 0 : leader.nonce;
}

export const READ_INDEX_NO_APPLY_WAIT = bug('read-index-no-apply-wait', {
  meaning: 'A follower serves a read without waiting until it has applied the read index.',
  faults: ['partition', 'slow', 'pause'],
  symptom: 'Stale reads at followers.',
});

/** A follower's read waits until the index that the leader named is applied. */
export function followerReadSlot(state: ReplicaState, index: Slot): Slot {
  return hasBug(state.config, READ_INDEX_NO_APPLY_WAIT) ? state.applied : index;
}

export const QUORUM_READ_SHORT = bug('quorum-read-short', {
  meaning: 'A quorum read consults only the local acceptor.',
  faults: ['partition', 'pause', 'slow'],
  symptom: 'Stale reads at lagging nodes.',
});

/** A quorum read needs answers from enough acceptors to intersect every phase-2 quorum. */
export function pollAnswersNeeded(state: ReplicaState): number {
  return hasBug(state.config, QUORUM_READ_SHORT) ? 1 : state.bits.size - state.q2 + 1;
}

export const QUORUM_READ_NO_RINSE = bug('quorum-read-no-rinse', {
  meaning: 'A quorum read does not wait for the highest reported slot to be chosen and applied.',
  faults: ['partition', 'pause', 'slow'],
  symptom: 'Stale reads at lagging nodes.',
});

/** A quorum read waits until the highest slot that an acceptor named is applied. */
export function quorumReadSlot(state: ReplicaState, highest: Slot): Slot {
  return hasBug(state.config, QUORUM_READ_NO_RINSE) ? state.applied : highest;
}
