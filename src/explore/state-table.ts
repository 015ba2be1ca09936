const FIRST_CAPACITY = 1 << 12;
const STRIDE = 3;
/** The parent of an initial state. */
export const NO_PARENT = 0xffffffff;

/**
 * Stores the fingerprint and parent of every state, numbered in order of discovery. It uses open addressing with linear
 * probing over typed arrays, and takes 20 to 40 bytes per state regardless of the state's size.
 */
export class StateTable {
  /** Three words per state: low, high and parent. */
  #records = new Uint32Array(FIRST_CAPACITY * STRIDE);
  /** Hash slots that hold a state number plus one, or 0 if free. There are at least two slots per record. */
  #places = new Uint32Array(FIRST_CAPACITY * 2);
  #size = 0;

  /** The number of states. */
  get size(): number {
    return this.#size;
  }

  /** The table's memory usage. */
  get bytes(): number {
    return this.#records.byteLength + this.#places.byteLength;
  }

  /** Adds a state under the next number, starting at 0. Returns false if it is already present. */
  add(low: number, high: number, parent: number): boolean {
    const records = this.#records;
    const places = this.#places;
    const mask = places.length - 1;
    for (let place = low & mask; ; place = (place + 1) & mask) {
      const taken = places[place] as number;
      if (taken === 0) {
        places[place] = this.#size + 1;
        break;
      }
      const at = (taken - 1) * STRIDE;
      if (records[at] === low && records[at + 1] === high) return false;
    }
    const at = this.#size++ * STRIDE;
    records[at] = low;
    records[at + 1] = high;
    records[at + 2] = parent;
    if (this.#size * STRIDE === records.length) this.#grow();
    return true;
  }

  /** Returns whether the given state has this fingerprint. */
  is(number: number, low: number, high: number): boolean {
    return this.#records[number * STRIDE] === low && this.#records[number * STRIDE + 1] === high;
  }

  /** Returns the state from which this one was first reached, or NO_PARENT. */
  parentOf(number: number): number {
    return this.#records[number * STRIDE + 2] ?? NO_PARENT;
  }

  #grow(): void {
    const records = new Uint32Array(this.#records.length * 2);
    records.set(this.#records);
    this.#records = records;
    const places = new Uint32Array(this.#places.length * 2);
    const mask = places.length - 1;
    for (let number = 0; number < this.#size; number++) {
      let place = (records[number * STRIDE] as number) & mask;
      while (places[place] !== 0) place = (place + 1) & mask;
      places[place] = number + 1;
    }
    this.#places = places;
  }
}
