/** So many places of those that have left are borne before the others move up. */
const ROOM = 64;

/**
 * Things in the order in which they came, of which nearly always the first leaves: then neither adding nor leaving
 * depends on how many there are.
 */
export class InOrder<T> {
  #all: (T | undefined)[] = [];
  /** Before it, everything has left. */
  #first = 0;

  add(item: T): void {
    this.#all.push(item);
  }

  /** What has left already may leave again. */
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

  /** Those that are there. */
  get left(): readonly T[] {
    return this.#all.filter((item) => item !== undefined);
  }

  /** Takes all out. */
  takeAll(): readonly T[] {
    const { left } = this;
    this.#all = [];
    this.#first = 0;
    return left;
  }
}
