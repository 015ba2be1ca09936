import type { FaultlineError } from '../../../src/errors.js';
import { canonical } from '../../../src/history/canonical.js';
import { BACKSLASH, HASH, QUOTE, SEMICOLON } from '../ascii.js';
import {
  atomOf,
  characterOf,
  endsToken,
  isBlank,
  EdnName,
  fieldName,
  hasOmission,
  isMap,
  limitExceededBy,
  OMITTED,
  plain,
  sorted,
  type EdnMap,
  type EdnValue,
} from './edn-atoms.js';
import { formatError, Places, type Place } from './text-error.js';

export { EdnName, plain, type EdnValue } from './edn-atoms.js';

const HINT = 'The text must be EDN as Jepsen writes it: a vector of maps, or one map after the other.';
/** Why a part of a value is missing, and the remedy. */
interface Omission {
  readonly message: string;
  readonly hint: string;
}
const PRINT_LIMIT: Omission = {
  message: 'a print limit has cut off part of this value',
  hint:
    'Clojure prints "..." or "#" for what exceeds *print-length* or *print-level*. Write the history again with both ' +
    'set to nil.',
};
const JAVA_ARRAY: Omission = {
  message: 'this value has the address of a Java array in place of its contents',
  hint: 'Have the client turn arrays into strings or vectors before it records them.',
};
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', '"': '"', '\\': '\\' };
const SYMBOLIC: readonly string[] = ['Inf', '-Inf', 'NaN'];
const UNDERSCORE = 0x5f;

/** Its group matches the quote that ends `#"..."`. The rest passes over escapes. */
const END_OF_REGEX = /\\[^]|(")/g;
/** Its group matches the bracket that ends `#<...>`. */
const END_OF_OBJECT = /(>)(?=[\s,\])}]|$)/g;
const ENDS_FORM = /[\s,\])}]/;
const LEADING_COLONS = /^:+/;
/** How Java prints an array: `[B@1b6d3586`. */
const ARRAY_ADDRESS = /^\[[\w.;$[]+@[\da-f]+$/;
/** After a backslash in a string: `u00e9` or `351`. The group has the hexadecimal digits. */
const NUMERIC_ESCAPE = /^(?:u([0-9a-fA-F]{4})|[0-7]{1,3})/;
const LEADING_ZERO = /^[+-]?0\d+$/;

/** Maximum nesting depth. */
const MAX_DEPTH = 500;
/** The longest JSON text of a key that is a collection. Its escapes double with each level of nested keys. */
export const MAX_KEY = 2 ** 20;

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
      else if (code === SEMICOLON) this.#skipComment();
      else if (code !== HASH) return text[this.at];
      else if (text.charCodeAt(this.at + 1) === UNDERSCORE) this.#skipDiscarded();
      // The next chunk may begin with an underscore.
      else if (this.#more && this.at + 1 === text.length) throw this.#cut();
      else return '#';
    }
  }

  /** Reads the next form. Call `peek` first to make sure that there is one. Rejects a value that is not whole. */
  next(): EdnValue {
    const character = this.peek() ?? '';
    const start = this.at;
    const form = this.#form(character);
    if (this.#omission && hasOmission(checkedPartOf(form)))
      throw this.error(this.#omission.message, start, this.#omission.hint);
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

  #skipComment(): void {
    const end = this.#text.indexOf('\n', this.at);
    if (end < 0 && this.#more) throw this.#cut();
    this.at = end < 0 ? this.#text.length : end + 1;
  }

  #skipDiscarded(): void {
    this.at += 2;
    this.#required('a form after #_');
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

  /** Reads a form that begins with `#`. */
  #dispatch(): EdnValue {
    const start = this.at++;
    const next = this.#text[this.at];
    switch (next) {
      case undefined:
        throw this.#cut();
      case '{':
        return sorted(this.#sequence('}'));
      case '"':
        return this.#upTo(END_OF_REGEX, 'a regular expression');
      // Before version 1.7, Clojure printed objects as #<Class text>.
      case '<':
        return this.#upTo(END_OF_OBJECT, '"#<"');
      case '^':
        return this.#form(next);
      case "'":
        return new EdnName(`#${this.#token()}`);
      case '#':
        return this.#symbolicNumber(start);
      default:
        return ENDS_FORM.test(next) ? this.#omitted() : this.#tagged();
    }
  }

  #symbolicNumber(start: number): EdnValue {
    this.at++;
    const name = this.#token();
    if (SYMBOLIC.includes(name)) return new EdnName(`##${name}`);
    throw this.error(`"##${name}" is not a number: expected ##Inf, ##-Inf or ##NaN`, start);
  }

  /** Reads `#tag form` as the form, or `#:namespace{...}` as a map with qualified keys. */
  #tagged(): EdnValue {
    const tag = this.#token();
    if (tag.startsWith(':') && this.peek() === '{') return this.#map(tag.replace(LEADING_COLONS, ''));
    const form = this.#required('a form after the tag');
    if (tag === 'uuid' && typeof form === 'string') return form.toLowerCase();
    const isJavaObject = tag === 'object' && Array.isArray(form) && form.length === 3;
    return isJavaObject ? this.#javaObject(form as readonly EdnValue[]) : form;
  }

  /** Drops the address from `#object[class address text]`, because equal objects have different addresses. */
  #javaObject(parts: readonly EdnValue[]): EdnValue {
    const text = parts[2];
    if (typeof text === 'string' && ARRAY_ADDRESS.test(text)) return this.#omitted(JAVA_ARRAY);
    return parts.toSpliced(1, 1);
  }

  /** Returns the text between the next character and the first match of `end` that has a group. */
  #upTo(end: RegExp, formName: string): string {
    const start = this.at;
    end.lastIndex = start + 1;
    for (let match = end.exec(this.#text); match !== null; match = end.exec(this.#text)) {
      const mayGoOn = this.#more && end.lastIndex === this.#text.length;
      if (match[1] === undefined || mayGoOn) continue;
      this.at = end.lastIndex;
      return this.#text.slice(start + 1, match.index);
    }
    throw this.#cut(() => this.error(`${formName} is not closed`, start - 1));
  }

  #omitted(why = PRINT_LIMIT): EdnValue {
    this.#omission = why;
    return OMITTED;
  }

  #sequence(close: string): EdnValue[] {
    const start = this.at++;
    this.#descend();
    const items: EdnValue[] = [];
    for (;;) {
      const character = this.peek();
      if (character === undefined) throw this.#cut(() => this.error(`not closed by "${close}"`, start));
      if (character === close) break;
      if (isClosing(character)) throw this.error(`not closed by "${close}", found "${character}"`);
      items.push(this.#form(character));
    }
    this.at++;
    this.#depth--;
    return items;
  }

  #map(namespace?: string): EdnMap {
    const start = this.at;
    const items = this.#sequence('}');
    if (items.length % 2 === 1) {
      // A print limit leaves a single "..." in place of the last entries.
      if (items.at(-1) !== OMITTED) throw this.error('a map with a key but no value', start);
      items.push(OMITTED);
    }
    const keys = items.filter((_, i) => i % 2 === 0);
    const entries = new Map<string, EdnValue>();
    const names = this.#fieldNames(keys, namespace, start);
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as string;
      const value = items[2 * i + 1] ?? null;
      if (contradicts(entries.get(name), value))
        throw this.error(`a map has two values for the key ${name}`, start, 'Remove one of them.');
      const isKeyCutOff = this.#omission !== undefined && hasOmission(keys[i] ?? null);
      entries.set(name, isKeyCutOff ? OMITTED : value);
    }
    return { kind: 'map', entries };
  }

  /** The names of the JSON fields for the keys of the map at `start`. */
  #fieldNames(keys: readonly EdnValue[], namespace: string | undefined, start: number): readonly string[] {
    const names = keys.map((key) => fieldName(key, namespace));
    if (keys.every((key) => key instanceof EdnName && key.text.length <= MAX_KEY)) return names;
    const ofOtherKeys = new Set(names.filter((_, i) => typeof keys[i] !== 'string'));
    for (const name of ofOtherKeys) if (name.length > MAX_KEY) throw this.error('the key of a map is too large', start);
    // Beside :a or 1, the key "a" or "1" keeps its quotes.
    return names.map((name, i) => (typeof keys[i] === 'string' && ofOtherKeys.has(name) ? JSON.stringify(name) : name));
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
    const mayGoOn = escape === 'u' && this.#more && start + 6 > this.#text.length;
    if (escape === undefined || mayGoOn) throw this.#cut();
    const [numeric, hex] = NUMERIC_ESCAPE.exec(this.#text.slice(start + 1, start + 6)) ?? [];
    if (numeric !== undefined) {
      this.at += 1 + numeric.length;
      return String.fromCharCode(hex === undefined ? parseInt(numeric, 8) : parseInt(hex, 16));
    }
    const meant = ESCAPES[escape];
    if (meant === undefined) throw this.error(`unknown escape "\\${escape}" in a string`, start);
    this.at += 2;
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
    const limit = limitExceededBy(token);
    if (limit !== undefined)
      throw this.error(`the number ${token.slice(0, 20)}... is too long: ${limit}`, start, 'Write it as a string.');
    const hint = LEADING_ZERO.test(token) ? 'In Clojure, a leading zero makes a number octal. Remove it.' : HINT;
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

  /** Reads a form that must follow. `description` names it in the error. */
  #required(description: string): EdnValue {
    this.#descend();
    const character = this.peek();
    if (character === undefined) throw this.#cut(() => this.error(`${description} is missing`));
    if (isClosing(character)) throw this.error(`${description} is missing`);
    const form = this.#form(character);
    this.#depth--;
    return form;
  }

  #descend(): void {
    this.#depth++;
    if (this.#depth > MAX_DEPTH) throw this.error(`nested deeper than ${MAX_DEPTH} levels`);
  }
}

function isClosing(character: string): boolean {
  return character === ')' || character === ']' || character === '}';
}

/** Whether a key that a map repeats has another value than before. */
function contradicts(earlier: EdnValue | undefined, value: EdnValue): boolean {
  if (earlier === undefined || earlier === OMITTED) return false;
  return canonical(plain(earlier)) !== canonical(plain(value));
}

/** The part of an event or value that a verdict depends on. Errors and the values of a nemesis may be incomplete. */
function checkedPartOf(form: EdnValue): EdnValue {
  if (!isMap(form) || !form.entries.has('process') || form.entries.has(OMITTED.text)) return form;
  const [process, ...checked] = ['process', 'key', 'value'].map((name) => form.entries.get(name) ?? null);
  return plain(process ?? null) === 'nemesis' ? null : checked;
}
