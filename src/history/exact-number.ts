/** The sign, whole part, fraction and exponent of `-12.5e3`. */
const DECIMAL = /^([+-]?)(\d+)\.?(\d*)(?:[eE]([+-]?\d+))?$/;
const EXPONENT_MARK = /[eE]/;
/** A double is printed without an exponent up to this length. */
const LONG_INTEGER = /^[1-9]\d{15,19}$/;
const INTEGER = /^-?\d+$/;
/** A number is written without an exponent if its point is at most this many places from its digits. */
const MAX_PLACES = 400;

/**
 * A number that a double cannot represent, such as 9007199254740993. A history may use one as a value, key or time. It
 * is compared by its digits (see `canonical`). Arithmetic uses the nearest double, and JSON.stringify writes it as a
 * string so that readers do not round it.
 */
export class ExactNumber {
  /** The number in normalized JSON notation. */
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toJSON(): string {
    return this.text;
  }

  toString(): string {
    return this.text;
  }

  valueOf(): number {
    return Number(this.text);
  }
}

/**
 * Parses a decimal such as 3, -0.5 or 1e20. Returns a double if no digits are lost, and an ExactNumber otherwise. The
 * result is typed as a number because it can be used wherever one can. A printed double always parses to that double.
 */
export function exactNumber(text: string): number {
  const number = Number(text);
  // Fifteen digits are always exact.
  if (text.length <= 15 && !EXPONENT_MARK.test(text)) return number;
  if (String(number) === text) return number;
  // Nanoseconds since 1970, say. What is printed for their double has the same form, so the digits differ.
  if (LONG_INTEGER.test(text)) return new ExactNumber(text) as unknown as number;
  const read = decimalOf(text);
  if (Number.isFinite(number)) {
    const held = decimalOf(String(number));
    if (held.digits === read.digits && held.power === read.power) return number;
  }
  return new ExactNumber(textOf(read)) as unknown as number;
}

/** Returns whether a value is a double or an ExactNumber. */
export function isNumber(value: unknown): value is number {
  return typeof value === 'number' || value instanceof ExactNumber;
}

/**
 * Returns an integer for exact arithmetic, as a bigint if it is outside the safe range, or undefined for a fraction.
 */
export function wholeNumber(number: number): number | bigint | undefined {
  if (Number.isSafeInteger(number)) return number;
  const printed = String(number);
  const text = INTEGER.test(printed) ? printed : textOf(decimalOf(printed));
  return INTEGER.test(text) ? BigInt(text) : undefined;
}

/** The number digits × 10^power, where `digits` has no leading or trailing zeros. */
interface Decimal {
  readonly sign: string;
  readonly digits: string;
  readonly power: bigint;
}

function decimalOf(text: string): Decimal {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = DECIMAL.exec(text) ?? [];
  const all = whole + fraction;
  let from = 0;
  let to = all.length;
  while (from < to && all[from] === '0') from++;
  while (to > from && all[to - 1] === '0') to--;
  const power = from === to ? 0n : BigInt(exponent) - BigInt(fraction.length) + BigInt(all.length - to);
  return { sign: sign === '-' ? '-' : '', digits: all.slice(from, to), power };
}

function textOf({ sign, digits, power }: Decimal): string {
  const point = BigInt(digits.length) + power;
  if ((point > MAX_PLACES && power > 0n) || point < -MAX_PLACES) return `${sign}${digits}e${power}`;
  if (power >= 0n) return `${sign}${digits}${'0'.repeat(Number(power))}`;
  const places = Number(point);
  return places > 0
    ? `${sign}${digits.slice(0, places)}.${digits.slice(places)}`
    : `${sign}0.${'0'.repeat(-places)}${digits}`;
}
