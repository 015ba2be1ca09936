import type { ProcessId } from '../../src/history/op.js';

/** A history of whole operations, whose events count their times from its first start. */
interface WholeOperations {
  /** A time of the file, which may be an ExactNumber. */
  readonly origin: number;
  /** The first start and the last start or end, as the times since `origin`. */
  readonly first: number;
  readonly last: number;
  /** Set if the times only count the events of the file. */
  readonly isLogical: boolean;
  /** The clients that the file names, without the processes that the reader makes up. */
  readonly clients: readonly ProcessId[];
}

/** When a history happened, by the clock of its file. A reader fills it in. */
export class Period {
  operations: WholeOperations | undefined;
  #first = Infinity;
  #last = -Infinity;

  /** Notes the time of an event. */
  add(time: number): void {
    if (time < this.#first) this.#first = time;
    if (time > this.#last) this.#last = time;
  }

  /** The first and the last time, which may be rounded. Undefined if the file has no times. */
  get bounds(): readonly [number, number] | undefined {
    if (this.operations === undefined) return this.#first <= this.#last ? [this.#first, this.#last] : undefined;
    const { origin, first, last, isLogical } = this.operations;
    return isLogical ? undefined : [Number(origin) + first, Number(origin) + last];
  }
}

/** The seconds since 1970 of the years 2001 and 2096. */
const EPOCH_SECONDS = [1e9, 4e9] as const;
/** A test that would take more than this part of the time since 1970, which is weeks, has a clock of its own. */
const MAX_SHARE = 1e-3;

/** The units in a second, if these are times since 1970 in seconds, milliseconds, microseconds or nanoseconds. */
export function unitsPerSecond([first, last]: readonly [number, number]): number | undefined {
  if (last - first > MAX_SHARE * first) return undefined;
  return [1, 1e3, 1e6, 1e9].find((units) => first >= EPOCH_SECONDS[0] * units && first < EPOCH_SECONDS[1] * units);
}

const UNIT_NAMES: Readonly<Record<number, string>> = { 1: 'seconds', 1e3: 'milliseconds', 1e6: 'microseconds' };

/** `from 10 to 55`. Times since 1970 also get the date that they stand for. */
export function periodText(bounds: readonly [number, number]): string {
  const units = unitsPerSecond(bounds);
  const numbers = `from ${bounds[0]} to ${bounds[1]}`;
  if (units === undefined) return numbers;
  const [first, last] = bounds.map((time) => new Date(Math.round((time / units) * 1000)).toISOString());
  const unit = UNIT_NAMES[units];
  return unit === undefined ? `from ${first} to ${last}` : `${numbers} (${first} in ${unit})`;
}
