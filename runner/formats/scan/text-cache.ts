/** The cache is emptied when it has this many texts or words, so that it stays within the processor's own cache. */
const MAX_TEXTS = 1 << 12;
const MAX_WORDS = 1 << 16;
/** A text with more bytes seldom recurs. */
const LONGEST_TEXT = 1 << 12;
const BUCKET_MASK = 2 * MAX_TEXTS - 1;

/** Bytes, and a view of the same. No text has a zero byte, and at least four bytes follow each. */
export interface Bytes {
  readonly bytes: Buffer;
  readonly view: DataView;
}

/** Remembers the number that each recent run of UTF-8 bytes stands for, so that it is not decoded again. */
export class TextCache {
  readonly #numberOf: (text: string) => number;
  /** The texts, four bytes to a word, each filled up with at least one zero. Untouched memory costs nothing. */
  readonly #words = new Int32Array(MAX_WORDS + LONGEST_TEXT);
  /** By entry, from 1: where its words end, and its number. */
  readonly #ends = new Int32Array(MAX_TEXTS + 1);
  readonly #numbers = new Float64Array(MAX_TEXTS + 1);
  /** Entries, found by linear probing. */
  readonly #buckets = new Uint16Array(BUCKET_MASK + 1);
  #size = 0;

  /** `numberOf` must return the same number whenever it gets the same text. */
  constructor(numberOf: (text: string) => number) {
    this.#numberOf = numberOf;
  }

  /** Returns the number of the text in bytes[from, to). */
  of({ bytes, view }: Bytes, from: number, to: number): number {
    if (to - from > LONGEST_TEXT) return this.#numberOf(bytes.toString('utf8', from, to));
    // The text is written where a new entry would have it.
    const words = this.#words;
    const start = this.#ends[this.#size] as number;
    let end = start;
    let hash = 0;
    for (let at = from; at <= to; at += 4) {
      const mask = to - at >= 4 ? -1 : (1 << (8 * (to - at))) - 1;
      const word = view.getInt32(at, true) & mask;
      words[end++] = word;
      hash = Math.imul(hash ^ word, 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    for (let bucket = hash ^ (hash >>> 13); ; bucket++) {
      bucket &= BUCKET_MASK;
      const entry = this.#buckets[bucket] as number;
      if (entry === 0) return this.#add(bytes.toString('utf8', from, to), end, bucket);
      if (this.#has(entry, start, end)) return this.#numbers[entry] as number;
    }
  }

  #has(entry: number, start: number, end: number): boolean {
    const words = this.#words;
    const shift = start - (this.#ends[entry - 1] as number);
    if (this.#ends[entry] !== end - shift) return false;
    for (let at = start; at < end; at++) if (words[at] !== words[at - shift]) return false;
    return true;
  }

  #add(text: string, end: number, bucket: number): number {
    const number = this.#numberOf(text);
    const entry = ++this.#size;
    this.#ends[entry] = end;
    this.#numbers[entry] = number;
    this.#buckets[bucket] = entry;
    if (entry === MAX_TEXTS || end > MAX_WORDS) {
      this.#buckets.fill(0);
      this.#size = 0;
    }
    return number;
  }
}
