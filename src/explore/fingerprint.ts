/**
 * A 64-bit fingerprint of a state, in two 32-bit lanes. Each lane passes every word through the MurmurHash3 finalizer
 * (Appleby) with its own constants. States count as equal if both lanes match; `collisionOdds` estimates the risk.
 */
export class Fingerprint {
  #low = 0;
  #high = 0;

  /** The lower 32 bits, as an unsigned integer. */
  get low(): number {
    return this.#low >>> 0;
  }

  /** The upper 32 bits. */
  get high(): number {
    return this.#high >>> 0;
  }

  /** Resets the fingerprint. */
  begin(): void {
    this.#low = 0x243f6a88;
    this.#high = 0x13198a2e;
  }

  /** Adds an integer; only its lower 32 bits count. */
  add(word: number): void {
    let low = this.#low ^ word;
    low = Math.imul(low ^ (low >>> 16), 0x85ebca6b);
    low = Math.imul(low ^ (low >>> 13), 0xc2b2ae35);
    this.#low = Math.imul(low ^ (low >>> 16), 5) + 0x6b64;
    let high = this.#high ^ word;
    high = Math.imul(high ^ (high >>> 15), 0x2c1b3c6d);
    high = Math.imul(high ^ (high >>> 12), 0x297a2d39);
    this.#high = Math.imul(high ^ (high >>> 15), 9) + 0x38ed;
  }

  /** Adds a string's length and its UTF-16 code units. */
  addText(text: string): void {
    this.add(text.length);
    for (let i = 0; i < text.length; i++) this.add(text.charCodeAt(i));
  }
}

/**
 * Estimates the probability that a fingerprint collision hid part of the state graph, assuming random fingerprints.
 * Like TLC, it multiplies the new and the repeated states and divides by 2^64 (Lamport, Specifying Systems, 14.4).
 */
export function collisionOdds(distinct: number, generated: number): number {
  return Math.min(1, (distinct * Math.max(0, generated - distinct)) / 2 ** 64);
}
