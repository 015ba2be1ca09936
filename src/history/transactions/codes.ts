import { ValueTable } from '../table/index.js';

/** Stands for values by numbers, so that the common integers are never looked up. */
export class Codes {
  readonly #values: ValueTable;

  constructor(values = new ValueTable()) {
    this.#values = values;
  }

  /**
   * Returns an integer that only equal values share. A natural number is its own code, a negative integer is doubled,
   * and other values get the odd negative numbers.
   */
  codeOf(value: unknown): number {
    if (!Number.isSafeInteger(value)) return -1 - 2 * this.#values.id(value);
    return (value as number) < 0 ? 2 * (value as number) : Math.abs(value as number);
  }

  /** The ID of a code's value in the table of values. */
  idOf(code: number): number {
    if (code >= 0) return this.#values.ofNumber(code);
    const isInteger = (code & 1) === 0;
    return isInteger ? this.#values.ofNumber(code / 2) : ~code >> 1;
  }

  decode(code: number): unknown {
    if (code >= 0) return code;
    const isInteger = (code & 1) === 0;
    return isInteger ? code / 2 : this.#values.value(~code >> 1);
  }
}
