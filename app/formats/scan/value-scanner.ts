import type { TableBuilder } from '../../../src/history/table/index.js';
import { Codes } from '../../../src/history/transactions/codes.js';
import type { EventOrder } from '../event-order.js';
import { EventScanner } from './event-scanner.js';
import type { Syntax } from './tokens.js';

const [LIST, LIST_END] = [0x5b, 0x5d];

/** Reads the events whose value is a scalar or a pair of them directly into the columns of a table. */
export class ValueScanner extends EventScanner {
  readonly #builder: TableBuilder;
  readonly #codes: Codes;

  constructor(builder: TableBuilder, order: EventOrder, syntax: Syntax) {
    const codes = new Codes(builder.values);
    super(builder, codes, order, syntax);
    this.#builder = builder;
    this.#codes = codes;
    // The checkers look these up.
    for (const value of [true, false]) builder.values.id(value);
  }

  protected value(): number {
    const { tokens } = this;
    const isPair = tokens.take(LIST);
    const first = tokens.scalar();
    if (Number.isNaN(first)) return NaN;
    this.first = this.#codes.idOf(first);
    if (!isPair) return first;
    const second = tokens.hasMore() ? tokens.scalar() : NaN;
    if (Number.isNaN(second)) return NaN;
    this.second = this.#codes.idOf(second);
    return tokens.take(LIST_END) ? 0 : NaN;
  }

  protected ask(): boolean {
    return true;
  }

  protected repeats(_value: number, row: number): boolean {
    return this.#builder.hasArgument(row, this.first, this.second);
  }

  protected answer(): boolean {
    return true;
  }
}
