import { exactNumber } from '../../../src/history/exact-number.js';
import type { Codes } from '../../../src/history/transactions/codes.js';
import { BACKSLASH, COLON, COMMA, DELETE, LIST_END, MAP_END, MINUS, QUOTE, SPACE, ZERO } from '../ascii.js';
import { LONGEST_SEGMENT } from './segments.js';
import { TextIds } from './text-ids.js';

/** Integers of up to this many digits are exact as doubles. */
export const EXACT_DIGITS = 15;
/** And these fit into 32 bits. */
export const NARROW_DIGITS = 9;
/** The length of the longest word, `false`. */
const LONGEST_WORD = 5;

// The classes of bytes, as bits.
const BLANK = 1;
const ENDS = 2;
const LETTER = 4;
/** The characters of the keywords that are scanned. */
const WORD_CHARACTER = /[\w.?!*+/-]/;

/** How many bytes a buffer must have after its input. The first must belong to no token. */
export const PADDING = LONGEST_SEGMENT + 16;

/** The syntaxes that have a fast path. */
export type Syntax = 'ndjson' | 'json' | 'edn';
const BLANKS: Readonly<Record<Syntax, string>> = { ndjson: ' \t', json: ' \t\r\n', edn: ' \t\r\n,' };

/**
 * Reads the common scalars of JSON and EDN from bytes, as their `Codes`: integers, plain ASCII strings,
 * keywords, null and booleans. Anything else yields NaN.
 */
export class Tokens {
  bytes: Buffer = Buffer.alloc(0);
  view: DataView = new DataView(new ArrayBuffer(0));
  at = 0;
  /** Whether any number so far may have had a code of more than 32 bits. */
  hasWide = false;
  readonly isEdn: boolean;
  readonly #classes = new Uint8Array(256);
  readonly #separator: number;
  readonly #codes: Codes;
  readonly #texts: TextIds;
  readonly #words: TextIds;
  readonly #recent = new Phrases();

  constructor(syntax: Syntax, codes: Codes) {
    this.#codes = codes;
    this.isEdn = syntax === 'edn';
    this.#separator = this.isEdn ? SPACE : COMMA;
    for (let byte = 0; byte < DELETE; byte++) {
      const character = String.fromCharCode(byte);
      if (BLANKS[syntax].includes(character)) this.#classes[byte] = BLANK | ENDS;
      else if (',]}'.includes(character)) this.#classes[byte] = ENDS;
      else if (WORD_CHARACTER.test(character)) this.#classes[byte] = LETTER;
    }
    const words = new Map([[this.isEdn ? 'nil' : 'null', null], ['true', true] as const, ['false', false]]);
    this.#texts = new TextIds((text) => codes.codeOf(text));
    this.#words = new TextIds((text) => (words.has(text) ? codes.codeOf(words.get(text)) : 0));
  }

  /** Reads from these bytes from now on. They must end with PADDING. */
  look(bytes: Buffer): void {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** Passes over blanks, and returns the next byte. */
  peek(): number {
    const byte = this.bytes[this.at] as number;
    return byte > COMMA || byte === QUOTE ? byte : this.#skip();
  }

  #skip(): number {
    const { bytes } = this;
    let { at } = this;
    while (((this.#classes[bytes[at] as number] as number) & BLANK) !== 0) at++;
    this.at = at;
    return bytes[at] as number;
  }

  /** Passes over this byte if it is next. */
  take(byte: number): boolean {
    if (this.peek() !== byte) return false;
    this.at++;
    return true;
  }

  /** After an item of a list or map, returns whether another one follows, and moves to it. */
  hasMore(): boolean {
    if (this.bytes[this.at] === this.#separator) {
      this.at++;
      if (!this.isEdn) return true;
    }
    const next = this.peek();
    return this.isEdn ? next !== LIST_END && next !== MAP_END : this.take(COMMA);
  }

  /** Reads the name of a field. */
  name(): number {
    if (this.peek() !== (this.isEdn ? COLON : QUOTE)) return NaN;
    const name = this.scalar();
    return this.isEdn || this.take(COLON) ? name : NaN;
  }

  /** Reads a scalar, and returns its code or NaN. */
  scalar(): number {
    const head = this.peek();
    if (head >= ZERO && head < COLON) return this.#natural();
    const { at } = this;
    const { known } = this.#recent;
    const slot = slotOf(this.view, at);
    const isKnown = this.#recent.has(slot, this.view, at) && this.#endsAt(at + (known[slot] as number), head);
    return isKnown ? (known[slot + 1] as number) : this.#unknownScalar(at, slot);
  }

  /** Reads a scalar that is neither a natural number nor a recent phrase. */
  #unknownScalar(from: number, slot: number): number {
    const head = this.bytes[from];
    if (head === MINUS) {
      this.at = from + 1;
      const magnitude = this.#natural();
      return magnitude >= 0 ? 0 - 2 * magnitude : NaN;
    }
    const code = head === QUOTE ? this.#string(from + 1) : this.#word(from);
    if (!Number.isNaN(code)) this.#recent.learn(slot, this.view, from, this.at, code);
    return code;
  }

  #natural(): number {
    const { bytes, at: from } = this;
    let at = from;
    let value = 0;
    for (let digit = (bytes[at] as number) - ZERO; digit >= 0 && digit <= 9; digit = (bytes[++at] as number) - ZERO)
      value = value * 10 + digit;
    const digits = at - from;
    const hasLeadingZero = digits > 1 && bytes[from] === ZERO;
    if (digits === 0 || hasLeadingZero || !this.#endsAt(at, ZERO)) return NaN;
    if (digits <= NARROW_DIGITS) return value;
    this.hasWide = true;
    return digits > EXACT_DIGITS ? this.#codes.codeOf(exactNumber(bytes.toString('latin1', from, at))) : value;
  }

  /** Reads a natural number of any length. Returns NaN if a double does not hold it, unless it `mayRound`. */
  longNumber(mayRound: boolean): number {
    const { bytes, at: from } = this;
    while (((bytes[this.at] as number) - ZERO) >>> 0 <= 9) this.at++;
    const value = bytes[from] === ZERO ? NaN : Number(bytes.toString('latin1', from, this.at));
    if (value <= Number.MAX_SAFE_INTEGER) return value;
    return mayRound && value < Infinity ? value : NaN;
  }

  /**
   * Reads the items of a list into `codes` from `place` on, and returns the place after them, or -1. Most bytes of a
   * history are lists of small integers, which the inner loop reads by itself.
   */
  items(codes: Float64Array, place: number): number {
    if (this.take(LIST_END)) return place;
    const { bytes } = this;
    const separator = this.#separator;
    for (let next = place; ;) {
      let { at } = this;
      for (;;) {
        let end = at;
        let value = 0;
        let byte = bytes[end] as number;
        for (; byte >= ZERO && byte < COLON; byte = bytes[++end] as number) value = value * 10 + (byte - ZERO);
        // The last item, and any that is not a plain positive integer, is left to `scalar`.
        const isPlain = byte === separator && end > at && end - at <= EXACT_DIGITS && bytes[at] !== ZERO;
        if (!isPlain) break;
        codes[next++] = value;
        at = end + 1;
      }
      this.at = at;
      const code = this.scalar();
      if (Number.isNaN(code)) return -1;
      codes[next++] = code;
      if (!this.hasMore()) return this.take(LIST_END) ? next : -1;
    }
  }

  /** Moves to the end of a token that began with `head`, and returns whether it can end there. */
  #endsAt(at: number, head: number): boolean {
    this.at = at;
    return head === QUOTE || ((this.#classes[this.bytes[at] as number] as number) & ENDS) !== 0;
  }

  #string(from: number): number {
    const { bytes } = this;
    let at = from;
    for (let byte = bytes[at] as number; byte !== QUOTE; byte = bytes[++at] as number)
      if (!(byte >= SPACE && byte < DELETE) || byte === BACKSLASH) return NaN;
    this.at = at + 1;
    return this.#texts.of(bytes, from, at);
  }

  /** Reads a keyword, null or a boolean. */
  #word(start: number): number {
    const { bytes } = this;
    const from = this.isEdn && bytes[start] === COLON ? start + 1 : start;
    let at = from;
    while (this.#classes[bytes[at] as number] === LETTER) at++;
    if (at === from || !this.#endsAt(at, COLON)) return NaN;
    const isKeyword = from > start;
    if (isKeyword) return this.#texts.of(bytes, from, at);
    if (at - from > LONGEST_WORD) return NaN;
    // Any other word has the ID 0.
    return this.#words.of(bytes, from, at) || NaN;
  }
}

/** The number that the four bytes at `at` spell, or -1 if they are not all digits. */
export function fourDigits(view: DataView, at: number): number {
  const word = view.getInt32(at, true);
  // All four bytes are converted at once: first into digits, then into two pairs, then into one number.
  const digits = (word - 0x30303030) | 0;
  const pairs = (Math.imul(digits, 10) + (digits >>> 8)) & 0x00ff00ff;
  const number = (Math.imul(pairs, 100) + (pairs >>> 16)) & 0xffff;
  // A byte below "0" sets its top bit in `digits`, and one above "9" sets it in the sum.
  const areDigits = ((digits | (word + 0x46464646)) & 0x80808080) === 0;
  return areDigits ? number : -1;
}

const SLOT_BITS = 9;
/** How many numbers a slot holds. */
const SLOT_WIDTH = 5;
/** Three words of four bytes cover a phrase. */
const LONGEST_PHRASE = 12;

/**
 * Remembers what short runs of bytes meant, such as `"append"` or `nil`. A history repeats a few of them all the
 * time, and three comparisons then replace the reading of each byte. LONGEST_PHRASE bytes must follow any
 * offset.
 */
class Phrases {
  /** For each slot: the length, the meaning, and the first, middle and last four bytes. */
  readonly known = new Int32Array(SLOT_WIDTH << SLOT_BITS);

  /** Whether the phrase in this slot is at `at`. Then `known` has its length at `slot`, and its meaning after that. */
  has(slot: number, view: DataView, at: number): boolean {
    const { known } = this;
    const length = known[slot] as number;
    if (view.getInt32(at, true) !== known[slot + 2]) return false;
    if (length <= 4) return length > 0;
    return (
      view.getInt32(at + (length >> 1) - 2, true) === known[slot + 3] &&
      view.getInt32(at + length - 4, true) === known[slot + 4]
    );
  }

  learn(slot: number, view: DataView, from: number, to: number, meaning: number): void {
    const length = to - from;
    if (length > LONGEST_PHRASE) return;
    const { known } = this;
    known[slot] = length;
    known[slot + 1] = meaning;
    known[slot + 2] = view.getInt32(from, true);
    if (length <= 4) return;
    known[slot + 3] = view.getInt32(from + (length >> 1) - 2, true);
    known[slot + 4] = view.getInt32(to - 4, true);
  }
}

/** The slot of a phrase by its first bytes. */
function slotOf(view: DataView, at: number): number {
  return SLOT_WIDTH * (Math.imul(view.getInt32(at, true), 0x9e3779b1) >>> (32 - SLOT_BITS));
}
