/**
 * Finds polls that returned a record before its transaction had committed. A history does not say when that was, but a
 * transaction commits after its own polls, and so after every transaction whose records it read.
 *
 * Cycles that need the order of two sends (G0, and G1c with write dependencies) are left alone. Kafka permits them,
 * because it gives a record its offset when it is sent, not when it is committed.
 */
import { NONE, type Ledger } from './ledger.js';
import { forEachPolled } from './walk.js';

/** The operation `row` polled `record`. */
export interface Read {
  readonly row: number;
  readonly record: number;
}

/** Reads of which each but the first is by the sender of the record before it. */
export type Chain = readonly Read[];

const UNVISITED = 0;
const ON_PATH = 1;
const DONE = 2;

/** A transaction on the path of the search, the records that it read from others, and how many were followed. */
interface Visit {
  readonly row: number;
  readonly records: readonly number[];
  next: number;
}

export class DirtyReads {
  /** The first read of each transaction that returned one of its own records. */
  readonly own: Read[] = [];
  /** The first few cycles, and the number of all. The last record of each is from the transaction of its first read. */
  readonly cycles: Chain[] = [];
  cycleCount = 0;
  /** The records whose first poll ended before their transaction can have committed. */
  readonly early: number[] = [];
  readonly #ledger: Ledger;
  readonly #maxCycles: number;
  readonly #state: Uint8Array;
  /** By transaction: the latest start of one that must have committed before it, and the record that shows that. */
  readonly #notBefore: Int32Array;
  readonly #via: Int32Array;

  /** `transactions` are those that may have committed. In the order of their ends, the search has short paths. */
  constructor(ledger: Ledger, transactions: readonly number[], maxCycles: number) {
    this.#ledger = ledger;
    this.#maxCycles = maxCycles;
    const rows = transactions.length === 0 ? 0 : ledger.table.size;
    this.#state = new Uint8Array(rows).fill(DONE);
    this.#notBefore = Int32Array.from(ledger.table.invoked.subarray(0, rows));
    this.#via = new Int32Array(rows).fill(NONE);
    for (const row of transactions) this.#state[row] = UNVISITED;
    for (const row of transactions) {
      if (this.#state[row] === UNVISITED) this.#search(row);
    }
    for (let record = 0; record < ledger.size && rows > 0; record++) {
      if (this.#wasReadEarly(record)) this.early.push(record);
    }
  }

  /** Leads from the first poll of an `early` record to a record that was sent only after that poll. */
  chainFrom(early: number): Chain {
    const { firstRead, send } = this.#ledger;
    const chain = [{ row: firstRead[early] as number, record: early }];
    for (let row = send[early] as number; this.#via[row] !== NONE;) {
      const record = this.#via[row] as number;
      chain.push({ row, record });
      row = send[record] as number;
    }
    return chain;
  }

  /** Searches depth first, from each reader to the senders of its records. */
  #search(root: number): void {
    const path = [this.#enter(root)];
    for (let visit = path.at(-1); visit !== undefined; visit = path.at(-1)) {
      const record = visit.records[visit.next];
      if (record === undefined) {
        this.#state[visit.row] = DONE;
        path.pop();
        continue;
      }
      const sender = this.#ledger.send[record] as number;
      if (this.#state[sender] === UNVISITED) {
        path.push(this.#enter(sender));
        continue;
      }
      if (this.#state[sender] === ON_PATH) this.#noteCycle(path, sender);
      else this.#putAfter(visit.row, sender, record);
      visit.next++;
    }
  }

  #enter(row: number): Visit {
    const ledger = this.#ledger;
    this.#state[row] = ON_PATH;
    const records: number[] = [];
    let lastSender = NONE;
    forEachPolled(ledger, row, (partition, _, value) => {
      const record = ledger.find(partition, value);
      const sender = this.#onlySenderOf(record, row);
      if (sender === NONE || sender === lastSender) return;
      lastSender = sender;
      if (sender !== row) records.push(record);
      else if (this.own.at(-1)?.row !== row) this.own.push({ row, record });
    });
    return { row, records, next: 0 };
  }

  /** NONE if the record was sent again, or if it is `unexpected-element` for this poll. */
  #onlySenderOf(record: number, poll: number): number {
    const ledger = this.#ledger;
    if (ledger.tries[record] !== 1 || ledger.chances(record) !== 1) return NONE;
    return (ledger.sent[record] as number) < ledger.end(poll) ? (ledger.send[record] as number) : NONE;
  }

  #putAfter(row: number, sender: number, record: number): void {
    const since = this.#notBefore[sender] as number;
    if (since <= (this.#notBefore[row] as number)) return;
    this.#notBefore[row] = since;
    this.#via[row] = record;
  }

  #noteCycle(path: readonly Visit[], sender: number): void {
    this.cycleCount++;
    if (this.cycles.length === this.#maxCycles) return;
    const cycle = path.slice(path.findLastIndex(({ row }) => row === sender));
    this.cycles.push(cycle.map(({ row, records, next }) => ({ row, record: records[next] as number })));
  }

  #wasReadEarly(record: number): boolean {
    const ledger = this.#ledger;
    const poll = ledger.firstRead[record] as number;
    if (poll === NONE) return false;
    const sender = this.#onlySenderOf(record, poll);
    if (sender === NONE || sender === poll) return false;
    return ledger.end(poll) < (this.#notBefore[sender] as number);
  }
}
