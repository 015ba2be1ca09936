import { doubled } from '../../../src/history/transactions/pairs.js';
import type { Place } from '../import/text-error.js';

/** The place of the record from which a map made the output with this number. */
export interface OutputPlace extends Place {
  readonly output: number;
}

/** Knows from which record each output of a map came, and from which output each event. */
export class Origins {
  /** The number of records that were read, and of those that the map skipped. */
  records = 0;
  skipped = 0;
  outputs = 0;
  /** By output. A column of 0 is unknown. */
  #lines = new Int32Array(1024);
  #columns = new Int32Array(1024);
  #outputOfEvent = new Int32Array(1024);
  #events = 0;

  get isAllSkipped(): boolean {
    return this.records > 0 && this.outputs === 0;
  }

  /** Returns the number of the new output. */
  addOutput({ line, column }: Place): number {
    if (this.outputs === this.#lines.length) {
      this.#lines = doubled(this.#lines);
      this.#columns = doubled(this.#columns);
    }
    this.#lines[this.outputs] = line;
    if (column !== undefined) this.#columns[this.outputs] = column;
    return this.outputs++;
  }

  addEvent(output: number): void {
    if (this.#events === this.#outputOfEvent.length) this.#outputOfEvent = doubled(this.#outputOfEvent);
    this.#outputOfEvent[this.#events++] = output;
  }

  outputOf(event: number): number | undefined {
    return event < this.#events ? this.#outputOfEvent[event] : undefined;
  }

  /** The place has a column only if an earlier record begins in the same line. */
  placeOf(output: number): OutputPlace {
    const line = this.#lines[output] as number;
    const column = this.#columns[output] as number;
    const sharesLine = column > 1 && output > 0 && this.#lines[output - 1] === line;
    return sharesLine ? { line, output, column } : { line, output };
  }

  placeOfEvent(event: number): OutputPlace | undefined {
    const output = this.outputOf(event);
    return output === undefined ? undefined : this.placeOf(output);
  }
}
