import type { Codes } from '../../../src/history/transactions/codes.js';
import {
  BACKSLASH,
  COLON,
  COMMA,
  DELETE,
  HASH,
  isDigit,
  LIST,
  LIST_END,
  MAP,
  MAP_END,
  MINUS,
  QUOTE,
  ROUND,
  ROUND_END,
  SEMICOLON,
  SPACE,
  ZERO,
} from '../ascii.js';
import { LONGEST_SEGMENT } from './segments.js';
import { TextCache } from './text-cache.js';

/** Integers of up to this many digits are exact as doubles. */
export const EXACT_DIGITS = 15;
/** And these fit into 32 bits. */
export const NARROW_DIGITS = 9;
/** A deeper value is left to the full parser, which counts the levels of the whole event. */
const MAX_DEPTH = 100;
const NONE = -1;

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

/** Parses one value by itself. Returns undefined if it is malformed, or if only its whole event can be parsed. */
export type ParseValue = (text: string) => unknown;

/**
 * Reads the values of JSON and EDN from bytes, as their `Codes`. It knows integers, plain ASCII strings, keywords, null
 * and booleans. Of any other value it finds the end, and has it parsed unless it has met the same bytes recently. NaN
 * means that the event needs the full parser.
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
  readonly #parse: ParseValue;
  readonly #texts: TextCache;
  readonly #words: TextCache;
  /** The codes of parsed values: of those that are not lists, and of any. */
  readonly #scalars: TextCache;
  readonly #items: TextCache;
  /** Has 0 for a value that is well-formed. */
  readonly #unread: TextCache;
  readonly #recent = new Phrases();

  constructor(syntax: Syntax, codes: Codes, parse: ParseValue) {
    this.#parse = parse;
    this.isEdn = syntax === 'edn';
    this.#separator = this.isEdn ? SPACE : COMMA;
    for (let byte = 0; byte < DELETE; byte++) {
      const character = String.fromCharCode(byte);
      if (BLANKS[syntax].includes(character)) this.#classes[byte] = BLANK | ENDS;
      else if (',]}'.includes(character)) this.#classes[byte] = ENDS;
      else if (WORD_CHARACTER.test(character)) this.#classes[byte] = LETTER;
    }
    const words = new Map([[this.isEdn ? 'nil' : 'null', null], ['true', true] as const, ['false', false]]);
    this.#texts = new TextCache((text) => codes.codeOf(text));
    this.#words = new TextCache((text) => (words.has(text) ? codes.codeOf(words.get(text)) : NaN));
    this.#scalars = this.cacheOf((value) => (Array.isArray(value) ? NaN : codes.codeOf(value)));
    this.#items = this.cacheOf((value) => codes.codeOf(value));
    this.#unread = this.cacheOf(() => 0);
  }

  /** A cache for `parsed`, of what `numberOf` makes of a value. */
  cacheOf(numberOf: (value: unknown) => number): TextCache {
    return new TextCache((text) => {
      const value = this.#parse(text);
      // Null and booleans are part of a record's shape. Here they come from a tagged form such as `#tag nil`.
      const isConstant = value === null || typeof value === 'boolean';
      return value === undefined || isConstant ? NaN : numberOf(value);
    });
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

  /** Reads the name of a field. Returns undefined if it needs the full parser. */
  name(): string | undefined {
    if (this.peek() !== (this.isEdn ? COLON : QUOTE)) return undefined;
    const name = this.data() as string | undefined;
    return this.isEdn || this.take(COLON) ? name : undefined;
  }

  /** Reads any value but a list, and returns its code or NaN. */
  scalar(): number {
    const head = this.peek();
    const { at } = this;
    if (isDigit(head)) {
      const natural = this.#natural();
      return natural >= 0 ? natural : this.#parsedScalar(at);
    }
    const { known } = this.#recent;
    const slot = slotOf(this.view, at);
    const isKnown = this.#recent.has(slot, this.view, at) && this.#endsAt(at + (known[slot] as number), head);
    return isKnown ? (known[slot + 1] as number) : this.#unknownScalar(at, slot);
  }

  /** Reads any value, and returns its code or NaN. */
  item(): number {
    return this.peek() === LIST ? this.parsed(this.#items) : this.scalar();
  }

  /** Skips a value without decoding it. Returns 0, or NaN if it is malformed. */
  ignore(): number {
    const { at } = this;
    const end = this.bytes[at] === QUOTE ? this.#endOfPlainString(at + 1) : NONE;
    if (end === NONE) return this.parsed(this.#unread);
    this.at = end + 1;
    return 0;
  }

  /** Reads the value at `at` through a cache from `cacheOf`. */
  parsed(cache: TextCache): number {
    const { at: from } = this;
    const to = this.#endOfValue(from);
    if (to === NONE) return NaN;
    this.at = to;
    return cache.of(this, from, to);
  }

  /** Reads a value as data. Returns undefined if it needs the full parser. */
  data(): unknown {
    this.peek();
    const { at: from } = this;
    const to = this.#endOfValue(from);
    if (to === NONE) return undefined;
    this.at = to;
    return this.#parse(this.bytes.toString('utf8', from, to));
  }

  /** Reads a scalar that is neither a natural number nor a recent phrase. */
  #unknownScalar(from: number, slot: number): number {
    const head = this.bytes[from];
    if (head === MINUS) {
      this.at = from + 1;
      const magnitude = this.#natural();
      return magnitude >= 0 ? 0 - 2 * magnitude : this.#parsedScalar(from);
    }
    const code = head === QUOTE ? this.#string(from + 1) : this.#word(from);
    if (Number.isNaN(code)) return this.#parsedScalar(from);
    this.#recent.learn(slot, this.view, from, this.at, code);
    return code;
  }

  #parsedScalar(from: number): number {
    this.at = from;
    const code = this.parsed(this.#scalars);
    if (Math.abs(code) >= 2 ** 31) this.hasWide = true;
    return code;
  }

  /** Reads a natural number that is exact as a double, or returns NaN. */
  #natural(): number {
    const { bytes, at: from } = this;
    let at = from;
    let value = 0;
    for (let digit = (bytes[at] as number) - ZERO; digit >= 0 && digit <= 9; digit = (bytes[++at] as number) - ZERO)
      value = value * 10 + digit;
    const digits = at - from;
    const hasLeadingZero = digits > 1 && bytes[from] === ZERO;
    if (digits === 0 || digits > EXACT_DIGITS || hasLeadingZero || !this.#endsAt(at, ZERO)) return NaN;
    if (digits > NARROW_DIGITS) this.hasWide = true;
    return value;
  }

  /** Reads a natural number of any length. Returns NaN if a double does not hold it. */
  longNumber(): number {
    const { bytes, at: from } = this;
    while (isDigit(bytes[this.at] as number)) this.at++;
    const value = bytes[from] === ZERO ? NaN : Number(bytes.toString('latin1', from, this.at));
    return value <= Number.MAX_SAFE_INTEGER ? value : NaN;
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
    const to = this.#endOfPlainString(from);
    if (to === NONE) return NaN;
    this.at = to + 1;
    return this.#texts.of(this, from, to);
  }

  /** The offset of the next quote, or NONE unless all before it is plain ASCII. */
  #endOfPlainString(from: number): number {
    const { bytes } = this;
    let at = from;
    for (let byte = bytes[at] as number; byte !== QUOTE; byte = bytes[++at] as number)
      if (!(byte >= SPACE && byte < DELETE) || byte === BACKSLASH) return NONE;
    return at;
  }

  /** Reads a keyword, null or a boolean. */
  #word(start: number): number {
    const { bytes } = this;
    const from = this.isEdn && bytes[start] === COLON ? start + 1 : start;
    let at = from;
    while (this.#classes[bytes[at] as number] === LETTER) at++;
    if (at === from || !this.#endsAt(at, COLON)) return NaN;
    const isKeyword = from > start;
    return (isKeyword ? this.#texts : this.#words).of(this, from, at);
  }

  /** The offset after the value at `from`, or NONE. Whether it is well-formed is for the parser to say. */
  #endOfValue(from: number): number {
    const { bytes } = this;
    const start = bytes[from] === HASH ? this.#afterTag(from) : from;
    const head = bytes[start] as number;
    if (head === QUOTE) return endOfString(bytes, start);
    if (opens(head)) return this.#endOfCollection(start);
    let at = start;
    for (; ((this.#classes[bytes[at] as number] as number) & ENDS) === 0; at++)
      if (!isOrdinary(bytes[at] as number)) return NONE;
    return at > start ? at : NONE;
  }

  /** Passes over a tag such as `#uuid`, and the space after it. */
  #afterTag(from: number): number {
    const { bytes } = this;
    let at = from + 1;
    while (this.#classes[bytes[at] as number] === LETTER) at++;
    return bytes[at] === SPACE ? at + 1 : at;
  }

  #endOfCollection(from: number): number {
    const { bytes } = this;
    let depth = 0;
    let at = from;
    do {
      const byte = bytes[at] as number;
      // Commas and digits are most of a list.
      if (byte >= COMMA && byte <= COLON) {
        at++;
        continue;
      }
      if (opens(byte)) depth++;
      else if (closes(byte)) depth--;
      else if (!isOrdinary(byte) && ((this.#classes[byte] as number) & BLANK) === 0) return NONE;
      at = byte === QUOTE ? endOfString(bytes, at) : at + 1;
      if (at === NONE || depth > MAX_DEPTH) return NONE;
    } while (depth > 0);
    return at;
  }
}

const opens = (byte: number): boolean => byte === MAP || byte === LIST || byte === ROUND;
const closes = (byte: number): boolean => byte === MAP_END || byte === LIST_END || byte === ROUND_END;
/** A control character may be the end of the input, and brackets do not count in the comments and characters of EDN. */
const isOrdinary = (byte: number): boolean => byte >= SPACE && byte !== SEMICOLON && byte !== BACKSLASH;

/** The offset after the string that opens at `from`, or NONE if it has a control character. */
function endOfString(bytes: Buffer, from: number): number {
  let at = from + 1;
  for (; bytes[at] !== QUOTE; at++) {
    if (bytes[at] === BACKSLASH) at++;
    if ((bytes[at] as number) < SPACE) return NONE;
  }
  return at + 1;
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
