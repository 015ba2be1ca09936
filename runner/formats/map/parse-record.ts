import { withExactIntegers } from '../../../src/history/data.js';
import { JsonReader } from '../../../src/history/json.js';
import { isDigit, MINUS } from '../ascii.js';
import { formatError, Places, type Place } from '../import/text-error.js';
import { locateJsonError } from '../json-error.js';
import { assertNoRepeatedName } from '../repeated-fields.js';

/** An integer beyond 2^53 has at least this many digits. */
const LONG = 16;
const HINT = 'Repair or remove this record. With --format lines, the map gets each line as text.';

/** Parses JSON, with a bigint for each integer beyond 2^53. Throws FaultlineError `history-format` (usage). */
export function parseRecord(text: string, source: string, line: number, column = 1): unknown {
  const begins = { line, column };
  const data = parsed(text, source, begins);
  assertNoRepeatedName(text, data, source, begins);
  return data;
}

function parsed(text: string, source: string, begins: Required<Place>): unknown {
  try {
    const data: unknown = JSON.parse(text);
    if (!hasUnsafeNumber(data)) return data;
    return restoreDigits(data, text) ? data : withExactIntegers(new JsonReader(text).all());
  } catch {
    throw syntaxError(text, source, begins);
  }
}

function syntaxError(text: string, source: string, begins: Required<Place>): Error {
  const { offset = 0, expected = 'a value' } = locateJsonError(text) ?? {};
  return formatError(source, new Places(text, begins).of(offset), `not JSON: expected ${expected}`, HINT);
}

const isUnsafe = (number: number): boolean => Math.abs(number) > Number.MAX_SAFE_INTEGER;

function hasUnsafeNumber(data: unknown): boolean {
  if (typeof data === 'number') return isUnsafe(data);
  if (typeof data !== 'object' || data === null) return false;
  if (Array.isArray(data)) return data.some(hasUnsafeNumber);
  for (const name in data) if (hasUnsafeNumber(data[name as keyof object])) return true;
  return false;
}

/**
 * Replaces the numbers that JSON.parse has rounded by the long integers of the text, in order. That is many times
 * faster than the exact parser. Returns false unless they correspond one to one.
 */
function restoreDigits(data: unknown, text: string): boolean {
  const integers = longIntegersIn(text);
  return typeof data === 'object' && restoreFrom(0, data as Record<string, unknown>, integers) === integers.length;
}

/** Each such integer covers one of every 16 characters, so only those are looked at. */
function longIntegersIn(text: string): readonly string[] {
  const integers: string[] = [];
  for (let at = LONG; at < text.length; at += LONG) {
    if (!isDigit(text.charCodeAt(at))) continue;
    let from = at;
    while (from > 0 && isDigit(text.charCodeAt(from - 1))) from--;
    while (at < text.length && isDigit(text.charCodeAt(at))) at++;
    if (at - from >= LONG) integers.push(text.slice(text.charCodeAt(from - 1) === MINUS ? from - 1 : from, at));
  }
  return integers;
}

/** Returns the index of the next integer, or NaN if one did not fit. */
function restoreFrom(first: number, data: Record<string, unknown>, integers: readonly string[]): number {
  let next = first;
  for (const name in data) {
    const value = data[name];
    const mayBeRounded =
      typeof value === 'number' ? isUnsafe(value) : typeof value === 'object' && hasUnsafeNumber(value);
    if (!mayBeRounded) continue;
    // An object lists numeric names first, whatever their order in the text.
    if (isDigit(name.charCodeAt(0)) && !Array.isArray(data)) return NaN;
    if (typeof value === 'number') {
      const exact = BigInt(integers[next++] ?? 0);
      if (Number(exact) !== value) return NaN;
      data[name] = exact;
    } else {
      next = restoreFrom(next, value as Record<string, unknown>, integers);
    }
  }
  return next;
}
