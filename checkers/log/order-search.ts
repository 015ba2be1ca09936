/** Finds the records of a log that lie behind one that was sent after their confirmation. */
import { overtakings } from '../delivery/order.js';
import type { Order } from '../delivery/promises.js';
import { NONE, type Ledger, type Partition, type Sighting } from './ledger.js';

/** Shows where a record is. It is called only for the few findings that are described. */
export type Locate = (record: number) => Sighting;

export interface OrderSearchOptions {
  /** The promised order. If there is none, the search is for FIFO order, so that the records can still be counted. */
  readonly order: Order;
  /** Whether a record is neither lost nor gone. */
  readonly isThere: (record: number) => boolean;
  /** Called once for each record that was overtaken. */
  readonly onLate: (late: number, early: number, locate: Locate) => void;
}

export class OrderSearch {
  readonly #ledger: Ledger;
  readonly #options: OrderSearchOptions;
  /** For each record that is being compared, its offset or its position in a sequence. */
  readonly #place: Float64Array;
  readonly #isReported: Uint8Array;
  /** The records that break FIFO order, whichever order is promised. */
  readonly #overtaken = new Set<number>();
  readonly #atHome: Locate = (record) => this.#ledger.homeOf(record);

  constructor(ledger: Ledger, options: OrderSearchOptions) {
    this.#ledger = ledger;
    this.#options = options;
    this.#place = new Float64Array(ledger.size);
    this.#isReported = new Uint8Array(ledger.size);
  }

  /** How many records were overtaken only by those of other producers, if the promise allows just that. */
  get byOthers(): number {
    return [...this.#overtaken].filter((record) => this.#isReported[record] === 0).length;
  }

  /** Compares the records of a partition by their offsets. */
  inPartition(partition: Partition): void {
    if (this.#isInOrder(partition)) return;
    const ledger = this.#ledger;
    const records = [...partition.byValue.sorted().ids].filter((record) => ledger.home[record] !== NONE);
    for (const record of records) this.#place[record] = ledger.firstOffset(record);
    this.#compare(records, this.#atHome);
  }

  /** Compares two records that one operation sent one after the other. */
  inBatch(first: number, second: number): void {
    const isSwapped = this.#ledger.firstOffset(second) < this.#ledger.firstOffset(first);
    if (isSwapped && this.#isComparable(first) && this.#isComparable(second)) this.#report(first, second, this.#atHome);
  }

  /** Compares records without offsets. `firstRows` has them in the order of the log, each with its first poll. */
  inSequence(firstRows: ReadonlyMap<number, number>): void {
    const records = [...firstRows.keys()];
    for (let n = 0; n < records.length; n++) this.#place[records[n] as number] = n;
    this.#compare(records, (record) => ({ record, slot: NONE, row: firstRows.get(record) as number }));
  }

  /** Whether no record is behind one that was sent after its confirmation, which spares the search for such pairs. */
  #isInOrder({ byOffset, hasRivals }: Partition): boolean {
    const { holder, sent, confirmed, tries } = this.#ledger;
    const { ids: slots } = byOffset.sorted();
    for (let n = 0, latest = NONE; n < slots.length; n++) {
      const record = holder[slots[n] as number] as number;
      if (tries[record] !== 1) continue;
      if ((confirmed[record] as number) < latest) return false;
      latest = Math.max(latest, sent[record] as number);
    }
    return !hasRivals;
  }

  #compare(records: readonly number[], locate: Locate): void {
    const { producer, sent, confirmed } = this.#ledger;
    const { order } = this.#options;
    const arrivals = { producer, sent, confirmed, from: this.#place, to: this.#place };
    const comparable = records.filter((record) => this.#isComparable(record));
    const againstFifo = overtakings(comparable, arrivals, 'fifo');
    const mayBeFewer = order === 'fifo-per-producer' && againstFifo.length > 0;
    const reported = mayBeFewer ? overtakings(comparable, arrivals, order) : againstFifo;
    for (const { late, early } of reported) this.#report(late, early, locate);
    for (const { late } of againstFifo) this.#overtaken.add(late);
  }

  /** A log that was cut back gives lower offsets to later records. That is a loss, and no change of order. */
  #isComparable(record: number): boolean {
    const { tries, copies } = this.#ledger;
    return tries[record] === 1 && copies[record] === 0 && this.#options.isThere(record);
  }

  #report(late: number, early: number, locate: Locate): void {
    if (this.#isReported[late] === 1) return;
    this.#isReported[late] = 1;
    this.#options.onLate(late, early, locate);
  }
}
