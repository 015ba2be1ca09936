import type { ListBuilder } from '../../../src/history/table/list-builder.js';
import { Codes } from '../../../src/history/transactions/codes.js';
import { LIST, LIST_END } from '../ascii.js';
import { EventScanner, type Scan } from './event-scanner.js';

/** Reads the events whose values are lists, item by item. An item that it has met recently is not parsed again. */
export class ListScanner extends EventScanner {
  readonly #builder: ListBuilder;
  readonly #codes: Codes;
  /** The IDs of the items of the last value. */
  readonly #ids: number[] = [];

  constructor(builder: ListBuilder, scan: Scan) {
    const codes = new Codes(builder.values);
    super(builder, codes, scan, true);
    this.#builder = builder;
    this.#codes = codes;
  }

  override steps(): number {
    const { tokens } = this;
    let count = 0;
    if (!tokens.take(LIST)) return NaN;
    do {
      const code = tokens.item();
      if (Number.isNaN(code)) return NaN;
      this.#ids[count++] = this.#codes.idOf(code);
    } while (tokens.hasMore());
    return tokens.take(LIST_END) ? count : NaN;
  }

  protected override ask(count: number): boolean {
    this.#builder.setItems(2 * this.#builder.size, this.#ids, count);
    return true;
  }

  protected override answer(count: number, row: number): boolean {
    this.#builder.setItems(2 * row + 1, this.#ids, count);
    return true;
  }

  protected override repeats(count: number, row: number): boolean {
    return this.#builder.hasItems(2 * row, this.#ids, count);
  }
}
