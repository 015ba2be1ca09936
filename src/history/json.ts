import { exactNumber, ExactNumber } from './exact-number.js';

/** Nesting deeper than this is refused: a reader must not run out of stack. */
const MAX_DEPTH = 500;

/** Where a number may stand that a double cannot hold: one of 16 digits or more, or far from 1. */
const PERHAPS_INEXACT = /\d[\d.]{15}|\d[eE][+-]?\d{3}/;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const PLAIN_STRING = /"[^"\\\p{Cc}]*"/uy;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const BACKSLASH = 0x5c;
const SPACE = /[ \t\r\n]*/y;
const WORD = /true|false|null/y;

/**
 * The same as JSON.parse, but numbers that a double cannot hold stay exact (see ExactNumber), and nesting has a limit.
 * Throws an error, of any kind, if the text is not JSON.
 */
export function parseJson(text: string): unknown {
  return PERHAPS_INEXACT.test(text) || isPerhapsDeep(text) ? new JsonReader(text).all() : (JSON.parse(text) as unknown);
}

function isPerhapsDeep(text: string): boolean {
  return text.length > 2 * MAX_DEPTH && (text.match(/[[{]/g)?.length ?? 0) > MAX_DEPTH;
}

/** The same as JSON.stringify, but every number is exact, and what is no data is null. Throws what that throws. */
export function jsonOf(value: unknown): string {
  const text = JSON.stringify(value) ?? 'null';
  return PERHAPS_INEXACT.test(text) ? exactJsonOf(value) : text;
}

function exactJsonOf(value: unknown): string {
  if (value instanceof ExactNumber) return value.text;
  if (value === null || typeof value !== 'object' || 'toJSON' in value) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(exactJsonOf).join(',')}]`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${exactJsonOf(field)}`).join(',')}}`;
}

/** Where a text stops being JSON. */
export class JsonStop extends Error {
  constructor(
    /** In UTF-16 units, from 0. */
    readonly offset: number,
    readonly expected: string,
  ) {
    super(expected);
  }
}

/** Reads a text of JSON. Grammar: RFC 8259. */
export class JsonReader {
  #at = 0;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** The value of the whole text. Throws JsonStop. */
  all(): unknown {
    const value = this.#value(0);
    this.#skip(SPACE);
    if (this.#at < this.#text.length) this.#fail('the end of the line');
    return value;
  }

  #value(depth: number): unknown {
    this.#skip(SPACE);
    if (depth > MAX_DEPTH) this.#fail(`nesting of at most ${MAX_DEPTH} levels`);
    switch (this.#text[this.#at]) {
      case '{':
        // As JSON.parse does it: of two fields of one name the last counts, and none of them is a prototype.
        return Object.fromEntries(this.#items('}', () => this.#member(depth)));
      case '[':
        return this.#items(']', () => this.#value(depth + 1));
      case '"':
        return this.#string('a string');
      default: {
        const number = this.#skip(NUMBER);
        return number === undefined
          ? (JSON.parse(this.#skip(WORD) ?? this.#fail('a value')) as unknown)
          : exactNumber(number);
      }
    }
  }

  /** What stands between brackets. */
  #items<T>(close: string, item: () => T): T[] {
    const items: T[] = [];
    this.#at++;
    this.#skip(SPACE);
    if (this.#take(close)) return items;
    do items.push(item());
    while ((this.#skip(SPACE), this.#take(',')));
    if (!this.#take(close)) this.#fail(`"," or "${close}"`);
    return items;
  }

  #member(depth: number): readonly [string, unknown] {
    this.#skip(SPACE);
    const name = this.#string('a name in double quotes');
    this.#skip(SPACE);
    if (!this.#take(':')) this.#fail('":"');
    return [name, this.#value(depth + 1)];
  }

  #string(expected: string): string {
    const plain = this.#skip(PLAIN_STRING);
    if (plain !== undefined) return plain.slice(1, -1);
    const start = this.#at;
    if (!this.#take('"')) this.#fail(expected);
    while (!this.#take('"')) {
      const unit = this.#text.charCodeAt(this.#at);
      if (Number.isNaN(unit)) this.#fail('the closing quote of a string');
      if (unit < 0x20) this.#fail('no control character in a string');
      if (unit !== BACKSLASH) this.#at++;
      else if (this.#skip(ESCAPE) === undefined) this.#fail('an escape such as \\n or \\u00e9');
    }
    return JSON.parse(this.#text.slice(start, this.#at)) as string;
  }

  #fail(expected: string): never {
    throw new JsonStop(this.#at, expected);
  }

  #take(character: string): boolean {
    if (this.#text[this.#at] !== character) return false;
    this.#at++;
    return true;
  }

  /** What the pattern matches here, undefined if nothing. */
  #skip(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    if (found !== undefined) this.#at += found.length;
    return found;
  }
}
