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
