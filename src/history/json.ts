import { exactNumber, ExactNumber } from './exact-number.js';

/** Deeper nesting is rejected to avoid a stack overflow. */
export const MAX_DEPTH = 500;

/** Matches numbers that a double might not hold, because they have 16 or more digits or a large exponent. */
const PERHAPS_INEXACT = /\d[\d.]{15}|\d[eE][+-]?\d{3}/;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
/** The time to convert an exponent grows faster than its length. */
const LONG_EXPONENT = /[eE][+-]?\d{1001}/;
/** With the flag `u`, a long string would overflow the stack. */
const PLAIN_STRING = /"[ !#-[\]-\uffff]*"/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SPACE = /[ \t\r\n]*/y;
const WORD = /true|false|null/y;

/**
 * Like JSON.parse, but keeps all numbers exact (see ExactNumber) and limits nesting. Throws an error of unspecified
 * type if the text is not JSON.
 */
export function parseJson(text: string): unknown {
  return PERHAPS_INEXACT.test(text) || isPerhapsDeep(text) ? new JsonReader(text).all() : (JSON.parse(text) as unknown);
}

/** A name that an object has twice, with different values. */
export interface RepeatedField {
  readonly name: string;
  /** Where the second one begins, from 0, in UTF-16 code units. */
  readonly offset: number;
}

/**
 * Finds a field, at any depth, whose value the parser has dropped for another of the same name. `parsed` is what the
 * text was parsed to. The text is read again only if it may have more fields than that value.
 */
export function repeatedFieldIn(text: string, parsed: unknown): RepeatedField | undefined {
  if (maxFieldsIn(text) <= fieldsOf(parsed)) return undefined;
  const reader = new JsonReader(text);
  reader.all();
  return reader.repeated;
}

/** The colon of a field follows a quote or a blank, unlike those of a date. */
function maxFieldsIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf(':'); at >= 0; at = text.indexOf(':', at + 1))
    if (text.charCodeAt(at - 1) <= QUOTE) count++;
  return count;
}

function fieldsOf(value: unknown): number {
  if (typeof value !== 'object' || value === null || value instanceof ExactNumber) return 0;
  let count = 0;
  if (Array.isArray(value)) for (const item of value) count += fieldsOf(item);
  else for (const name in value) count += 1 + fieldsOf(value[name as keyof object]);
  return count;
}

function isPerhapsDeep(text: string): boolean {
  if (text.length <= 2 * MAX_DEPTH) return false;
  let opened = 0;
  for (const bracket of '[{') {
    for (let at = text.indexOf(bracket); at >= 0; at = text.indexOf(bracket, at + 1)) {
      opened++;
      if (opened > MAX_DEPTH) return true;
    }
  }
  return false;
}

/** Like JSON.stringify, including its errors, but writes numbers exactly and returns "null" instead of undefined. */
export function jsonOf(value: unknown): string {
  const text = JSON.stringify(value) ?? 'null';
  return PERHAPS_INEXACT.test(text) ? JSON.stringify(value, withExactNumbers) : text;
}

/** A replacer gets what `toJSON` has returned, so it looks at the field itself. */
function withExactNumbers(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  const field = this[name];
  return field instanceof ExactNumber ? JSON.rawJSON(field.text) : value;
}

/** What a `JsonStop` expects after a whole value. */
export const END_OF_LINE = 'the end of the line';

/** A JSON syntax error and its position. */
export class JsonStop extends Error {
  constructor(
    /** The zero-based offset in UTF-16 code units. */
    readonly offset: number,
    readonly expected: string,
  ) {
    super(expected);
  }
}

/**
 * A JSON parser that follows RFC 8259. JSON.parse hides repeated fields and the position of many errors, and is slower
 * with a reviver. The package lossless-json builds strings by characters, which is slow for large values.
 */
export class JsonReader {
  /** The first field that has replaced a different value. */
  repeated: RepeatedField | undefined;
  #at = 0;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** Parses the whole text. Throws JsonStop. */
  all(): unknown {
    const value = this.#value(0);
    this.#skip(SPACE);
    if (this.#at < this.#text.length) this.#fail(END_OF_LINE);
    return value;
  }

  #value(depth: number): unknown {
    this.#skip(SPACE);
    if (depth > MAX_DEPTH) this.#fail(`nesting of at most ${MAX_DEPTH} levels`);
    switch (this.#text[this.#at]) {
      case '{':
        return this.#object(depth);
      case '[':
        return this.#array(depth);
      case '"':
        return this.#string('a string');
      default: {
        const number = this.#skip(NUMBER);
        if (number !== undefined && LONG_EXPONENT.test(number)) this.#fail('an exponent of at most 1,000 digits');
        return number === undefined
          ? (JSON.parse(this.#skip(WORD) ?? this.#fail('a value')) as unknown)
          : exactNumber(number);
      }
    }
  }

  #array(depth: number): unknown[] {
    const items: unknown[] = [];
    this.#items(']', () => items.push(this.#value(depth + 1)));
    return items;
  }

  #object(depth: number): Record<string, unknown> {
    const fields: Record<string, unknown> = {};
    this.#items('}', () => this.#addField(fields, depth));
    return fields;
  }

  /** Parses comma-separated items up to the closing bracket. */
  #items(close: string, readItem: () => unknown): void {
    this.#at++;
    this.#skip(SPACE);
    if (this.#take(close)) return;
    do readItem();
    while ((this.#skip(SPACE), this.#take(',')));
    if (!this.#take(close)) this.#fail(`"," or "${close}"`);
  }

  /** As in JSON.parse, the last field of a name wins, and `__proto__` is an ordinary name. */
  #addField(fields: Record<string, unknown>, depth: number): void {
    this.#skip(SPACE);
    const offset = this.#at;
    const name = this.#string('a name in double quotes');
    this.#skip(SPACE);
    if (!this.#take(':')) this.#fail('":"');
    const value = this.#value(depth + 1);
    if (this.repeated === undefined && Object.hasOwn(fields, name) && jsonOf(fields[name]) !== jsonOf(value))
      this.repeated = { name, offset };
    if (name !== '__proto__') fields[name] = value;
    else Object.defineProperty(fields, name, { value, enumerable: true, writable: true, configurable: true });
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
    // PowerShell's >> appends UTF-16 to a file in UTF-8, and no editor shows its NUL bytes.
    throw new JsonStop(this.#at, this.#text[this.#at] === '\0' ? 'UTF-8 text, but found a NUL byte' : expected);
  }

  #take(character: string): boolean {
    if (this.#text[this.#at] !== character) return false;
    this.#at++;
    return true;
  }

  /** Consumes and returns a match at the current position, if there is one. */
  #skip(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    if (found !== undefined) this.#at += found.length;
    return found;
  }
}
