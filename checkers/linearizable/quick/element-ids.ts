import type { ValueTable } from '../../../src/internal.js';
import type { ObjectHistory } from '../object-history.js';

/** The dense table is used if it needs at most `times` × operations + `plus` entries. */
const DENSE = { times: 8, plus: 1024 };

/**
 * Maps a value ID, or a pair of them, to the number of an element. All objects of a history share their values, so an
 * array indexed by value would be too large for a small object.
 */
export class ElementIds {
  readonly #values: ValueTable;
  readonly #count: number;
  /** The element + 1 for each value ID. */
  readonly #dense: Int32Array | undefined;
  readonly #many = new Map<number, number>();

  constructor({ values, size }: ObjectHistory) {
    this.#values = values;
    this.#count = values.size;
    if (values.size <= DENSE.times * size + DENSE.plus) this.#dense = new Int32Array(values.size);
  }

  /** The element with this value, or -1. */
  get(first: number, second: number): number {
    if (second < 0 && this.#dense !== undefined) return (this.#dense[first] as number) - 1;
    return this.#many.get(this.#key(first, second)) ?? -1;
  }

  /** Assigns a value to an element. Returns false if another element has that value. */
  set(first: number, second: number, element: number): boolean {
    if (this.get(first, second) >= 0) return false;
    if (second < 0 && this.#dense !== undefined) this.#dense[first] = element + 1;
    else this.#many.set(this.#key(first, second), element);
    return true;
  }

  /** Like `set`, but takes a value. If the history does not contain it, nothing will look the element up. */
  setValue(value: unknown, element: number): boolean {
    const pair = Array.isArray(value) && value.length === 2 ? (value as readonly unknown[]) : undefined;
    const first = this.#values.find(pair === undefined ? value : pair[0]);
    const second = pair === undefined ? -1 : this.#values.find(pair[1]);
    return first < 0 || (pair !== undefined && second < 0) || this.set(first, second, element);
  }

  #key(first: number, second: number): number {
    return (second + 1) * this.#count + first;
  }
}
