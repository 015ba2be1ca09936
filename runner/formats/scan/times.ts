import { COLON, DOT, HASH, isDigit, MINUS, PLUS, QUOTE, ZERO } from '../ascii.js';
import type { Clock } from '../clock.js';
import { nanosecondsOf } from '../fields.js';
import { TextCache, type Bytes } from './text-cache.js';
import type { Tokens } from './tokens.js';

const NS_DIGITS = 9;
const POWERS_OF_TEN = Array.from({ length: 16 }, (_, n) => Number(`1e${n}`));
/** Up to here, in the year 2115, a double holds the nanoseconds of a whole second exactly. */
const MAX_SECONDS = 4.6e9;
/** A larger integer, such as the largest of 64 bits, is read as Infinity. */
const HUGE = 5e18;
const LETTER_E = 0x65;
const LETTER_Z = 0x5a;
const LOWER_CASE = 0x20;
const INSTANT_TAG = '#inst ';

// The offsets within `2026-01-31T12:00:00.5Z`.
const HOUR = 11;
const MINUTE = 14;
const SECOND = 17;
const FRACTION = 19;
/** The length of the longest zone, `+01:00`. */
const LONGEST_ZONE = 6;

/**
 * Reads times from bytes: non-negative numbers, and dates as nanoseconds. Each method returns the nearest double, or
 * NaN if the time needs the full parser.
 */
export class Times {
  /** The exact last time minus its double. It is meaningful only for an integer above 2^53. */
  roundingError = 0;
  readonly #tokens: Tokens;
  readonly #clock: Pick<Clock, 'hasZones'>;
  /** The digits that were read last, as a number. */
  #number = 0;
  /** The seconds at which a day begins, by its date and its zone. */
  readonly #days = new TextCache(startOfDay);
  readonly #day = viewed(Buffer.alloc(HOUR + LONGEST_ZONE + 4));

  constructor(tokens: Tokens, clock: Pick<Clock, 'hasZones'>) {
    this.#clock = clock;
    this.#tokens = tokens;
  }

  /** Reads a number or a date. With `mayBeQuoted`, an integer may be a string, as in the JSON of Protocol Buffers. */
  read(mayBeQuoted: boolean): number {
    const tokens = this.#tokens;
    const { bytes } = tokens;
    if (isDigit(bytes[tokens.at] as number)) return this.#readNumber(tokens.at);
    const isInstant = tokens.isEdn && bytes[tokens.at] === HASH && isAt(INSTANT_TAG, bytes, tokens.at);
    const quote = isInstant ? tokens.at + INSTANT_TAG.length : tokens.at;
    if (bytes[quote] !== QUOTE) return NaN;
    const isDate = bytes[quote + 5] === MINUS;
    if (!isDate && !mayBeQuoted) return NaN;
    const time = isDate ? this.#readDate(quote + 1) : this.#readInteger(quote + 1);
    return bytes[tokens.at++] === QUOTE ? time : NaN;
  }

  #readNumber(from: number): number {
    const tokens = this.#tokens;
    const { bytes } = tokens;
    const whole = this.#readInteger(from);
    const point = tokens.at;
    if (Number.isNaN(whole) || bytes[point] !== DOT) return whole;
    const end = this.#readDigits(point + 1);
    if (end === point + 1) return NaN;
    const hasExponent = ((bytes[end] as number) | LOWER_CASE) === LETTER_E;
    tokens.at = hasExponent ? this.#afterExponent(end + 1) : end;

    const digits = end - point - 1;
    const scale = POWERS_OF_TEN[digits] ?? NaN;
    const scaled = whole * scale + this.#number;
    // The quotient of two exact integers is rounded only once.
    if (!hasExponent && scaled <= Number.MAX_SAFE_INTEGER) return scaled / scale;
    // Beside a whole part of millions, the error of so short a fraction is too small to change how the sum is rounded.
    const isShort = !hasExponent && digits <= NS_DIGITS;
    const time = isShort ? whole + this.#number / scale : Number(bytes.toString('latin1', from, tokens.at));
    return time <= Number.MAX_SAFE_INTEGER ? time : NaN;
  }

  /** Passes over a sign and two digits at most. */
  #afterExponent(from: number): number {
    const { bytes } = this.#tokens;
    const first = bytes[from] === MINUS || bytes[from] === PLUS ? from + 1 : from;
    return isDigit(bytes[first + 1] as number) ? first + 2 : first + 1;
  }

  #readInteger(from: number): number {
    const tokens = this.#tokens;
    const { bytes } = tokens;
    const end = this.#readDigits(from);
    tokens.at = end;
    const hasLeadingZero = bytes[from] === ZERO && end > from + 1;
    if (end === from || hasLeadingZero) return NaN;
    if (this.#number <= Number.MAX_SAFE_INTEGER) return this.#number;
    if (this.#number > HUGE) return Infinity;
    const nanoseconds = numberIn(bytes, end - NS_DIGITS, end);
    return this.#sum(Math.round((this.#number - nanoseconds) / 1e9), nanoseconds);
  }

  /** Reads a date up to the end of its zone. */
  #readDate(from: number): number {
    const { bytes } = this.#tokens;
    const hour = twoDigits(bytes, from + HOUR);
    const minute = twoDigits(bytes, from + MINUTE);
    const second = twoDigits(bytes, from + SECOND);
    const hasColons = bytes[from + MINUTE - 1] === COLON && bytes[from + SECOND - 1] === COLON;
    if (!(hasColons && hour < 24 && minute < 60 && second < 60)) return NaN;

    let zone = from + FRACTION;
    let nanoseconds = 0;
    if (bytes[zone] === DOT) {
      const end = this.#readDigits(zone + 1);
      const digits = end - zone - 1;
      if (digits === 0 || digits > NS_DIGITS) return NaN;
      nanoseconds = this.#number * (POWERS_OF_TEN[NS_DIGITS - digits] as number);
      zone = end;
    }
    return this.#sum(this.#readDay(from, zone) + 3600 * hour + 60 * minute + second, nanoseconds);
  }

  /** Reads the zone of the date at `from`, and returns the seconds at which its day begins there. */
  #readDay(from: number, zone: number): number {
    const tokens = this.#tokens;
    const { bytes } = tokens;
    const day = this.#day.bytes;
    let length = 0;
    for (; length < HOUR; length++) day[length] = bytes[from + length] as number;
    let at = zone;
    while (bytes[at] !== QUOTE && bytes[at] !== 0 && length < HOUR + LONGEST_ZONE)
      day[length++] = bytes[at++] as number;
    tokens.at = at;
    const first = bytes[zone];
    const hasZone = first === LETTER_Z || first === PLUS || first === MINUS;
    const isUsual = (hasZone || at === zone) && hasZone === this.#clock.hasZones;
    return isUsual ? this.#days.of(this.#day, 0, length) : NaN;
  }

  #sum(seconds: number, nanoseconds: number): number {
    if (!(seconds > 0 && seconds < MAX_SECONDS)) return NaN;
    const time = seconds * 1e9 + nanoseconds;
    this.roundingError = nanoseconds - (time - seconds * 1e9);
    return time;
  }

  /** Sets `#number`, which is rounded beyond 2^53, and returns the offset after the digits. */
  #readDigits(from: number): number {
    const { bytes } = this.#tokens;
    let at = from;
    let number = 0;
    for (let digit = (bytes[at] as number) - ZERO; digit >>> 0 <= 9; digit = (bytes[++at] as number) - ZERO)
      number = number * 10 + digit;
    this.#number = number;
    return at;
  }
}

/** For a text such as `2026-01-31T+01:00`. It asks for noon, because the first moment of 1970 is not a valid time. */
function startOfDay(text: string): number {
  const noon = nanosecondsOf(`${text.slice(0, HOUR)}12:00:00${text.slice(HOUR)}`) ?? NaN;
  return noon / 1e9 - 12 * 3600;
}

function viewed(bytes: Buffer): Bytes {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length) };
}

function isAt(text: string, bytes: Buffer, at: number): boolean {
  for (let i = 0; i < text.length; i++) if (bytes[at + i] !== text.charCodeAt(i)) return false;
  return true;
}

function twoDigits(bytes: Buffer, at: number): number {
  return isDigit(bytes[at] as number) && isDigit(bytes[at + 1] as number) ? numberIn(bytes, at, at + 2) : NaN;
}

function numberIn(digits: Buffer, from: number, to: number): number {
  let number = 0;
  for (let at = from; at < to; at++) number = number * 10 + (digits[at] as number) - ZERO;
  return number;
}
