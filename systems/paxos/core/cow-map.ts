/**
 * A copy-on-write map with constant-time snapshots. Between `freeze` and `thaw`, changes go to an overlay. Values must
 * not be mutated.
 */
export class CowMap<K, V> {
  readonly #base = new Map<K, V>();
  /** The changes since `freeze`. An undefined value marks a deletion. */
  #changes: Map<K, V | undefined> | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(key: K): V | undefined {
    return this.#changes?.has(key) === true ? this.#changes.get(key) : this.#base.get(key);
  }

  set(key: K, value: V): void {
    if (this.get(key) === undefined) this.#size++;
    (this.#changes ?? this.#base).set(key, value);
  }

  delete(key: K): void {
    if (this.get(key) === undefined) return;
    this.#size--;
    if (this.#changes === undefined) this.#base.delete(key);
    else this.#changes.set(key, undefined);
  }

  /** Iterates over the current entries, in no particular order. */
  *[Symbol.iterator](): IterableIterator<[K, V]> {
    const changes = this.#changes;
    for (const entry of this.#base) if (changes?.has(entry[0]) !== true) yield entry;
    for (const [key, value] of changes ?? []) if (value !== undefined) yield [key, value];
  }

  /** Returns a view that does not change until `thaw`. Only one view can exist at a time. */
  freeze(): ReadonlyMap<K, V> {
    if (this.#changes !== undefined) throw new Error('the map is already frozen');
    this.#changes = new Map();
    return this.#base;
  }

  /** Releases the view. Takes time proportional to the number of changes since `freeze`. */
  thaw(): void {
    const changes = this.#changes;
    this.#changes = undefined;
    for (const [key, value] of changes ?? []) {
      if (value === undefined) this.#base.delete(key);
      else this.#base.set(key, value);
    }
  }
}
