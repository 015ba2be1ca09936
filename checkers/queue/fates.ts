/** What became of the messages of one queue, whatever was promised. */
import { OUTCOME, type OpTable } from '../../src/index.js';
import { lastAuditEnd } from '../../src/internal.js';
import { underEarlyClock } from './early-clocks.js';
import { drained, NONE, type Messages, type QueueLog } from './messages.js';

/** A message that should have come, and the row of the drain or dequeue that then found the queue empty. */
export interface Missing {
  readonly message: number;
  readonly empty: number;
}

export interface Fates {
  readonly unexpected: number[];
  readonly duplicates: number[];
  /** With an entry for each missing copy. */
  readonly lost: Missing[];
  readonly notRedelivered: Missing[];
  /** How many of the missing messages operations in doubt may have taken. */
  excused: number;
  /** Missing messages that operations in doubt account for, and the number of those operations. */
  hidden: number;
  doubts: number;
  /** Missing messages that may be hidden still, because a clock was ahead. */
  postponed: number;
  /** Confirmed messages that did not come, in a queue that was not emptied after them. */
  unseen: number;
  isUndrained: boolean;
  /** The row of an ack that names no delivered message, if messages look unacknowledged. */
  strayAck: number;
}

/** With `inBatches`, a drain takes only some messages, and one that failed took none. */
export function fatesOf(table: OpTable, messages: Messages, inBatches: boolean): Fates {
  const fates: Fates = {
    ...{ unexpected: [], duplicates: [], lost: [], notRedelivered: [] },
    ...{ excused: 0, hidden: 0, doubts: 0, postponed: 0, unseen: 0, isUndrained: false, strayAck: NONE },
  };
  for (const queue of messages.queues) {
    for (const message of queue.arrived) {
      if (isUnexpected(table, messages, message)) fates.unexpected.push(message);
      else if (isDuplicate(messages, queue, message)) fates.duplicates.push(message);
    }
    if (queue.messages.length > 0) addMissing(table, messages, queue, inBatches, fates);
  }
  return fates;
}

export function isUnexpected({ invoked, completed }: OpTable, messages: Messages, message: number): boolean {
  const { copies, send, first } = messages;
  if (copies[message] === 0) return true;
  return (invoked[send[message] as number] as number) > (completed[first[message] as number] as number);
}

/** A message that was sent twice may come after an ack, because nothing tells which copy the ack was for. */
function isDuplicate({ copies, deliveries, afterAck }: Messages, { hasAcks }: QueueLog, message: number): boolean {
  if (hasAcks) return copies[message] === 1 && afterAck[message] !== NONE;
  return (deliveries[message] as number) > (copies[message] as number);
}

function addMissing(table: OpTable, messages: Messages, queue: QueueLog, inBatches: boolean, fates: Fates): void {
  const { invoked, completed, outcome, names, f } = table;
  const { confirmations, deliveries, confirm, last, nack, maybeAcked } = messages;
  const began = (row: number): number => invoked[row] ?? NONE;
  const drain = inBatches ? lastOfEmptyDrains(table, queue) : (queue.drains.findLast(isOk(table)) ?? NONE);
  // An empty answer after which something came may have been that of a replica that lagged.
  const empty = !inBatches && began(queue.lastEmpty) > queue.lastDelivery ? Math.max(drain, queue.lastEmpty) : drain;
  const [lost, notRedelivered]: [Missing[], Missing[]] = [[], []];
  let unseen = 0;
  for (const message of queue.messages) {
    // A run sends each value once, so it is not known what a repeated one stands for.
    if (inBatches && (confirmations[message] as number) > 1) continue;
    const lacking = (confirmations[message] as number) - (deliveries[message] as number);
    if (lacking > 0) {
      if ((completed[confirm[message] as number] as number) > began(empty)) unseen += lacking;
      else for (let copy = 0; copy < lacking; copy++) lost.push({ message, empty });
    } else if (queue.hasAcks && maybeAcked[message] === 0 && deliveries[message] !== 0) {
      const [taken, returned] = [last[message] as number, nack[message] as number];
      const isReturned = returned > taken && outcome[returned] === OUTCOME.ok;
      // A dequeue finds nothing while a consumer holds the message, but a drain waits for it.
      const proof = isReturned ? empty : drain;
      const since = Math.max(
        completed[taken] as number,
        isReturned ? (completed[returned] as number) : began(returned),
      );
      if (since < began(proof) && !isUnexpected(table, messages, message))
        notRedelivered.push({ message, empty: proof });
    }
  }
  if (inBatches && (drain === NONE || unseen > 0)) {
    fates.isUndrained = true;
    fates.unseen += unseen + lost.length;
    return;
  }
  fates.unseen += unseen;
  if (queue.strayAck !== NONE && notRedelivered.splice(0).length > 0) fates.strayAck = queue.strayAck;
  const isDrain = (row: number): boolean => names[f[row] as number] === 'drain';
  // Without an ack a message comes back, unless the dequeue lasted into the drain. A drain acknowledges by itself.
  const takers = queue.doubts.filter((row) =>
    isDrain(row)
      ? !inBatches || outcome[row] === OUTCOME.info
      : !queue.hasAcks || completed[row] === NONE || (completed[row] as number) > began(drain),
  );
  const capacity = takers.some(isDrain) ? Infinity : takers.length;
  const missing = lost.length + notRedelivered.length;
  const postponable = (): number => {
    const isEarly = underEarlyClock(table);
    const sent = lost.filter(({ message }) => isEarly(confirm[message] as number));
    const leased = notRedelivered.filter(({ message }) =>
      [last, nack].some((rows) => isEarly(rows[message] as number)),
    );
    return sent.length + leased.length + (queue.hasAcks ? queue.doubts.filter(isEarly).length : 0);
  };
  if (missing > capacity && inBatches && missing <= capacity + postponable()) fates.postponed += missing;
  else if (missing > capacity) {
    for (const one of lost) fates.lost.push(one);
    for (const one of notRedelivered) fates.notRedelivered.push(one);
    fates.excused += capacity;
  } else if (missing > 0) {
    fates.hidden += missing;
    fates.doubts += takers.length;
  }
}

/** The last drain, if that of every node was empty. Nodes may disagree about the queue. */
function lastOfEmptyDrains(table: OpTable, queue: QueueLog): number {
  // The load has filled the queue again since an audit.
  const resumed = lastAuditEnd(table.notes ?? []);
  const drains = queue.drains.filter((row) => (table.invoked[row] as number) > resumed);
  const lastByNode = new Map(drains.map((row) => [table.operation(row).invoke.node, row]));
  const isEmpty = (row: number): boolean => isOk(table)(row) && drained(table, row).length === 0;
  return [...lastByNode.values()].every(isEmpty) ? (drains.at(-1) ?? NONE) : NONE;
}

function isOk({ outcome }: OpTable): (row: number) => boolean {
  return (row) => outcome[row] === OUTCOME.ok;
}
