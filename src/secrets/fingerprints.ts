const FIRST_SLOTS = 1024;
const MAX_LOAD = 0.7;

/** A hash of 64 bits, to which the characters of a text are added one by one. */
export class Fingerprint {
  high = 0x81_1c_9d_c5 | 0;
  low = 0x1b_87_35_93;

  add(character: number): void {
    const high = Math.imul(this.high ^ character, 0x9e_37_79_b1);
    const low = Math.imul(this.low + character, 0x85_eb_ca_6b);
    this.high = high ^ (high >>> 15);
    this.low = low ^ (low >>> 13);
  }
}

/** A set of texts that takes a few bytes for each, outside the JavaScript heap. */
export class Fingerprints {
  /** Both halves of each fingerprint. The second is made odd, so that zero marks a free slot. */
  #slots = new Int32Array(2 * FIRST_SLOTS);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  has({ high, low }: Fingerprint): boolean {
    return this.#slots[this.#placeOf(high, low | 1) + 1] !== 0;
  }

  add({ high, low }: Fingerprint): void {
    this.#put(high, low | 1);
    if (2 * this.#size < MAX_LOAD * this.#slots.length) return;
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    this.#size = 0;
    for (let at = 0; at < old.length; at += 2) if (old[at + 1] !== 0) this.#put(old[at] ?? 0, old[at + 1] ?? 0);
  }

  #put(high: number, low: number): void {
    const at = this.#placeOf(high, low);
    if (this.#slots[at + 1] === 0) this.#size++;
    this.#slots[at] = high;
    this.#slots[at + 1] = low;
  }

  /** Where a fingerprint is, or else where it belongs. */
  #placeOf(high: number, low: number): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = (high << 1) & mask;
    while (slots[at + 1] !== 0 && (slots[at] !== high || slots[at + 1] !== low)) at = (at + 2) & mask;
    return at;
  }
}
