import { bareName, TIME_NAMES, type Fields } from './fields.js';
import { formatError, positionText, type Place } from './import/text-error.js';

/** A time of a record. */
interface Reading {
  readonly field: 'time' | 'start' | 'end';
  readonly time: number;
  /** Set if it is written as a date. */
  readonly hasZone: boolean | undefined;
}

/** The units of a clock that counts from 1970. Each is a thousandth of the one before. */
const UNITS = ['seconds', 'milliseconds', 'microseconds', 'nanoseconds'] as const;
/** The seconds from 1970 to the years 2001 and 2115. */
const EARLIEST = 1e9;
const LATEST = 4.6e9;
/** Two times in different units stand for the same period if they differ by less than this fraction. */
const SAME_PERIOD = 0.01;
/** A time within this factor of the first has its unit. */
const SAME_UNIT = 100;
const UNIT_IN_NAME = /(ns|us|ms)$/;
const NAMES_WITH_UNIT = [...TIME_NAMES.start, ...TIME_NAMES.end].filter((name) => UNIT_IN_NAME.test(name));
const MAX_NAMES = 1000;
const ZONE_HINT = 'Give every date its zone, such as Z or +01:00, in the file or with --map.';
const UNIT_HINT = 'Write all times as dates, or all as numbers in the same unit, in the file or with --map.';

/**
 * Makes sure that the times of a history can be compared. Several files may share one Clock. A scanner may pass over
 * the numbers that `fits` accepts, and the dates that agree with `hasZones`.
 */
export class Clock {
  /** Whether dates have a zone. Undefined until the first date. */
  hasZones: boolean | undefined;
  #firstDate = '';
  /** The first time that is not 0. */
  #first: { readonly time: number; readonly isDate: boolean; readonly position: string } | undefined;
  /** The times that need no closer look. */
  #least = Infinity;
  #most = -Infinity;
  #nameWithUnit: string | undefined;
  readonly #seenNames = new Set<string>();

  /** Forgets the unit of the earlier times. Whole files are compared by their periods. */
  beginFile(): void {
    this.#first = undefined;
    this.#least = Infinity;
    this.#most = -Infinity;
  }

  /** Whether a number certainly agrees with the earlier times. NaN stands for no time. */
  fits(time: number): boolean {
    return !(time < this.#least || time > this.#most) || time === 0;
  }

  /** Throws FaultlineError `history-format` (usage) if the time does not agree with the earlier ones. */
  note(reading: Reading, source: string, place: Place): void {
    const isZoned = reading.hasZone;
    const isNewKindOfDate = isZoned !== undefined && isZoned !== this.hasZones;
    if (isNewKindOfDate) this.#noteDate(reading, isZoned, source, place);
    else if (this.fits(Number(reading.time))) return;
    if (this.#first === undefined) this.#begin(Number(reading.time), isZoned !== undefined, source, place);
    else this.#compare(reading, isZoned !== undefined, source, place);
  }

  /** Throws FaultlineError `history-format` (usage) if names such as `start_ms` and `end_ns` have different units. */
  noteNames(record: Fields, source: string, place: Place): void {
    for (const name in record) {
      if (this.#seenNames.has(name)) continue;
      const unit = unitInName(name);
      if (unit !== undefined && unit !== unitInName((this.#nameWithUnit ??= name)))
        throw formatError(source, place, `${name} and ${this.#nameWithUnit} have different units`, UNIT_HINT);
      if (this.#seenNames.size < MAX_NAMES) this.#seenNames.add(name);
    }
  }

  #noteDate({ field }: Reading, isZoned: boolean, source: string, place: Place): void {
    if (this.hasZones !== undefined) {
      const other = `the one at ${this.#firstDate}`;
      const contrast = isZoned ? `a zone, but ${other} has none` : `no zone, but ${other} has one`;
      throw formatError(source, place, `${field}: this date has ${contrast}`, ZONE_HINT);
    }
    this.hasZones = isZoned;
    this.#firstDate = positionText(source, place);
  }

  #begin(time: number, isDate: boolean, source: string, place: Place): void {
    this.#first = { time, isDate, position: positionText(source, place) };
    const hasKnownUnit = isDate || unitOf(time) >= 0;
    this.#least = hasKnownUnit ? time / SAME_UNIT : -Infinity;
    this.#most = hasKnownUnit ? time * SAME_UNIT : Infinity;
  }

  #compare({ field, time: exact }: Reading, isDate: boolean, source: string, place: Place): void {
    const first = this.#first;
    const time = Number(exact);
    if (first === undefined) return;
    // Dates are read as nanoseconds since 1970, so a number in another unit would come decades before them.
    if (isDate !== first.isDate && isLarge(time) !== isLarge(first.time)) {
      const number = isDate ? first.time : time;
      const message = `${field}: some operations have a date, and others a number such as ${number}`;
      throw formatError(source, place, message, UNIT_HINT);
    }
    const unit = unitOf(time);
    const firstUnit = unitOf(first.time);
    const ratio = time / first.time / 1000 ** (unit - firstUnit);
    if (unit >= 0 && firstUnit >= 0 && unit !== firstUnit && Math.abs(ratio - 1) < SAME_PERIOD) {
      const units = `${UNITS[unit]} since 1970, but the time at ${first.position} is in ${UNITS[firstUnit]}`;
      throw formatError(source, place, `${field}: ${String(exact)} is in ${units}`, UNIT_HINT);
    }
    // A clock that counts from the start of a test passes through all magnitudes.
    if (isDate || first.isDate) return;
    this.#least = -Infinity;
    this.#most = Infinity;
  }
}

/** The index of the unit in which a time would be a recent date, or -1. */
function unitOf(time: number): number {
  return UNITS.findIndex((_, n) => time >= EARLIEST * 1000 ** n && time < LATEST * 1000 ** n);
}

function unitInName(name: string): string | undefined {
  const bare = bareName(name);
  return NAMES_WITH_UNIT.includes(bare) ? bare.slice(-2) : undefined;
}

/** Nanoseconds since 1970 have exceeded this since April of that year. Microseconds will not until 2255. */
const isLarge = (time: number): boolean => time > Number.MAX_SAFE_INTEGER;
