import { exactNumber, isNumber } from '../../../src/history/exact-number.js';
import { jsonOf } from '../../../src/history/json.js';

const CHARACTERS: Readonly<Record<string, string>> = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  formfeed: '\f',
  backspace: '\b',
};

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
  if (token === 'true' || token === 'false') return token === 'true';
  const first = token.charCodeAt(0);
  const digit = first === 0x2b || first === 0x2d ? token.charCodeAt(1) : first;
  return digit >= 0x30 && digit <= 0x39 ? numberOf(token) : new EdnName(token);
}

/** Returns the character for the literal `\name`, or undefined if it is unknown. */
export function characterOf(name: string): string | undefined {
  if (name.length === 1) return name;
  if (/^u[0-9a-fA-F]{4}$/.test(name)) return String.fromCharCode(parseInt(name.slice(1), 16));
  return CHARACTERS[name];
}

function numberOf(token: string): EdnValue | undefined {
  if (/^[+-]?\d+(N|(\.\d*)?([eE][+-]?\d+)?M?)$/.test(token)) return exactNumber(token.replace(/[MN]$/, ''));
  const ratio = /^([+-]?\d+)\/(\d+)$/.exec(token);
  const number = ratio === null ? NaN : Number(ratio[1]) / Number(ratio[2]);
  return Number.isFinite(number) ? number : undefined;
}

/** A keyword or symbol, as distinct from a string. The text of a keyword includes its colon. */
export class EdnName {
  constructor(readonly text: string) {}
}

/** A map with its entries in source order. */
export interface EdnMap {
  readonly kind: 'map';
  readonly entries: readonly (readonly [EdnValue, EdnValue])[];
}

/**
 * A value of an EDN text (https://github.com/edn-format/edn). Vectors, lists and sets are arrays; a tagged form is the
 * form without its tag.
 */
export type EdnValue = null | boolean | number | string | EdnName | EdnMap | readonly EdnValue[];

/** Converts a form to JSON data. Keywords become their names, and maps become objects with string keys. */
export function plain(value: EdnValue): unknown {
  if (value instanceof EdnName) return value.text.startsWith(':') ? value.text.slice(1) : value.text;
  if (value === null || typeof value !== 'object' || isNumber(value)) return value;
  if (Array.isArray(value)) return (value as readonly EdnValue[]).map(plain);
  return Object.fromEntries((value as EdnMap).entries.map(([key, item]) => [keyText(plain(key)), plain(item)]));
}

function keyText(key: unknown): string {
  return typeof key === 'string' ? key : jsonOf(key);
}

/** Qualifies a map's unqualified keyword keys, as `#:ns{...}` does. `:_/x` stays unqualified. */
export function inNamespace(map: EdnMap, namespace: string): EdnMap {
  const rename = (key: EdnValue): EdnValue => {
    if (!(key instanceof EdnName) || !key.text.startsWith(':')) return key;
    if (key.text.startsWith(':_/')) return new EdnName(`:${key.text.slice(3)}`);
    return key.text.includes('/') ? key : new EdnName(`:${namespace}/${key.text.slice(1)}`);
  };
  return { kind: 'map', entries: map.entries.map(([key, item]) => [rename(key), item] as const) };
}
