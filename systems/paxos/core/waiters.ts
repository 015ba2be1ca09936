/** Pending requests. Each is settled exactly once, with a result, a rejection, or an unknown outcome. */
import { leaderTimesOut } from './rules/elections.js';
import { requestsOutliveLeader } from './rules/sessions.js';
import type { Origin, ReplicaState, Waiter } from './state.js';
import type { Reply, ReplyErrorCode, Request } from './types.js';

/** How long a request waits for a leader, as a fraction of the election timeout. */
const HOLD_FRACTION = 0.5;

/** Admits a request, or rejects it as `overloaded`. */
export function admit(state: ReplicaState, origin: Origin, request: Request): Waiter | undefined {
  if (state.waiters.size >= state.config.maxInFlight) {
    state.counters.refused++;
    const limit = `node ${state.config.self} has ${state.config.maxInFlight} requests in flight`;
    answer(state, origin, failure('overloaded', limit, true));
    return undefined;
  }
  const waiter: Waiter = {
    origin,
    request,
    via: (request.kind === 'operation' ? request.via : undefined) ?? state.config.reads,
    holdUntil: state.now + state.config.electionTimeoutMs * HOLD_FRACTION,
    deadline: state.now + state.config.requestTimeoutMs,
    exposed: false,
    settled: false,
  };
  state.waiters.add(waiter);
  return waiter;
}

/** Sends the reply, unless the request is already settled. */
export function settle(state: ReplicaState, waiter: Waiter, reply: Reply): void {
  if (waiter.settled) return;
  waiter.settled = true;
  state.waiters.delete(waiter);
  answer(state, waiter.origin, reply);
}

/** Rejects a request that was never proposed. */
export function refuse(state: ReplicaState, waiter: Waiter): void {
  if (waiter.settled) return;
  state.counters.refused++;
  const { leader } = state;
  const reply = failure('not-leader', leader === undefined ? 'no leader is known' : `try node ${leader}`, true);
  settle(state, waiter, leader === undefined ? reply : { leader, ...reply });
}

/** Reports an unknown outcome for a request that may have been proposed. */
export function loseSight(state: ReplicaState, waiter: Waiter, why: string): void {
  if (waiter.settled) return;
  state.counters.unknownReplies++;
  settle(state, waiter, failure('unknown', why, isRead(waiter.request)));
}

/** Answers a proposed or forwarded request whose leader has been deposed. */
export function answerDeposed(state: ReplicaState, waiter: Waiter, why: string): void {
  if (requestsOutliveLeader(state)) loseSight(state, waiter, why);
  else refuse(state, waiter);
}

/** Holds an unproposed request until a leader is known. A forwarded request is returned to its sender instead. */
export function hold(state: ReplicaState, waiter: Waiter): void {
  if (waiter.settled) return;
  if (waiter.origin.kind === 'peer' || state.now >= waiter.holdUntil) refuse(state, waiter);
  else state.held.push(waiter);
}

/** Answers requests that have timed out. Takes time proportional to the number of expired and held requests. */
export function expireWaiters(state: ReplicaState): void {
  if (state.held.some((waiter) => waiter.settled || state.now >= waiter.holdUntil)) {
    const held = state.held;
    state.held = [];
    for (const waiter of held) hold(state, waiter);
  }
  if (state.role.kind === 'leader' && !leaderTimesOut(state)) return;
  for (const waiter of state.waiters) {
    if (state.now < waiter.deadline) break;
    if (waiter.request.kind === 'reconfigure' && !waiter.exposed)
      settle(state, waiter, failure('unavailable', 'the new nodes have not caught up yet; try again', true));
    else if (waiter.exposed) loseSight(state, waiter, `no result within ${state.config.requestTimeoutMs} ms`);
    else refuse(state, waiter);
  }
}

/** Whether the request is read-only. */
export function isRead(request: Request): boolean {
  return request.kind === 'operation' && request.op.f === 'read';
}

/** A negative reply. */
export function failure(code: ReplyErrorCode, message: string, definite: boolean): Extract<Reply, { ok: false }> {
  return { ok: false, code, message, definite };
}

function answer(state: ReplicaState, origin: Origin, reply: Reply): void {
  if (origin.kind === 'client') state.out.reply(origin.requestId, reply);
  else state.out.send(origin.node, { type: 'forward-reply', id: origin.id, epoch: origin.epoch, reply });
}
