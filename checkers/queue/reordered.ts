import type { OpTable } from '../../src/internal.js';
import { overtakings, type Arrivals, type Overtaking } from '../delivery/order.js';
import type { Order } from '../delivery/promises.js';
import { isUnexpected } from './fates.js';
import { NEVER, type Messages, type QueueLog } from './messages.js';

/** `place` is the position of a message among those that arrived from its queue. */
type Columns = Record<keyof Arrivals | 'place', Int32Array>;

/** The messages that came too late for an order, and that no operation in doubt can have held. */
export function reorderedIn(table: OpTable, messages: Messages, order: Order, isRun: boolean): readonly Overtaking[] {
  const column = (): Int32Array => new Int32Array(messages.size);
  const columns: Columns = {
    producer: column(),
    sent: column(),
    confirmed: column(),
    from: column(),
    to: column(),
    place: column(),
  };
  const isComparable = (message: number): boolean =>
    messages.copies[message] === 1 && !isUnexpected(table, messages, message);
  const drainsHaveOrder = table.sets?.some(({ f, place }) => f === 'drain' && place === 'value') !== true;
  return messages.queues.flatMap((queue) => {
    const arrived = queue.arrived.filter(isComparable);
    fillIn(columns, arrived, table, messages);
    const byLate = new Map(overtakings(arrived, columns, order).map((pair) => [pair.late, pair]));
    for (const pair of drainsHaveOrder ? overtakingsWithinDrains(arrived, columns, messages, order) : []) {
      if (!byLate.has(pair.late)) byLate.set(pair.late, pair);
    }
    return unexcused([...byLate.values()], columns.to, table, holdersIn(queue, isRun));
  });
}

function fillIn(columns: Columns, arrived: readonly number[], table: OpTable, messages: Messages): void {
  const { producer, sent, confirmed, from, to, place } = columns;
  const { invoked, completed, process } = table;
  const { send, confirmations, first, otherBegan } = messages;
  arrived.forEach((message, at) => {
    const enqueue = send[message] as number;
    const take = first[message] as number;
    producer[message] = process[enqueue] as number;
    sent[message] = invoked[enqueue] as number;
    confirmed[message] = confirmations[message] === 0 ? NEVER : (completed[enqueue] as number);
    from[message] = Math.min(invoked[take] as number, otherBegan[message] as number);
    to[message] = completed[take] as number;
    place[message] = at;
  });
}

/** The messages of one drain must be in order too, unless another consumer had one of them meanwhile. */
function overtakingsWithinDrains(
  arrived: readonly number[],
  columns: Columns,
  { first, otherBegan }: Messages,
  order: Order,
): readonly Overtaking[] {
  const byPlace = { ...columns, from: columns.place, to: columns.place };
  const pairs: Overtaking[] = [];
  for (let start = 0, end = 1; start < arrived.length; start = end++) {
    const take = first[arrived[start] as number];
    while (end < arrived.length && first[arrived[end] as number] === take) end++;
    if (end - start < 2) continue;
    for (const pair of overtakings(arrived.slice(start, end), byPlace, order)) {
      const wasElsewhere = (otherBegan[pair.late] as number) <= (columns.to[pair.late] as number);
      if (!wasElsewhere) pairs.push(pair);
    }
  }
  return pairs;
}

/** The operations that may have held a message without saying so, in order. */
function holdersIn({ doubts, failures }: QueueLog, isRun: boolean): readonly number[] {
  // The client of a run fails a dequeue that got a message but did not acknowledge it. That one comes late too.
  return isRun ? [...doubts, ...failures].sort((a, b) => a - b) : doubts;
}

/** Each dequeue in doubt may have held one message while another overtook it, and a drain any number. */
function unexcused(late: Overtaking[], to: Int32Array, table: OpTable, holders: readonly number[]): Overtaking[] {
  const { invoked, names, f } = table;
  let used = 0;
  return late
    .sort((a, b) => (to[a.early] as number) - (to[b.early] as number))
    .filter(({ early }) => {
      const holder = holders[used];
      if (holder === undefined || (invoked[holder] as number) > (to[early] as number)) return true;
      if (names[f[holder] as number] !== 'drain') used++;
      return false;
    });
}
