/** How users' code gets integers beyond 2^53, so that no operator rounds them. */
import { ExactNumber, isNumber, wholeNumber } from './exact-number.js';

/** A larger double is no identifier or amount, but a bound such as Number.MAX_VALUE. */
const LARGEST = 2 ** 256;

/** The first `PROBES` conversions are examined, and then one in every `SAMPLE`. */
const PROBES = 2000;
const SAMPLE = 61;
const ROUNDING_CALL = /^\s*at (?:\w+\.|new )?(Number|parseInt|parseFloat) \(<anonymous>\)/m;

/** Counts the conversions since a check met its first large integer. */
let conversions = 0;

/**
 * Operators see a bigint. So comparisons and `BigInt(value)` are exact, and arithmetic with a double throws. So do
 * `Number`, `parseInt` and `parseFloat`.
 */
class LargeInteger extends ExactNumber {
  [Symbol.toPrimitive](hint: string): string | bigint {
    if (++conversions <= PROBES || conversions % SAMPLE === 0) refuseRounding(this);
    return hint === 'string' ? this.text : BigInt(this.text);
  }
}

/** `Number(value)` asks for the same primitive as `BigInt(value)`, so only the stack shows which of them is calling. */
function refuseRounding(value: LargeInteger): void {
  const { stackTraceLimit } = Error;
  const trace = { stack: '' };
  Error.stackTraceLimit = 1;
  Error.captureStackTrace(trace, Reflect.get(value, Symbol.toPrimitive));
  Error.stackTraceLimit = stackTraceLimit;
  const caller = ROUNDING_CALL.exec(trace.stack)?.[1];
  if (caller !== undefined) throw new TypeError(`${caller}() may round ${value.text}, which needs a BigInt`);
}

/** Keeps one object for each value, so that `===`, `includes` and `Set` work as they do for numbers. */
export class LargeIntegers {
  readonly #known = new Map<string, LargeInteger>();

  /** Returns the object for a large integer, and any other value unchanged. */
  readonly of = (value: unknown): unknown => {
    if (!isNumber(value) || (typeof value === 'number' && !isLargeDouble(value))) return value;
    const text = wholeNumber(value)?.toString();
    if (this.#known.size === 0) conversions = 0;
    return text === undefined ? value : this.#known.getOrInsertComputed(text, () => new LargeInteger(text));
  };
}

/** Whether a value is a double whose neighboring integers cannot all be represented. */
export function isLargeDouble(value: unknown): value is number {
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) <= LARGEST;
}

/** Whether an error is JavaScript's complaint about a bigint that was used as a double. */
export function isBigintError(error: unknown): error is TypeError {
  return error instanceof TypeError && error.message.includes('BigInt');
}

/** What to do about such an error. */
export const USE_BIGINT =
  'A number may round integers beyond 2^53. Calculate with BigInt throughout, as in BigInt(sum) + BigInt(amount).';
