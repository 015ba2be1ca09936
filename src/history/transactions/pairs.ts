/** Returns a copy of a column with twice the length. */
export function doubled<T extends Int32Array | Uint8Array | Float64Array>(column: T): T {
  return widened(column, 2 * column.length);
}

/** Returns a copy of a column with a greater length. */
export function widened<T extends Int32Array | Uint8Array | Float64Array>(column: T, length: number): T {
  const wider = new (column.constructor as new (length: number) => T)(length);
  wider.set(column);
  return wider;
}

/** Assigns consecutive IDs from 0 to pairs of integers. Unlike a Map, it can hold more than 2^24 of them. */
export class Pairs {
  size = 0;
  /** The two parts of each ID. The columns may be longer than `size`. */
  first = new Int32Array(256);
  second = new Float64Array(256);
  /** IDs plus one, found by linear probing. */
  #buckets = new Int32Array(512);

  id(first: number, second: number): number {
    if (this.#buckets.length === 0) this.#index();
    const bucket = this.#bucketOf(first, second);
    const known = this.#buckets[bucket] as number;
    if (known > 0) return known - 1;
    const id = this.size++;
    this.first[id] = first;
    this.second[id] = second;
    this.#buckets[bucket] = id + 1;
    if (this.size === this.first.length) this.#grow(2 * this.size);
    return id;
  }

  /** Makes room for this many pairs. */
  expect(pairs: number): void {
    if (pairs >= this.first.length) this.#grow(2 ** Math.ceil(Math.log2(pairs + 1)));
  }

  /** Frees the memory that only `id` needs. If that is called again, it first has to index all pairs. */
  dropIndex(): void {
    this.#buckets = new Int32Array(0);
  }

  #bucketOf(first: number, second: number): number {
    const buckets = this.#buckets;
    for (let bucket = hash(first, second); ; bucket++) {
      bucket &= buckets.length - 1;
      const id = (buckets[bucket] as number) - 1;
      if (id < 0 || (this.first[id] === first && this.second[id] === second)) return bucket;
    }
  }

  /** `length` is a power of two. */
  #grow(length: number): void {
    this.first = widened(this.first, length);
    this.second = widened(this.second, length);
    this.#index();
  }

  #index(): void {
    const buckets = (this.#buckets = new Int32Array(2 * this.first.length));
    const mask = buckets.length - 1;
    for (let id = 0; id < this.size; id++) {
      let bucket = hash(this.first[id] as number, this.second[id] as number) & mask;
      while (buckets[bucket] !== 0) bucket = (bucket + 1) & mask;
      buckets[bucket] = id + 1;
    }
  }
}

function hash(first: number, second: number): number {
  const mixed = Math.imul(Math.imul(first ^ (second / 2 ** 32), 0x9e3779b1) + (second | 0), 0x85ebca6b);
  return mixed ^ (mixed >>> 15);
}
