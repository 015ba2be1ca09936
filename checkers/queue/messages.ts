import { FaultlineError, OUTCOME, type OpTable } from '../../src/internal.js';

/** An event index after all others. */
export const NEVER = 2 ** 31 - 1;
export const NONE = -1;

/** What clients record in place of a message if the queue is empty. JSON made from EDN may keep the colon. */
const EMPTY_WORDS = ['empty', 'exhausted', 'caught-up'].flatMap((word) => [word, `:${word}`]);
/** The errors of an operation that never reached the broker. */
const UNCONNECTED: readonly unknown[] = ['connection-refused', 'econnrefused', 'open-failed'];

/** What happened to one queue. Operations are rows of the table. */
export interface QueueLog {
  /** In the order in which they first appear. */
  readonly messages: number[];
  /** In the order of their first delivery. */
  readonly arrived: number[];
  /** The dequeues and drains in doubt, and the drains that failed. */
  readonly doubts: number[];
  /** The dequeues that failed after they may have reached the queue. */
  readonly failures: number[];
  readonly drains: number[];
  /** Whether acknowledging is an operation of its own. */
  hasAcks: boolean;
  /** An ack or nack of something that had not been delivered. */
  strayAck: number;
  /** Of the dequeues that found nothing, the one that began last. */
  lastEmpty: number;
  /** The index of the event that brought the last message. */
  lastDelivery: number;
}

/** The story of every message, in columns. Each key is a separate queue. */
export class Messages {
  readonly queues: readonly QueueLog[];
  /** An ID in the table's values. */
  readonly value: Int32Array;
  /** The numbers of its enqueues: all, those that did not fail, and those that succeeded. */
  readonly tries: Int32Array;
  readonly copies: Int32Array;
  readonly confirmations: Int32Array;
  readonly deliveries: Int32Array;
  /** Rows: its first enqueue, the last that succeeded, and its first and last delivery. */
  readonly send: Int32Array;
  readonly confirm: Int32Array;
  readonly first: Int32Array;
  readonly last: Int32Array;
  /** Rows: the first ack or drain that settled it, the first delivery that began after that, and its last nack. */
  readonly ack: Int32Array;
  readonly afterAck: Int32Array;
  readonly nack: Int32Array;
  /** The index at which the earliest delivery other than `first` began. */
  readonly otherBegan: Int32Array;
  /** 1 if an ack may have taken effect. */
  readonly maybeAcked: Uint8Array;
  /** The messages with more than one successful ack. */
  readonly ackedAgain = new Set<number>();
  size = 0;

  readonly #table: OpTable;
  readonly #null: number;
  readonly #emptyWords: readonly number[];
  /** By value, its message plus one in the first queue that had it. Other queues use the map. */
  readonly #byValue: Int32Array;
  readonly #key: Int32Array;
  readonly #others = new Map<number, number>();
  /** The last message of each process, which an ack without an argument refers to. */
  readonly #held = new Map<number, number>();

  constructor(table: OpTable) {
    const { size, names, f, outcome, values, keys } = table;
    this.#table = table;
    this.#null = values.id(null);
    this.#emptyWords = EMPTY_WORDS.map((word) => values.id(word));
    const drain = names.indexOf('drain');
    let room = size;
    for (let row = 0; row < size; row++)
      if (f[row] === drain && outcome[row] === OUTCOME.ok) room += drained(table, row).length;
    const column = (): Int32Array => new Int32Array(room);
    this.value = column();
    this.tries = column();
    this.copies = column();
    this.confirmations = column();
    this.deliveries = column();
    this.send = column();
    this.confirm = column();
    this.first = column();
    this.last = column();
    this.ack = column();
    this.afterAck = column();
    this.nack = column();
    this.otherBegan = column();
    this.#key = column();
    this.maybeAcked = new Uint8Array(room);
    this.#byValue = new Int32Array(values.size + room);
    this.queues = keys.map(() => ({
      messages: [],
      arrived: [],
      doubts: [],
      failures: [],
      drains: [],
      hasAcks: false,
      strayAck: NONE,
      lastEmpty: NONE,
      lastDelivery: NONE,
    }));
    this.#read();
  }

  #read(): void {
    const { events, names, f, key, outcome, completed } = this.#table;
    const [enqueue, dequeue, drain, ack, nack] = ['enqueue', 'dequeue', 'drain', 'ack', 'nack'].map((name) =>
      names.indexOf(name),
    );
    for (const event of events) {
      const row = event >> 1;
      const queue = this.queues[key[row] as number] as QueueLog;
      const name = f[row];
      if (event % 2 === 0) {
        if (name === enqueue) this.#enqueue(queue, row);
        else if (name === ack || name === nack) this.#settle(queue, row, name === ack);
        else if (name === dequeue || name === drain) this.#ask(queue, row, name === drain);
      } else if (name === dequeue) this.#dequeue(queue, row);
      else if (name === drain && outcome[row] === OUTCOME.ok) {
        for (const element of drained(this.#table, row)) {
          const message = this.#deliver(queue, row, this.#table.values.id(element));
          this.#acknowledge(message, row, completed);
        }
      }
    }
  }

  #enqueue(queue: QueueLog, row: number): void {
    const { argument, argument2, outcome, invoked } = this.#table;
    const value = this.#idOf(argument[row] as number, argument2[row] as number);
    if (value === this.#null && outcome[row] !== OUTCOME.fail)
      throw refusal(`event ${invoked[row]} enqueues null`, 'Give each enqueue its message as the argument.');
    const message = this.#messageOf(queue, row, value);
    if (this.tries[message] === 0) this.send[message] = row;
    (this.tries[message] as number)++;
    if (outcome[row] === OUTCOME.fail) return;
    if (this.copies[message] === 0) this.send[message] = row;
    (this.copies[message] as number)++;
    if (outcome[row] !== OUTCOME.ok) return;
    (this.confirmations[message] as number)++;
    this.confirm[message] = row;
  }

  #ask(queue: QueueLog, row: number, isDrain: boolean): void {
    const { argument2, keys, key, outcome, invoked } = this.#table;
    if (argument2[row] === this.#null && keys[key[row] as number] === undefined)
      throw refusal(
        `event ${invoked[row]} has a [key value] tuple as its argument`,
        'Add --keyed to check each key as a separate queue.',
      );
    if (isDrain) queue.drains.push(row);
    if (outcome[row] === OUTCOME.info || (isDrain && outcome[row] === OUTCOME.fail)) queue.doubts.push(row);
  }

  #dequeue(queue: QueueLog, row: number): void {
    const { outcome, result, result2, values, process } = this.#table;
    const first = result[row] as number;
    const second = result2[row] as number;
    if (outcome[row] === OUTCOME.ok) {
      const value = this.#idOf(first, second);
      const isEmptyWord = this.#byValue[value] === 0 && this.#emptyWords.includes(value);
      if (value === this.#null || isEmptyWord) queue.lastEmpty = Math.max(queue.lastEmpty, row);
      else this.#held.set(process[row] as number, this.#deliver(queue, row, value));
    } else if (outcome[row] === OUTCOME.fail) {
      // A failure has the code and the message of its error in place of a result.
      const saysEmpty = this.#emptyWords.includes(first) || this.#emptyWords.includes(second);
      if (saysEmpty) queue.lastEmpty = Math.max(queue.lastEmpty, row);
      else if (!UNCONNECTED.includes(values.value(first))) queue.failures.push(row);
    }
  }

  #deliver(queue: QueueLog, row: number, value: number): number {
    const { invoked, completed } = this.#table;
    const message = this.#messageOf(queue, row, value);
    const began = invoked[row] as number;
    (this.deliveries[message] as number)++;
    if (this.deliveries[message] === 1) {
      this.first[message] = row;
      queue.arrived.push(message);
    } else if (row !== this.first[message])
      this.otherBegan[message] = Math.min(this.otherBegan[message] as number, began);
    const ack = this.ack[message] as number;
    // A drain acknowledges each message as it takes it.
    const isAfterAck = ack === row || (ack !== NONE && began > (completed[ack] as number));
    if (isAfterAck && this.afterAck[message] === NONE) this.afterAck[message] = row;
    this.last[message] = row;
    queue.lastDelivery = completed[row] as number;
    return message;
  }

  #settle(queue: QueueLog, row: number, isAck: boolean): void {
    const { argument, argument2, outcome, process, completed } = this.#table;
    queue.hasAcks = true;
    const value = this.#idOf(argument[row] as number, argument2[row] as number);
    const message = value === this.#null ? this.#held.get(process[row] as number) : this.#messageOf(queue, row, value);
    if (message === undefined || this.deliveries[message] === 0) queue.strayAck = row;
    else if (!isAck) this.nack[message] = row;
    else if (outcome[row] === OUTCOME.ok) this.#acknowledge(message, row, completed);
    else if (outcome[row] === OUTCOME.info) this.maybeAcked[message] = 1;
  }

  #acknowledge(message: number, row: number, completed: Int32Array): void {
    const known = this.ack[message] as number;
    if (known !== NONE) this.ackedAgain.add(message);
    if (known === NONE || (completed[row] as number) < (completed[known] as number)) this.ack[message] = row;
    this.maybeAcked[message] = 1;
  }

  #idOf(first: number, second: number): number {
    const { values } = this.#table;
    return second < 0 ? first : values.id([values.value(first), values.value(second)]);
  }

  #messageOf(queue: QueueLog, row: number, value: number): number {
    const key = this.#table.key[row] as number;
    const usual = (this.#byValue[value] as number) - 1;
    if (usual !== NONE && this.#key[usual] === key) return usual;
    const place = value * this.queues.length + key;
    const other = usual === NONE ? undefined : this.#others.get(place);
    if (other !== undefined) return other;
    const message = this.size++;
    if (usual === NONE) this.#byValue[value] = message + 1;
    else this.#others.set(place, message);
    this.#key[message] = key;
    this.value[message] = value;
    this.send[message] = this.ack[message] = this.afterAck[message] = this.nack[message] = NONE;
    this.otherBegan[message] = NEVER;
    queue.messages.push(message);
    return message;
  }
}

/** The messages that a successful drain returned. Throws FaultlineError (usage) if its result is no list. */
export function drained({ values, result, result2, completed }: OpTable, row: number): readonly unknown[] {
  const first = values.value(result[row] as number) ?? null;
  if ((result2[row] as number) >= 0) return [first, values.value(result2[row] as number)];
  if (Array.isArray(first)) return first;
  if (first === null || EMPTY_WORDS.includes(first as string)) return [];
  throw refusal(`event ${completed[row]}: the result of a drain is no list`, 'Record the messages that it took.');
}

function refusal(message: string, hint: string): FaultlineError {
  return new FaultlineError('bad-option', message, { kind: 'usage', hint });
}
