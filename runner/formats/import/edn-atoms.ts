import { canonical } from '../../../src/history/canonical.js';
import { exactNumber, isNumber } from '../../../src/history/exact-number.js';
import { asUnordered, isUnordered } from '../../../src/history/unordered.js';
import { ZERO } from '../ascii.js';

const CHARACTERS: Readonly<Record<string, string>> = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  formfeed: '\f',
  backspace: '\b',
};

const SMALL_INTEGER = /^[1-9]\d{0,14}$/;
/** 12, 12N, 1.5e3 and 1.5M */
const DECIMAL = /^[+-]?\d+(N|(\.\d*)?([eE][+-]?\d{1,1000})?M?)$/;
const INTEGER_WITH_LEADING_ZERO = /^[+-]?0\d+N?$/;
/** Marks a number of any precision. */
const PRECISION_SUFFIX = /[MN]$/;
/** 1/3 */
const RATIO = /^([+-]?\d+)\/(0*[1-9]\d*)$/;
/** The names of the characters \u00e9 and \o351. */
const UNICODE_CHARACTER = /^u[0-9a-fA-F]{4}$/;
const OCTAL_CHARACTER = /^o[0-3]?[0-7]{1,2}$/;
/** 0x1f, 017 and 2r101 */
const OTHER_BASE = /^([+-]?)(?:0x([\da-f]+)N?|0([0-7]+)N?|([1-9]\d?)r([\da-z]+))$/i;
/** The longest ratio or number in another base. Converting one takes quadratic time. */
export const MAX_CONVERTED = 2000;
const LONG_EXPONENT = /^[+-]?\d+(\.\d*)?[eE][+-]?\d{1001,}M?$/;

const BLANK = 1;
const ENDS_TOKEN = 2;
/** Character classes by code. EDN treats commas as whitespace. */
const CLASSES = new Uint8Array(128);
for (const character of ' \t\n\r\f\v,') CLASSES[character.charCodeAt(0)] = BLANK | ENDS_TOKEN;
for (const character of ';"()[]{}') CLASSES[character.charCodeAt(0)] = ENDS_TOKEN;

/** Whether a character code is EDN whitespace. */
export function isBlank(code: number): boolean {
  return code < 128 && ((CLASSES[code] as number) & BLANK) !== 0;
}

/** Whether a character code ends a token. */
export function endsToken(code: number): boolean {
  return code < 128 && ((CLASSES[code] as number) & ENDS_TOKEN) !== 0;
}

/** Parses a token without brackets or quotes. Returns undefined for a malformed number. */
export function atomOf(token: string): EdnValue | undefined {
  if (token === 'nil') return null;
  if (token === OMITTED.text) return OMITTED;
  if (token === 'true' || token === 'false') return token === 'true';
  const hasSign = token[0] === '+' || token[0] === '-';
  const code = token.charCodeAt(hasSign ? 1 : 0);
  const isDigit = code >= ZERO && code <= ZERO + 9;
  return isDigit ? numberOf(token) : new EdnName(token);
}

/** Returns the character for the literal `\name`, or undefined if it is unknown. */
export function characterOf(name: string): string | undefined {
  if (name.length === 1) return name;
  if (UNICODE_CHARACTER.test(name)) return String.fromCharCode(parseInt(name.slice(1), 16));
  if (OCTAL_CHARACTER.test(name)) return String.fromCharCode(parseInt(name.slice(1), 8));
  return Object.hasOwn(CHARACTERS, name) ? CHARACTERS[name] : undefined;
}

/** The limit that a number exceeds, if that is why `atomOf` has refused it. */
export function limitExceededBy(token: string): string | undefined {
  if (LONG_EXPONENT.test(token)) return 'an exponent may have at most 1,000 digits';
  const isRatio = RATIO.test(token);
  if (token.length <= MAX_CONVERTED) return isRatio ? 'a ratio that is not an integer must be below 1e308' : undefined;
  if (!isRatio && !OTHER_BASE.test(token)) return undefined;
  return `${isRatio ? 'a ratio' : 'a number that is not decimal'} may have at most 2,000 characters`;
}

function numberOf(token: string): number | undefined {
  if (SMALL_INTEGER.test(token)) return Number(token);
  const isDecimal = DECIMAL.test(token) && !INTEGER_WITH_LEADING_ZERO.test(token);
  if (isDecimal) return exactNumber(token.replace(PRECISION_SUFFIX, ''));
  if (token.length > MAX_CONVERTED) return undefined;
  const [, above, below] = RATIO.exec(token) ?? [];
  if (above !== undefined && below !== undefined) return ratioOf(BigInt(above), BigInt(below));
  const [, sign, hex, octal, base, digits] = OTHER_BASE.exec(token) ?? [];
  if (hex !== undefined) return integerOf(sign, hex, 16);
  if (octal !== undefined) return integerOf(sign, octal, 8);
  return digits === undefined ? undefined : integerOf(sign, digits, Number(base));
}

function integerOf(sign: string | undefined, digits: string, radix: number): number | undefined {
  if (radix < 2 || radix > 36) return undefined;
  let whole = 0n;
  for (const character of digits) {
    const digit = parseInt(character, radix);
    if (Number.isNaN(digit)) return undefined;
    whole = whole * BigInt(radix) + BigInt(digit);
  }
  return exactNumber(String(sign === '-' ? -whole : whole));
}

function ratioOf(above: bigint, below: bigint): number | undefined {
  if (above % below === 0n) return exactNumber(String(above / below));
  const ratio = Number(above) / Number(below);
  return Number.isFinite(ratio) ? ratio : undefined;
}

/** A keyword or symbol, as distinct from a string. The text of a keyword includes its colon. */
export class EdnName {
  constructor(readonly text: string) {}
}

/** What Clojure prints for the part of a collection that *print-length* or *print-level* leaves out. */
export const OMITTED = new EdnName('...');

/** A map with its entries in source order, each key as the name of a JSON field. */
export interface EdnMap {
  readonly kind: 'map';
  readonly entries: ReadonlyMap<string, EdnValue>;
}

/**
 * A value of an EDN text (https://github.com/edn-format/edn). Vectors and lists are arrays, and sets are sorted arrays.
 * A tagged form is the form without its tag.
 */
export type EdnValue = null | boolean | number | string | EdnName | EdnMap | readonly EdnValue[];

/** Converts a form to JSON data. Keywords become their names, and maps become objects with string keys. */
export function plain(value: EdnValue): unknown {
  if (value instanceof EdnName) return value.text.startsWith(':') ? value.text.slice(1) : value.text;
  if (value === null || typeof value !== 'object' || isNumber(value)) return value;
  if (Array.isArray(value)) {
    const list = (value as readonly EdnValue[]).map(plain);
    return isUnordered(value) ? asUnordered(list) : list;
  }
  return plainMap(value as EdnMap);
}

function plainMap({ entries }: EdnMap): unknown {
  // To assign is several times faster, but would not make a field of __proto__.
  if (entries.has('__proto__')) return Object.fromEntries(Array.from(entries, ([name, item]) => [name, plain(item)]));
  const fields: Record<string, unknown> = {};
  for (const [name, item] of entries) fields[name] = plain(item);
  return fields;
}

export function isMap(form: EdnValue): form is EdnMap {
  return typeof form === 'object' && form !== null && 'kind' in form;
}

/** Whether a print limit has removed a part of a form. */
export function hasOmission(form: EdnValue): boolean {
  if (isMap(form)) return [...form.entries.values()].some(hasOmission);
  return form === OMITTED || (Array.isArray(form) && (form as readonly EdnValue[]).some(hasOmission));
}

/** Sorts the elements of a set, so that equal sets become equal arrays. Numbers come first, in ascending order. */
export function sorted(elements: readonly EdnValue[]): readonly EdnValue[] {
  const numbers = elements.filter((element) => typeof element === 'number').sort((a, b) => a - b);
  return asUnordered([...numbers, ...elements.filter((element) => typeof element !== 'number').sort(compare)]);
}

/** Stops at the first difference, so that a large element of nested sets is not read again at each level. */
function compare(a: EdnValue, b: EdnValue): number {
  const [kind, x] = sortKeyOf(a);
  const [otherKind, y] = sortKeyOf(b);
  if (kind !== otherKind) return kind - otherKind;
  if (typeof x === 'string' || typeof y === 'string') {
    if (x === y) return 0;
    return x < y ? -1 : 1;
  }
  for (let i = 0; i < x.length && i < y.length; i++) {
    const order = compare(x[i] ?? null, y[i] ?? null);
    if (order !== 0) return order;
  }
  return x.length - y.length;
}

/** The keys and values of the maps that have been compared, in the order of their keys. */
const flatMaps = new WeakMap<EdnMap, readonly EdnValue[]>();

/** Texts and names sort first, then other atoms, then lists, and maps last. */
function sortKeyOf(form: EdnValue): readonly [kind: number, content: string | readonly EdnValue[]] {
  if (Array.isArray(form)) return [2, form as readonly EdnValue[]];
  if (isMap(form)) {
    if (!flatMaps.has(form)) flatMaps.set(form, [...form.entries].sort(([a], [b]) => (a < b ? -1 : 1)).flat());
    return [3, flatMaps.get(form) ?? []];
  }
  const atom = plain(form);
  return typeof atom === 'string' ? [0, atom] : [1, canonical(atom)];
}

/** The name of the JSON field for a key. `namespace` qualifies the keywords and symbols of `#:ns{...}`. */
export function fieldName(key: EdnValue, namespace?: string): string {
  const name = plain(key);
  if (typeof name !== 'string') return canonical(name);
  if (namespace === undefined || !(key instanceof EdnName)) return name;
  if (name.startsWith('_/')) return name.slice(2);
  return name.includes('/') ? name : `${namespace}/${name}`;
}
