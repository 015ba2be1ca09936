/** The serial orders in which the actions of a round can have taken effect. */
import { jsonOf } from '../../src/history/json.js';
import type { Operation } from '../../src/history/op.js';
import { SETUP } from '../file.js';
import { endOf, hasSucceeded, isAction, statusOf, wasSkipped, type PlannedCall } from '../round.js';

/** Each order must be played, so a round with more of them is not compared. */
const MAX_ORDERS = 24;
/** These statuses are about the client, and not about the data. */
const NOT_ADMITTED = [401, 429];

/** Calls with their `n`, to be made one after the other on a fresh entity. */
export type Sequence = readonly PlannedCall[];

/** Some of a round's calls, in an order that does not contradict their times. */
export type Order = readonly Operation[];

export function sequenceOf(order: Order): Sequence {
  return order.map(({ invoke }) => ({ f: invoke.f, value: invoke.value as number | null }));
}

export function nameOf(sequence: Sequence): string {
  return jsonOf(sequence.map(({ f, value }) => [f, value]));
}

export function distinct(sequences: readonly Sequence[]): readonly Sequence[] {
  return [...new Map(sequences.map((sequence) => [nameOf(sequence), sequence])).values()];
}

/**
 * The calls whose order matters. A skipped action has looked at the data too. A read counts if it began before the
 * actions had ended, because it may have filled a cache.
 */
export function orderedCallsOf(round: readonly Operation[]): readonly Operation[] {
  const calls = round.filter((call) => call.invoke.f !== SETUP && !wasTurnedAway(call));
  const end = Math.max(-1, ...calls.filter(isAction).map(({ invoke, completion = invoke }) => completion.index));
  return calls.filter((call) => isAction(call) || call.invoke.index < end);
}

function wasTurnedAway(call: Operation): boolean {
  if (call.completion?.type !== 'fail' || wasSkipped(call)) return false;
  const status = statusOf(call);
  return status === undefined || NOT_ADMITTED.includes(status);
}

export function isInDoubt({ completion }: Operation): boolean {
  return completion === undefined || completion.type === 'info';
}

/**
 * A call that has succeeded is in every order. One that was refused or cut counts once or not at all. The first order
 * has all calls as they began.
 */
export function ordersOf(calls: readonly Operation[]): { orders: readonly Order[]; isComplete: boolean } {
  const orders: Order[] = [];
  for (const counted of subsetsOf(calls)) {
    for (const order of arrangementsOf(counted)) {
      if (orders.length === MAX_ORDERS) return { orders, isComplete: false };
      // Each round ends with a read anyway.
      orders.push(order.slice(0, order.findLastIndex(isAction) + 1));
    }
  }
  return { orders, isComplete: true };
}

function* subsetsOf([first, ...others]: readonly Operation[]): Generator<readonly Operation[], void, void> {
  if (first === undefined) return yield [];
  for (const rest of subsetsOf(others)) {
    yield [first, ...rest];
    if (!hasSucceeded(first)) yield rest;
  }
}

function* arrangementsOf(calls: readonly Operation[]): Generator<Order, void, void> {
  if (calls.length === 0) return yield [];
  for (const call of calls) {
    // The calls are in the order in which they began, so the later ones must wait too.
    if (calls.some((other) => precedes(other, call))) return;
    for (const rest of arrangementsOf(calls.filter((other) => other !== call))) yield [call, ...rest];
  }
}

/** A call without an answer may take effect at any later time. */
function precedes(earlier: Operation, later: Operation): boolean {
  return !isInDoubt(earlier) && endOf(earlier) < later.invoke.index;
}
