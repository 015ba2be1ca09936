/** Emits the messages and records collected during a batch of events. */
import { checkElectionTimer } from './election.js';
import { flushLeader } from './leader.js';
import { flushRequests } from './requests.js';
import { recordsChosenPrefix } from './rules/durability.js';
import type { ReplicaState } from './state.js';

/** How many slots the chosen prefix on disk may lag behind. The record only saves work after a restart. */
const CHOSEN_RECORD_EVERY = 64;

/** Performs all work that was deferred to the end of the batch. */
export function flush(state: ReplicaState): void {
  checkElectionTimer(state);
  flushRequests(state);
  if (state.role.kind === 'leader') flushLeader(state, state.role);
  const { out, log } = state;
  if (out.hasRecords && log.chosenUpTo - state.recordedChosen >= CHOSEN_RECORD_EVERY && recordsChosenPrefix(state)) {
    out.record({ type: 'chosen', upTo: log.chosenUpTo });
    state.recordedChosen = log.chosenUpTo;
  }
  out.emitRecords(state.now);
  if (state.acks.length === 0) return;
  for (const { ballot, slots } of state.acks) out.send(ballot.node, { type: 'accepted', ballot, slots });
  state.acks = [];
}

/** Whether a flush has any work to do. Most events leave none, so a host can skip it. */
export function wantsFlush(state: ReplicaState): boolean {
  const { acks, out, role, held, readsToAsk, readsToPoll, succeedsItself, now, electionDeadline } = state;
  if (acks.length > 0 || out.hasRecords || held.length > 0 || readsToAsk.length > 0 || readsToPoll.length > 0)
    return true;
  if (role.kind !== 'leader') return succeedsItself || now >= electionDeadline;
  return (
    role.queue.length > 0 || role.freshReads.length > 0 || role.transfer !== undefined || role.change !== undefined
  );
}
