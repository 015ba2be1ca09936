/** What became of the messages of one queue, whatever was promised. */
import { lastAuditEnd, OUTCOME, type OpTable } from '../../src/internal.js';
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
  /** How many of the reported messages may have been taken by operations in doubt. That is never all of them. */
  excused: number;
  /** Missing messages that are not reported, because operations in doubt may have taken them all. */
  maybeTaken: number;
  /** The number of those operations. */
  takers: number;
  /** Missing messages that the broker may still hold back, because a clock was ahead. */
  postponed: number;
  /** Confirmed messages that did not come, in a queue that was not emptied after them. */
  unseen: number;
  isUndrained: boolean;
  /** The row of an ack that names no delivered message, if messages look unacknowledged. */
  strayAck: number;
}

/** What holds for all queues of a history. */
interface Setting {
  readonly table: OpTable;
  readonly messages: Messages;
  /** Whether the queues were drained in batches until they were empty, as in faultline's own runs. */
  readonly inBatches: boolean;
  /** The event at which the load last went on after an audit, and filled the queues again. */
  readonly resumed: number;
  /** See `underEarlyClock`. */
  readonly isEarly: (row: number) => boolean;
}

/** One queue, and the rows of the operations that last showed it to be empty. Either row may be NONE. */
interface Ending extends Setting {
  readonly queue: QueueLog;
  readonly lastDrain: number;
  /** The last drain, or a later dequeue that found nothing. */
  readonly lastEmpty: number;
}

/** The messages of one queue that should have come, before any excuse is considered. */
interface Shortfall {
  lost: Missing[];
  notRedelivered: Missing[];
  unseen: number;
}

/** With `inBatches`, a drain takes only some messages, and one that failed took none. */
export function fatesOf(table: OpTable, messages: Messages, inBatches: boolean): Fates {
  const fates: Fates = {
    unexpected: [],
    duplicates: [],
    lost: [],
    notRedelivered: [],
    excused: 0,
    maybeTaken: 0,
    takers: 0,
    postponed: 0,
    unseen: 0,
    isUndrained: false,
    strayAck: NONE,
  };
  const resumed = lastAuditEnd(table.notes ?? []);
  const setting = { table, messages, inBatches, resumed, isEarly: underEarlyClock(table) };
  for (const queue of messages.queues) {
    for (const message of queue.arrived) {
      if (isUnexpected(table, messages, message)) fates.unexpected.push(message);
      else if (isDuplicate(messages, queue, message)) fates.duplicates.push(message);
    }
    if (queue.messages.length > 0) addMissing(fates, endingOf(queue, setting));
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

function endingOf(queue: QueueLog, setting: Setting): Ending {
  const { table, inBatches } = setting;
  if (inBatches) {
    const lastDrain = lastOfEmptyDrains(queue, setting);
    return { ...setting, queue, lastDrain, lastEmpty: lastDrain };
  }
  const lastDrain = queue.drains.findLast((row) => table.outcome[row] === OUTCOME.ok) ?? NONE;
  // An empty answer after which something came may have been that of a replica that lagged.
  const stayedEmpty = began(table, queue.lastEmpty) > queue.lastDelivery;
  const lastEmpty = stayedEmpty ? Math.max(lastDrain, queue.lastEmpty) : lastDrain;
  return { ...setting, queue, lastDrain, lastEmpty };
}

/** The last drain, if that of every node was empty. Nodes may disagree about the queue. */
function lastOfEmptyDrains(queue: QueueLog, { table, resumed }: Setting): number {
  const drains = queue.drains.filter((row) => began(table, row) > resumed);
  const lastByNode = new Map(drains.map((row) => [table.operation(row).invoke.node, row]));
  const isEmpty = (row: number): boolean => table.outcome[row] === OUTCOME.ok && drained(table, row).length === 0;
  return [...lastByNode.values()].every(isEmpty) ? (drains.at(-1) ?? NONE) : NONE;
}

/** Adds the missing messages of one queue to `fates`: as violations only if nothing else can account for them all. */
function addMissing(fates: Fates, ending: Ending): void {
  const { table, queue, inBatches, lastDrain } = ending;
  const shortfall = shortfallOf(ending);
  fates.unseen += shortfall.unseen;
  const isUndrained = inBatches && (lastDrain === NONE || shortfall.unseen > 0);
  if (isUndrained) {
    fates.isUndrained = true;
    fates.unseen += shortfall.lost.length;
    return;
  }
  // If an ack names no known message, those that look unacknowledged may not be.
  if (queue.strayAck !== NONE && shortfall.notRedelivered.length > 0) {
    fates.strayAck = queue.strayAck;
    shortfall.notRedelivered = [];
  }

  const missing = shortfall.lost.length + shortfall.notRedelivered.length;
  if (missing === 0) return;
  const takers = queue.doubts.filter((row) => mayHaveTaken(ending, row));
  const capacity = takers.some((row) => isDrain(table, row)) ? Infinity : takers.length;
  if (missing <= capacity) {
    fates.maybeTaken += missing;
    fates.takers += takers.length;
  } else if (inBatches && missing <= capacity + countPostponable(ending, shortfall)) {
    fates.postponed += missing;
  } else {
    for (const entry of shortfall.lost) fates.lost.push(entry);
    for (const entry of shortfall.notRedelivered) fates.notRedelivered.push(entry);
    fates.excused += capacity;
  }
}

function shortfallOf(ending: Ending): Shortfall {
  const { table, messages, queue, inBatches, lastEmpty } = ending;
  const { confirmations, deliveries, confirm, maybeAcked } = messages;
  const shortfall: Shortfall = { lost: [], notRedelivered: [], unseen: 0 };
  for (const message of queue.messages) {
    // A run sends each value once, so it is not known what a repeated one stands for.
    if (inBatches && (confirmations[message] as number) > 1) continue;
    const lacking = (confirmations[message] as number) - (deliveries[message] as number);
    if (lacking > 0) {
      const isConfirmedTooLate = ended(table, confirm[message] as number) > began(table, lastEmpty);
      if (isConfirmedTooLate) shortfall.unseen += lacking;
      else for (let copy = 0; copy < lacking; copy++) shortfall.lost.push({ message, empty: lastEmpty });
      continue;
    }
    const isUnacknowledged = queue.hasAcks && maybeAcked[message] === 0 && deliveries[message] !== 0;
    const empty = isUnacknowledged ? missedRedelivery(ending, message) : NONE;
    if (empty !== NONE) shortfall.notRedelivered.push({ message, empty });
  }
  return shortfall;
}

/** The row of an operation that should have got an unacknowledged message again, or NONE. */
function missedRedelivery({ table, messages, lastDrain, lastEmpty }: Ending, message: number): number {
  const taken = messages.last[message] as number;
  const nack = messages.nack[message] as number;
  const isReturned = nack > taken && table.outcome[nack] === OUTCOME.ok;
  // A dequeue finds nothing while a consumer holds the message, but a drain waits for it.
  const proof = isReturned ? lastEmpty : lastDrain;
  const heldUntil = Math.max(ended(table, taken), isReturned ? ended(table, nack) : began(table, nack));
  return heldUntil < began(table, proof) && !isUnexpected(table, messages, message) ? proof : NONE;
}

/** Whether a dequeue or drain from `queue.doubts` may have removed messages for good. */
function mayHaveTaken({ table, queue, inBatches, lastDrain }: Ending, row: number): boolean {
  // A drain acknowledges by itself.
  if (isDrain(table, row)) return !inBatches || table.outcome[row] === OUTCOME.info;
  if (!queue.hasAcks) return true;
  // Without an ack a message comes back, unless the dequeue lasted into the drain.
  return ended(table, row) === NONE || ended(table, row) > began(table, lastDrain);
}

/** How many messages the broker may still hide, because it handled them while its clock was ahead. */
function countPostponable({ messages, queue, isEarly }: Ending, { lost, notRedelivered }: Shortfall): number {
  const { confirm, last, nack } = messages;
  const sent = lost.filter(({ message }) => isEarly(confirm[message] as number));
  const leased = notRedelivered.filter(
    ({ message }) => isEarly(last[message] as number) || isEarly(nack[message] as number),
  );
  const maybeLeased = queue.hasAcks ? queue.doubts.filter(isEarly) : [];
  return sent.length + leased.length + maybeLeased.length;
}

function isDrain({ names, f }: OpTable, row: number): boolean {
  return names[f[row] as number] === 'drain';
}

/** The index of a row's invocation. NONE for the row NONE. */
function began({ invoked }: OpTable, row: number): number {
  return invoked[row] ?? NONE;
}

/** The index of a row's completion. NONE if it never completed. */
function ended({ completed }: OpTable, row: number): number {
  return completed[row] as number;
}
