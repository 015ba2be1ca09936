import { Fingerprint, Fingerprints } from './fingerprints.js';
import type { Span } from './span.js';

/** Literals are looked up by this many characters. A shorter one would be found by chance. */
export const SHORTEST_LITERAL = 6;
/** Each character shifts the hash by this many bits, so that it depends only on the last SHORTEST_LITERAL. */
const SHIFT = 4;
const FILTER_BITS = 1 << (SHIFT * SHORTEST_LITERAL);
/** Literals that are found may overlap by this much. Without a limit, a repetitive one would take quadratic time. */
const MAX_OVERLAP = 12;
/** Node.js closes the quotes of a string before it marks it as shortened. */
const ELLIPSIS = /…|["'`]?\.{3}/y;

/** Finds any of many strings in a text, in a time that does not grow with their number. It keeps only their hashes. */
export class Literals {
  readonly #wholes = new Fingerprints();
  readonly #starts = new Fingerprints();
  /** Rules out most positions without a lookup. It takes megabytes, so it comes with the first literal. */
  #filter = new Int32Array(0);
  readonly #nextStart: (length: number) => number;

  /** To save memory, only the starts of 6, 12, 24 characters and so on are kept, unless `keepsEveryStart` is set. */
  constructor({ keepsEveryStart = false } = {}) {
    this.#nextStart = (length) => (keepsEveryStart ? length + 1 : 2 * length);
  }

  get isEmpty(): boolean {
    return this.#wholes.size === 0;
  }

  has(literal: string): boolean {
    const print = new Fingerprint();
    for (let i = 0; i < literal.length; i++) print.add(literal.charCodeAt(i));
    return this.#wholes.has(print);
  }

  add(literal: string): void {
    if (literal.length < SHORTEST_LITERAL) return;
    if (this.isEmpty) this.#filter = new Int32Array(FILTER_BITS / 32);
    const print = new Fingerprint();
    for (let length = 1, start = SHORTEST_LITERAL; length <= literal.length; length++) {
      print.add(literal.charCodeAt(length - 1));
      if (length < start) continue;
      this.#starts.add(print);
      start = this.#nextStart(start);
    }
    this.#wholes.add(print);
    let hash = 0;
    for (let i = 0; i < SHORTEST_LITERAL; i++) hash = nextHash(hash, literal.charCodeAt(i));
    this.#filter[hash >> 5] = (this.#filter[hash >> 5] ?? 0) | (1 << hash);
  }

  /** Also finds the start of a literal before an ellipsis. */
  findIn(text: string): Span[] {
    const spans: Span[] = [];
    if (this.isEmpty) return spans;
    const filter = this.#filter;
    let hash = 0;
    let next = 0;
    for (let i = 0; i < text.length; i++) {
      hash = nextHash(hash, text.charCodeAt(i));
      const start = i + 1 - SHORTEST_LITERAL;
      if (((filter[hash >> 5] ?? 0) & (1 << hash)) === 0 || start < next) continue;
      const end = start + this.#longestAt(text, start);
      if (end > start) spans.push([start, end]);
      next = end - MAX_OVERLAP;
    }
    return spans;
  }

  #longestAt(text: string, at: number): number {
    const print = new Fingerprint();
    let longest = 0;
    for (let length = 1, start = SHORTEST_LITERAL; at + length <= text.length; length++) {
      print.add(text.charCodeAt(at + length - 1));
      if (length < SHORTEST_LITERAL) continue;
      if (length === start) {
        if (!this.#starts.has(print)) break;
        start = this.#nextStart(start);
      }
      const isCut = longest === 0 && isEllipsisAt(text, at + length);
      if (isCut || this.#wholes.has(print)) longest = length;
    }
    return longest;
  }
}

function isEllipsisAt(text: string, at: number): boolean {
  ELLIPSIS.lastIndex = at;
  return ELLIPSIS.test(text);
}

function nextHash(hash: number, character: number): number {
  return ((hash << SHIFT) ^ character) & (FILTER_BITS - 1);
}
