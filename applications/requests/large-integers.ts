/** Keeps the digits of integers above 2^53, such as Snowflake ids, from a response to the rules and into requests. */
import { ExactNumber, wholeNumber } from '../../src/history/exact-number.js';
import { parseJson } from '../../src/history/json.js';
import { LargeIntegers } from '../../src/history/large-integer.js';

const LONG_NUMBER = /\d[\d.]{15}/;

const integers = new LargeIntegers();

/** Returns a number as the test file gets it. Fractions are rounded to doubles, as JSON.parse does. */
export function asTestsSeeIt(number: number | ExactNumber): unknown {
  if (Number.isSafeInteger(number)) return number;
  return wholeNumber(number as number) === undefined ? Number(number) : integers.of(number);
}

/** Like JSON.parse, but keeps large integers exact. */
export function parseKeepingIntegers(text: string): unknown {
  return LONG_NUMBER.test(text) ? withLargeIntegers(parseJson(text)) : JSON.parse(text);
}

function withLargeIntegers(value: unknown): unknown {
  if (typeof value === 'number' || value instanceof ExactNumber) return asTestsSeeIt(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withLargeIntegers);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, withLargeIntegers(part)]));
}

/** Starts a string that stands for a number until the JSON is complete. No application sends this noncharacter. */
const MARK = '\uFDD0';
const MARKED = new RegExp(String.raw`"${MARK}([-+.\de]+)"`, 'g');

/** Like JSON.stringify, but writes exact numbers with all their digits. `replace` may return an ExactNumber too. */
export function stringifyKeepingIntegers(value: unknown, replace: (part: unknown) => unknown): string {
  const text: string | undefined = JSON.stringify(value, function (this: Record<string, unknown>, name, part: unknown) {
    // toJSON has already made a string of it.
    const replaced = this[name] instanceof ExactNumber ? this[name] : replace(part);
    return replaced instanceof ExactNumber ? MARK + replaced.text : replaced;
  });
  return text?.replace(MARKED, '$1') ?? 'null';
}
