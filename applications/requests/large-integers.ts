/** Keeps the digits of integers above 2^53, such as Snowflake ids, from a response to the rules and into requests. */
import { ExactNumber } from '../../src/history/exact-number.js';
import { parseJson } from '../../src/history/json.js';

const LONG_NUMBER = /\d[\d.]{15}/;
const INTEGER = /^-?\d+$/;
/** A double holds an amount such as 5000000000000000000 well enough, and a rule may add it to others. */
const ROUND_AMOUNT = /^-?\d{1,15}0*$/;
/** The digits of a 256-bit integer. */
const WIDTH = 78;

/** There is one object for each value, so that `===`, `includes` and `Set` work as they do for numbers. */
class LargeInteger extends ExactNumber {
  /** `+` must not round an id in a path. Padded digits make `<` exact, and still convert to a number. */
  [Symbol.toPrimitive](hint: string): string | number {
    if (hint !== 'number') return this.text;
    return this.text.startsWith('-') ? Number(this.text) : this.text.padStart(WIDTH, '0');
  }
}

const known = new Map<string, LargeInteger>();

/** Returns a number as the test file gets it. Fractions are rounded to doubles, as JSON.parse does. */
export function asTestsSeeIt(number: number | ExactNumber): unknown {
  if (Number.isSafeInteger(number)) return number;
  const text = String(number);
  if (!INTEGER.test(text) || ROUND_AMOUNT.test(text)) return Number(text);
  const integer = known.get(text) ?? new LargeInteger(text);
  known.set(text, integer);
  return integer;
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
