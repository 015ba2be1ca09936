import { countBelowNear } from '../shared/sorted.js';
import { NONE, type Ledger, type Partition } from './ledger.js';

/** The offsets of a partition that are known to hold a record, ascending, and the slot of each. */
export interface Known {
  readonly offsets: Float64Array;
  readonly slots: Int32Array;
}

/** Sorts the offsets of each partition when they are first needed. The ledger must be complete. */
export class KnownOffsets {
  readonly #ledger: Ledger;
  /** Whether a record that should not be there has an offset. */
  readonly #hasUnreal: boolean = false;
  readonly #known = new Map<Partition, Known>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    for (let record = 0; record < ledger.size; record++)
      this.#hasUnreal ||= ledger.chances(record) === 0 && ledger.home[record] !== NONE;
  }

  in(partition: Partition): Known {
    const cached = this.#known.get(partition);
    if (cached !== undefined) return cached;
    const ledger = this.#ledger;
    let { keys: offsets, ids: slots } = partition.byOffset.sorted();
    // To pass a record that should not be there is right.
    const isReal = (slot: number): boolean => ledger.chances(ledger.holder[slot] as number) > 0;
    if (this.#hasUnreal) {
      offsets = offsets.filter((_, n) => isReal(slots[n] as number));
      slots = slots.filter(isReal);
    }
    this.#known.set(partition, { offsets, slots });
    return { offsets, slots };
  }
}

/** The index of the first offset above this one. */
export function above(offsets: Float64Array, offset: number, near: number): number {
  const n = countBelowNear(offsets, offset, near, offsets.length);
  return n < offsets.length && offsets[n] === offset ? n + 1 : n;
}
