/** The minimum number of empty leading slots before the array is compacted. */
const ROOM = 64;

/** A queue that allows removing any item. Adding, and the usual case of removing the first, take constant time. */
export class InOrder<T> {
  #all: (T | undefined)[] = [];
  /** All slots before this index are empty. */
  #first = 0;

  add(item: T): void {
    this.#all.push(item);
  }

  /** Removes an item if it is present. */
  leave(item: T): void {
    const all = this.#all;
    const at = all.indexOf(item, this.#first);
    if (at < 0) return;
    all[at] = undefined;
    while (this.#first < all.length && all[this.#first] === undefined) this.#first++;
    if (this.#first < ROOM || this.#first * 2 < all.length) return;
    all.splice(0, this.#first);
    this.#first = 0;
  }

  /** The remaining items. */
  get left(): readonly T[] {
    return this.#all.filter((item) => item !== undefined);
  }

  /** Removes and returns all items. */
  takeAll(): readonly T[] {
    const { left } = this;
    this.#all = [];
    this.#first = 0;
    return left;
  }
}
