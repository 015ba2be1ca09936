import { endsToken, isBlank } from './edn-atoms.js';

const [QUOTE, BACKSLASH, COLON, MINUS, SLASH] = [0x22, 0x5c, 0x3a, 0x2d, 0x2f];
const [LIST, LIST_END, ROUND, ROUND_END, MAP, MAP_END] = [0x5b, 0x5d, 0x28, 0x29, 0x7b, 0x7d];
/** Integers of up to this many digits are exact as doubles. */
const EXACT_DIGITS = 15;
const MAX_DEPTH = 20;
const MAX_FIELDS = 40;
/** Size of the cache of recent names. Must be a power of two. */
const RECENT = 256;

/** Returned when the general reader must parse the form or report its error. */
const OTHER = Symbol('not ordinary');

/**
 * A fast path for common EDN forms: maps with keyword keys, lists, keywords, integers and strings without escapes. It
 * produces the same data as the general reader followed by `plain`, without an intermediate tree. It never reports
 * errors; malformed, truncated and unusual input is left to the general reader.
 */
export class OrdinaryForms {
  /** The offset after the last form read. */
  end = 0;
  readonly #names: string[] = new Array<string>(RECENT).fill('');
  #text = '';

  /** Reads the map or list at an offset. Returns undefined if it needs the general reader. */
  read(text: string, at: number): object | undefined {
    this.#text = text;
    this.end = at;
    const form = this.#form(0);
    return form !== OTHER && form !== null && typeof form === 'object' ? form : undefined;
  }

  /** Like `read`, but keeps only the event fields of a map. */
  event(text: string, at: number): object | undefined {
    if (text.charCodeAt(at) !== MAP) return this.read(text, at);
    this.#text = text;
    this.end = at;
    return this.#event();
  }

  /** Collects fields in variables, because nearly all maps are events and a dynamic store costs more than parsing. */
  #event(): object | undefined {
    let type: unknown,
      f: unknown,
      value: unknown,
      process: unknown,
      time: unknown,
      key: unknown,
      node: unknown,
      error: unknown,
      final: unknown,
      index: unknown;
    let others: [unknown, unknown][] | undefined;
    const names: unknown[] = [];
    this.end++;
    for (;;) {
      const code = this.#next();
      if (code === MAP_END) break;
      if (code !== COLON) return undefined;
      const name = this.#keyword();
      this.#next();
      const item = this.#form(1);
      if (name === OTHER || item === OTHER || names.includes(name) || names.push(name) > MAX_FIELDS) return undefined;
      switch (name) {
        case 'type':
          type = item;
          break;
        case 'f':
          f = item;
          break;
        case 'value':
          value = item;
          break;
        case 'process':
          process = item;
          break;
        case 'time':
          time = item;
          break;
        case 'key':
          key = item;
          break;
        case 'node':
          node = item;
          break;
        case 'error':
          error = item;
          break;
        case 'final':
        case 'final?':
          final = item;
          break;
        case 'index':
          index = item;
          break;
        default:
          (others ??= []).push([name, item]);
      }
    }
    this.end++;
    const fields = { type, f, value, process, time, key, node, error, final, index };
    return others === undefined ? fields : { ...fields, ...(Object.fromEntries(others) as object) };
  }

  #form(depth: number): unknown {
    const code = this.#text.charCodeAt(this.end);
    if (code === MAP && depth < MAX_DEPTH) return this.#map(depth + 1);
    if (code === LIST && depth < MAX_DEPTH) return this.#list(LIST_END, depth + 1);
    if (code === ROUND && depth < MAX_DEPTH) return this.#list(ROUND_END, depth + 1);
    if (code === COLON) return this.#keyword();
    if (code === QUOTE) return this.#string();
    if (code === MINUS || isDigit(code)) return this.#number();
    return this.#word('nil') ? null : this.#word('true') ? true : this.#word('false') ? false : OTHER;
  }

  #map(depth: number): unknown {
    const fields: Record<string, unknown> = {};
    this.end++;
    for (;;) {
      const code = this.#next();
      if (code === MAP_END) break;
      if (code !== COLON) return OTHER;
      const name = this.#keyword();
      this.#next();
      const value = name === '__proto__' ? OTHER : this.#form(depth);
      if (name === OTHER || value === OTHER || Object.hasOwn(fields, name as string)) return OTHER;
      fields[name as string] = value;
    }
    this.end++;
    return fields;
  }

  #list(close: number, depth: number): unknown {
    const items: unknown[] = [];
    this.end++;
    while (this.#next() !== close) {
      const item = this.#form(depth);
      if (item === OTHER) return OTHER;
      items.push(item);
    }
    this.end++;
    return items;
  }

  /** Skips whitespace and returns the next character code. */
  #next(): number {
    const text = this.#text;
    let code = text.charCodeAt(this.end);
    while (isBlank(code)) code = text.charCodeAt(++this.end);
    return code;
  }

  #keyword(): unknown {
    const text = this.#text;
    const start = this.end + 1;
    let at = start;
    for (let code = text.charCodeAt(at); at < text.length && !endsToken(code); code = text.charCodeAt(++at));
    // A token at the end of a chunk may be incomplete.
    if (at === text.length || at === start) return OTHER;
    this.end = at;
    const slot =
      (text.charCodeAt(start) + text.charCodeAt(start + 1) * 5 + text.charCodeAt(at - 1) * 13 + (at - start)) &
      (RECENT - 1);
    const recent = this.#names[slot] as string;
    if (recent.length === at - start && text.startsWith(recent, start)) return recent;
    return (this.#names[slot] = asName(text.slice(start, at)));
  }

  #string(): unknown {
    const text = this.#text;
    const start = this.end + 1;
    let at = start;
    for (let code = text.charCodeAt(at); code !== QUOTE; code = text.charCodeAt(++at))
      if (code === BACKSLASH || at >= text.length) return OTHER;
    this.end = at + 1;
    return text.slice(start, at);
  }

  #number(): unknown {
    const text = this.#text;
    const negative = text.charCodeAt(this.end) === MINUS;
    const start = negative ? this.end + 1 : this.end;
    let at = start;
    let number = 0;
    for (let code = text.charCodeAt(at); isDigit(code); code = text.charCodeAt(++at))
      number = number * 10 + (code - 0x30);
    if (at === start || at - start > EXACT_DIGITS || at === text.length || !endsToken(text.charCodeAt(at)))
      return OTHER;
    // A leading zero makes it octal.
    if (at - start > 1 && text.charCodeAt(start) === 0x30) return OTHER;
    this.end = at;
    return negative ? -number : number;
  }

  #word(word: string): boolean {
    const at = this.end + word.length;
    if (!this.#text.startsWith(word, this.end) || at >= this.#text.length || !endsToken(this.#text.charCodeAt(at)))
      return false;
    this.end = at;
    return true;
  }
}

/** Interns a string, so that using it as a property name needs no lookup in the engine's string table. */
function asName(text: string): string {
  return Object.keys({ [text]: 0 })[0] as string;
}

function isDigit(code: number): boolean {
  return code > SLASH && code < COLON;
}
