/** Collects everything that the verdict on a queue rests on. */
import type { OpTable } from '../../src/internal.js';
import type { Overtaking } from '../delivery/order.js';
import type { Delivery } from '../delivery/promises.js';
import { clockOf } from '../delivery/scene.js';
import { fatesOf, type Fates } from './fates.js';
import type { Messages } from './messages.js';
import { reorderedIn } from './reordered.js';

export interface Review {
  readonly table: OpTable;
  readonly messages: Messages;
  readonly promise: Delivery;
  /** Whether a drain takes only a batch of messages, as in a run. */
  readonly inBatches: boolean;
  readonly fates: Fates;
  readonly totals: Totals;
  /** The messages that came out of FIFO order, and those that came out of the promised order. */
  readonly overtaken: readonly Overtaking[];
  readonly reordered: readonly Overtaking[];
}

export interface Totals {
  acknowledged: number;
  delivered: number;
  /** The deliveries after the first of a message, and the messages that had any. */
  redelivered: number;
  repeated: number;
  isUnique: boolean;
  /** From confirmation to first delivery, in nanoseconds. */
  readonly delays: number[];
}

export function reviewOf(table: OpTable, messages: Messages, promise: Delivery, inBatches: boolean): Review {
  const fates = fatesOf(table, messages, inBatches);
  const overtaken = reorderedIn(table, messages, 'fifo', inBatches);
  let reordered = promise.order === 'any' ? [] : overtaken;
  if (promise.order === 'fifo-per-producer' && overtaken.length > 0)
    reordered = reorderedIn(table, messages, promise.order, inBatches);
  return { table, messages, promise, inBatches, fates, totals: totalsOf(table, messages), overtaken, reordered };
}

function totalsOf(table: OpTable, { size, confirmations, deliveries, confirm, first }: Messages): Totals {
  const totals: Totals = { acknowledged: 0, delivered: 0, redelivered: 0, repeated: 0, isUnique: true, delays: [] };
  const clock = clockOf(table);
  const endOf = (row = 0): number => clock?.[table.completed[row] as number] ?? 0;
  for (let message = 0; message < size; message++) {
    const confirmed = confirmations[message] as number;
    const came = deliveries[message] as number;
    totals.acknowledged += confirmed;
    totals.isUnique &&= confirmed < 2;
    if (came === 0) continue;
    totals.delivered++;
    totals.redelivered += came - 1;
    if (came > 1) totals.repeated++;
    if (clock !== undefined && confirmed === 1) totals.delays.push(endOf(first[message]) - endOf(confirm[message]));
  }
  return totals;
}
