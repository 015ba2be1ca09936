import { doubled } from '../../src/internal.js';
import { countBelowNear } from '../shared/sorted.js';

/** To keep the order, at most this many keys are moved for a new one. */
const MAX_MOVED = 32;

/**
 * A map from numbers to IDs, for keys that mostly arrive in ascending order and are looked up near each other, as
 * offsets and values do. It then touches little memory, which makes it several times faster than hashing.
 */
export class NumberMap {
  #keys = new Float64Array(8);
  #ids = new Int32Array(8);
  #size = 0;
  /** The keys that arrived too late to be put in order. */
  readonly #strays = new Map<number, number>();
  /** Where the last search ended. */
  #finger = 0;

  get isEmpty(): boolean {
    return this.#size === 0;
  }

  /** Returns the ID of a key. A new key gets `id`, unless that is negative. */
  idOf(key: number, id: number): number {
    // Among consecutive keys, the distance from the last one that was found gives the place.
    const guess = (this.#finger + (key - (this.#keys[this.#finger] as number))) | 0;
    if (guess < 0 || guess >= this.#size || this.#keys[guess] !== key) return this.#place(key, id);
    this.#finger = guess;
    return this.#ids[guess] as number;
  }

  #place(key: number, id: number): number {
    const size = this.#size;
    if (size === this.#keys.length) {
      this.#keys = doubled(this.#keys);
      this.#ids = doubled(this.#ids);
    }
    const keys = this.#keys;
    const isLast = size === 0 || key > (keys[size - 1] as number);
    if (!isLast) this.#finger = countBelowNear(keys, key, this.#finger, size);
    const at = isLast ? size : this.#finger;
    if (at < size && keys[at] === key) return this.#ids[at] as number;
    const stray = at < size && this.#strays.size > 0 ? this.#strays.get(key) : undefined;
    if (stray !== undefined || id < 0) return stray ?? id;
    if (size - at > MAX_MOVED) {
      this.#strays.set(key, id);
      return id;
    }
    const ids = this.#ids;
    this.#size++;
    for (let n = size; n > at; n--) {
      keys[n] = keys[n - 1] as number;
      ids[n] = ids[n - 1] as number;
    }
    this.#finger = at;
    keys[at] = key;
    ids[at] = id;
    return id;
  }

  /** All keys, ascending, and the ID of each. */
  sorted(): { readonly keys: Float64Array; readonly ids: Int32Array } {
    if (this.#strays.size > 0) this.#merge();
    return { keys: this.#keys.subarray(0, this.#size), ids: this.#ids.subarray(0, this.#size) };
  }

  #merge(): void {
    const keys = new Float64Array(this.#size + this.#strays.size);
    keys.set(this.#keys.subarray(0, this.#size));
    keys.set([...this.#strays.keys()], this.#size);
    keys.sort();
    const ids = new Int32Array(keys.length).map((_, n) => this.idOf(keys[n] as number, -1));
    this.#keys = keys;
    this.#ids = ids;
    this.#size = keys.length;
    this.#strays.clear();
  }
}
