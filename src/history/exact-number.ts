const DECIMAL = /^([+-]?)(\d+)\.?(\d*)(?:[eE]([+-]?\d+))?$/;
/** A number is written without an exponent if its point is at most this many places from its digits. */
const MOST_PLACES = 400;

/**
 * A number that no double can tell from its neighbours, such as 9007199254740993: a history may hold it as a value, a
 * key or a time. It is data like a number of JavaScript, and equal to another by its digits (see `canonical`); in
 * arithmetic it is the nearest double, and JSON.stringify gives it as a text, so that a reader does not round it.
 */
export class ExactNumber {
  /** As JSON writes it, the same for all ways to write the number. */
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
 * The number of a decimal text, such as 3, -0.5 or 1e20: a double if that is the number and nothing else, else an
 * ExactNumber. It is typed as a number because it stands wherever one may. What a double is printed as is always read
 * as that double.
 */
export function exactNumber(text: string): number {
  const number = Number(text);
  // Fifteen digits are always exact.
  if (text.length <= 15 && !/[eE]/.test(text)) return number;
  const read = decimalOf(text);
  if (Number.isFinite(number)) {
    const held = decimalOf(String(number));
    if (held.digits === read.digits && held.power === read.power) return number;
  }
  return new ExactNumber(textOf(read)) as unknown as number;
}

/** Whether a value is a number, a double or not. */
export function isNumber(value: unknown): value is number {
  return typeof value === 'number' || value instanceof ExactNumber;
}

/** A whole number for sums and comparisons: a bigint if a double may not hold it. Undefined: it has a fraction. */
export function wholeNumber(number: number): number | bigint | undefined {
  if (Number.isSafeInteger(number)) return number;
  const text = textOf(decimalOf(String(number)));
  return /^-?\d+$/.test(text) ? BigInt(text) : undefined;
}

/** digits × 10^power, the digits without zeros at either end. */
interface Decimal {
  readonly sign: string;
  readonly digits: string;
  readonly power: bigint;
}

function decimalOf(text: string): Decimal {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = DECIMAL.exec(text) ?? [];
  const all = whole + fraction;
  let [from, to] = [0, all.length];
  while (from < to && all[from] === '0') from++;
  while (to > from && all[to - 1] === '0') to--;
  const power = from === to ? 0n : BigInt(exponent) - BigInt(fraction.length) + BigInt(all.length - to);
  return { sign: sign === '-' ? '-' : '', digits: all.slice(from, to), power };
}

function textOf({ sign, digits, power }: Decimal): string {
  const point = BigInt(digits.length) + power;
  if ((point > MOST_PLACES && power > 0n) || point < -MOST_PLACES) return `${sign}${digits}e${power}`;
  if (power >= 0n) return `${sign}${digits}${'0'.repeat(Number(power))}`;
  const places = Number(point);
  return places > 0
    ? `${sign}${digits.slice(0, places)}.${digits.slice(places)}`
    : `${sign}0.${'0'.repeat(-places)}${digits}`;
}
