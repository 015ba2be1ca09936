import type { FaultlineError } from '../../../src/errors.js';
import { canonical } from '../../../src/history/canonical.js';
import {
  atomOf,
  characterOf,
  endsToken,
  isBlank,
  EdnName,
  fieldName,
  hasOmission,
  isMap,
  OMITTED,
  plain,
  sorted,
  type EdnMap,
  type EdnValue,
} from './edn-atoms.js';
import { formatError, Places, type Place } from './text-error.js';

export { EdnName, plain, type EdnMap, type EdnValue } from './edn-atoms.js';

const HINT = 'The text must be EDN as Jepsen writes it: a vector of maps, or one map after the other.';
/** Why a part of a value is missing, and the remedy. */
type Omission = readonly [message: string, hint: string];
const PRINT_LIMIT: Omission = [
  'a print limit has cut off part of this value',
  'Clojure prints "..." or "#" for what exceeds *print-length* or *print-level*. Write the history again with both ' +
    'set to nil.',
];
const JAVA_ARRAY: Omission = [
  'this value has the address of a Java array in place of its contents',
  'Have the client turn arrays into strings or vectors before it records them.',
];
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', '"': '"', '\\': '\\' };
const SYMBOLIC: readonly string[] = ['Inf', '-Inf', 'NaN'];
const [SEMICOLON, HASH, UNDERSCORE, QUOTE, BACKSLASH] = [0x3b, 0x23, 0x5f, 0x22, 0x5c];

/** Maximum nesting depth. */
const MAX_DEPTH = 500;
/** The longest JSON text of a key that is a collection. Its escapes double with each level of nested keys. */
const MAX_KEY = 2 ** 20;

/** Thrown when a chunk ends inside a form and more input may follow. */
export class EdnIncomplete extends Error {}

/** The context of a chunk of input. */
export interface Piece {
  /** The name of the input in error messages. */
  readonly source: string;
  /** Whether more input follows this chunk. */
  readonly more?: boolean;
  /** The position where the chunk starts. */
  readonly begins?: Required<Place>;
}

/** Reads forms one at a time from a text or chunk. Throws EdnIncomplete if a form continues in the next chunk. */
export class EdnReader {
  /** The offset of the next form, or of the whitespace before it. */
  at = 0;
  readonly #text: string;
  readonly #source: string;
  readonly #more: boolean;
  readonly #places: Places;
  #depth = 0;
  #omission: Omission | undefined;

  constructor(text: string, { source, more = false, begins = { line: 1, column: 1 } }: Piece) {
    this.#text = text;
    this.#source = source;
    this.#more = more;
    this.#places = new Places(text, begins);
  }

  /** Skips whitespace, commas, comments and discarded forms. Returns the next character, or undefined at the end. */
  peek(): string | undefined {
    const text = this.#text;
    for (;;) {
      const code = text.charCodeAt(this.at);
      if (isBlank(code)) this.at++;
      else if (code === SEMICOLON) {
        const end = text.indexOf('\n', this.at);
        if (end < 0 && this.#more) throw this.#cut();
        this.at = end < 0 ? text.length : end + 1;
      } else if (code === HASH && text.charCodeAt(this.at + 1) === UNDERSCORE) {
        this.at += 2;
        this.#required('a form after #_');
      } else if (code === HASH && this.#more && this.at + 1 === text.length) throw this.#cut();
      else return text[this.at];
    }
  }

  /** Reads the next form. Call `peek` first to make sure that there is one. Rejects a value that is not whole. */
  next(): EdnValue {
    const character = this.peek() ?? '';
    const start = this.at;
    const form = this.#form(character);
    if (this.#omission && hasOmission(checkedPartOf(form)))
      throw this.error(this.#omission[0], start, this.#omission[1]);
    this.#omission = undefined;
    return form;
  }

  /** Creates a FaultlineError `history-format` (usage) for an offset. */
  error(message: string, offset = this.at, hint = HINT): FaultlineError {
    return formatError(this.#source, this.placeAt(offset), message, hint);
  }

  /** Line and column of an offset. */
  placeAt(offset: number): Required<Place> {
    return this.#places.of(offset);
  }

  /** Creates the error for input that ends inside a form. */
  #cut(error?: () => FaultlineError): Error {
    if (this.#more) return new EdnIncomplete('more input is needed');
    return error?.() ?? this.error('the text ends within a form', this.#text.length);
  }

  #form(character: string): EdnValue {
    switch (character) {
      case '{':
        return this.#map();
      case '[':
        return this.#sequence(']');
      case '(':
        return this.#sequence(')');
      case '"':
        return this.#string();
      case '\\':
        return this.#character();
      case '#':
        return this.#dispatch();
      case ']':
      case ')':
      case '}':
        throw this.error(`unexpected "${character}"`);
      case '^':
        this.at++;
        this.#required('metadata after ^');
        return this.#required('a form after its metadata');
      default:
        return this.#atom();
    }
  }

  #dispatch(): EdnValue {
    const start = this.at;
    const next = this.#text[++this.at];
    if (next === undefined) throw this.#cut();
    if (next === '{') return sorted(this.#sequence('}'));
    if (next === '"') return this.#upTo(/\\[^]|(")/g, 'a regular expression');
    // Before version 1.7, Clojure printed objects as #<Class text>.
    if (next === '<') return this.#upTo(/(>)(?=[\s,\])}]|$)/g, '"#<"');
    if (next === '^') return this.#form(next);
    if (next === "'") return new EdnName(`#${this.#token()}`);
    if (/[\s,\])}]/.test(next)) return this.#omitted();
    if (next === '#') {
      this.at++;
      const name = this.#token();
      if (!SYMBOLIC.includes(name))
        throw this.error(`"##${name}" is not a number: expected ##Inf, ##-Inf or ##NaN`, start);
      return new EdnName(`##${name}`);
    }
    const tag = this.#token();
    if (tag.startsWith(':') && this.peek() === '{') return this.#map(tag.replace(/^:+/, ''));
    const form = this.#required('a form after the tag');
    if (tag === 'uuid' && typeof form === 'string') return form.toLowerCase();
    if (tag !== 'object' || !Array.isArray(form) || form.length !== 3) return form;
    if (typeof form[2] === 'string' && /^\[[\w.;$[]+@[\da-f]+$/.test(form[2])) return this.#omitted(JAVA_ARRAY);
    // In #object[class address text], equal objects have different addresses.
    return (form as readonly EdnValue[]).toSpliced(1, 1);
  }

  /** Returns the text between the next character and the first match of `end` that has a group. */
  #upTo(end: RegExp, what: string): string {
    const start = this.at;
    end.lastIndex = start + 1;
    for (let found = end.exec(this.#text); found !== null; found = end.exec(this.#text)) {
      if (found[1] === undefined || (this.#more && end.lastIndex === this.#text.length)) continue;
      this.at = end.lastIndex;
      return this.#text.slice(start + 1, found.index);
    }
    throw this.#cut(() => this.error(`${what} is not closed`, start - 1));
  }

  #omitted(why = PRINT_LIMIT): EdnValue {
    this.#omission = why;
    return OMITTED;
  }

  #sequence(close: string): readonly EdnValue[] {
    const start = this.at++;
    if (++this.#depth > MAX_DEPTH) throw this.error(`nested deeper than ${MAX_DEPTH} levels`);
    const items: EdnValue[] = [];
    for (;;) {
      const character = this.peek();
      if (character === undefined) throw this.#cut(() => this.error(`not closed by "${close}"`, start));
      if (character === close) break;
      if (character === ')' || character === ']' || character === '}')
        throw this.error(`not closed by "${close}", found "${character}"`);
      items.push(this.#form(character));
    }
    this.at++;
    this.#depth--;
    return items;
  }

  #map(namespace?: string): EdnMap {
    const start = this.at;
    const items = [...this.#sequence('}')];
    if (items.length % 2 === 1 && items.at(-1) === OMITTED) items.push(OMITTED);
    if (items.length % 2 === 1) throw this.error('a map with a key but no value', start);
    const keys = items.filter((_, i) => i % 2 === 0);
    const names = keys.map((key) => fieldName(key, namespace));
    if (names.some((name, i) => name.length > MAX_KEY && typeof keys[i] !== 'string'))
      throw this.error('the key of a map is too large', start);
    const taken = new Set(names.filter((_, i) => typeof keys[i] !== 'string'));
    const entries = new Map<string, EdnValue>();
    for (const [i, bare] of names.entries()) {
      // Beside :a or 1, the key "a" or "1" keeps its quotes.
      const name = typeof keys[i] === 'string' && taken.has(bare) ? JSON.stringify(bare) : bare;
      const [item = null, earlier] = [items[2 * i + 1], entries.get(name)];
      if (earlier !== undefined && earlier !== OMITTED && canonical(plain(earlier)) !== canonical(plain(item)))
        throw this.error(`a map has two values for the key ${name}`, start, 'Remove one of them.');
      entries.set(name, this.#omission && hasOmission(keys[i] ?? null) ? OMITTED : item);
    }
    return { kind: 'map', entries };
  }

  #string(): string {
    const text = this.#text;
    const start = this.at++;
    let out = '';
    for (let from = this.at; ;) {
      const code = text.charCodeAt(this.at);
      if (Number.isNaN(code)) throw this.#cut(() => this.error('unterminated string', start));
      if (code === QUOTE) return out + text.slice(from, this.at++);
      if (code !== BACKSLASH) {
        this.at++;
        continue;
      }
      out += text.slice(from, this.at) + this.#escape();
      from = this.at;
    }
  }

  #escape(): string {
    const start = this.at;
    const escape = this.#text[start + 1];
    if (escape === undefined || (escape === 'u' && this.#more && start + 6 > this.#text.length)) throw this.#cut();
    const [code, hex] = /^(?:u([0-9a-fA-F]{4})|[0-7]{1,3})/.exec(this.#text.slice(start + 1, start + 6)) ?? [];
    const meant = code === undefined ? ESCAPES[escape] : String.fromCharCode(parseInt(hex ?? code, hex ? 16 : 8));
    if (meant === undefined) throw this.error(`unknown escape "\\${escape}" in a string`, start);
    this.at += 1 + (code ?? escape).length;
    return meant;
  }

  #character(): string {
    const start = this.at++;
    const first = this.#text[this.at];
    if (first === undefined) throw this.#cut();
    this.at++;
    const name = first + (endsToken(first.charCodeAt(0)) ? '' : this.#token());
    const meant = characterOf(name);
    if (meant === undefined) throw this.error(`unknown character "\\${name}"`, start);
    return meant;
  }

  #atom(): EdnValue {
    const start = this.at;
    const token = this.#token();
    const value = atomOf(token);
    if (value !== undefined) return value === OMITTED ? this.#omitted() : value;
    const hint = /^[+-]?0\d+$/.test(token) ? 'In Clojure, a leading zero makes a number octal. Remove it.' : HINT;
    throw this.error(`"${token.slice(0, 60)}" is not a number`, start, hint);
  }

  #token(): string {
    const text = this.#text;
    const start = this.at;
    let at = start;
    while (at < text.length && !endsToken(text.charCodeAt(at))) at++;
    this.at = at;
    // The token may continue in the next chunk.
    if (at === text.length && this.#more) throw this.#cut();
    return text.slice(start, at);
  }

  #required(what: string): EdnValue {
    if (++this.#depth > MAX_DEPTH) throw this.error(`nested deeper than ${MAX_DEPTH} levels`);
    const character = this.peek();
    if (character === undefined) throw this.#cut(() => this.error(`${what} is missing`));
    if (character === ')' || character === ']' || character === '}') throw this.error(`${what} is missing`);
    const form = this.#form(character);
    this.#depth--;
    return form;
  }
}

/** The part of an event or value that a verdict depends on. Errors and the values of a nemesis may be incomplete. */
function checkedPartOf(form: EdnValue): EdnValue {
  if (!isMap(form) || !form.entries.has('process') || form.entries.has(OMITTED.text)) return form;
  const [process, ...checked] = ['process', 'key', 'value'].map((name) => form.entries.get(name) ?? null);
  return plain(process ?? null) === 'nemesis' ? null : checked;
}
