import { withExactIntegers } from '../../../src/history/data.js';
import { JsonReader } from '../../../src/history/json.js';
import { isDigit, MINUS } from '../ascii.js';
import { formatError, Places, type Place } from '../import/text-error.js';
import { locateJsonError } from '../json-error.js';
import { assertNoRepeatedName } from '../repeated-fields.js';

/** An integer beyond 2^53 has at least this many digits. */
const LONG = 16;
const SHORTEST_FIELD = '"":0,';
const HINT = 'Repair or remove this record. With --format lines, the map gets each line as text.';

/** Parses JSON, with a bigint for each integer beyond 2^53. Throws FaultlineError `history-format` (usage). */
export function parseRecord(text: string, source: string, line: number, column = 1): unknown {
  let data: unknown;
  let least: number;
  try {
    data = JSON.parse(text);
    least = leastLengthOf(data);
    if (Number.isNaN(least) && !restoreDigits(data, text)) data = withExactIntegers(new JsonReader(text).all());
  } catch {
    throw syntaxError(text, source, { line, column });
  }
  // A compact text has no room for a field that the parser has dropped.
  const isCompact = text.length - least < SHORTEST_FIELD.length;
  if (!isCompact) assertNoRepeatedName(text, data, source, { line, column });
  return data;
}

function syntaxError(text: string, source: string, begins: Required<Place>): Error {
  const { offset = 0, expected = 'a value' } = locateJsonError(text) ?? {};
  return formatError(source, new Places(text, begins).of(offset), `not JSON: expected ${expected}`, HINT);
}

const isUnsafe = (number: number): boolean => Math.abs(number) > Number.MAX_SAFE_INTEGER;

const hasUnsafeNumber = (data: unknown): boolean => Number.isNaN(leastLengthOf(data));

/** No JSON text for this value is shorter. Returns NaN if it has a number that JSON.parse may have rounded. */
function leastLengthOf(data: unknown): number {
  if (typeof data !== 'object' || data === null) return leastLengthOfScalar(data);
  // Each item is followed by a comma or the closing bracket.
  let length = 1;
  if (Array.isArray(data)) {
    for (const item of data) length += leastLengthOf(item) + 1;
    return length;
  }
  for (const name in data) {
    const value: unknown = data[name as keyof object];
    const isScalar = typeof value !== 'object' || value === null;
    length += name.length + '"":,'.length + (isScalar ? leastLengthOfScalar(value) : leastLengthOf(value));
  }
  return length;
}

function leastLengthOfScalar(value: unknown): number {
  if (typeof value === 'string') return value.length + 2;
  if (typeof value !== 'number') return value === false ? 5 : 4;
  if (isUnsafe(value)) return NaN;
  const size = Math.abs(value);
  let digits = 1;
  for (let power = 10; power <= size; power *= 10) digits++;
  // An exponent shortens only a number that ends with three zeros, as in 1e3.
  return digits > 3 && Number.isInteger(size / 1000) ? 3 : digits;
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
