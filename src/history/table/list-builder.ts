import type { Op } from '../op.js';
import { doubled } from '../transactions/pairs.js';
import { TableBuilder } from './builder.js';
import { rebuilt, withLazyValues } from './lazy-values.js';
import { OUTCOME, type OpTable } from './op-table.js';

/** On the tape, in place of a length: the value is no list, and its ID follows. */
const NO_LIST = -1;

/** The builder of each table whose lists are kept as items. */
const BUILDERS = new WeakMap<OpTable, ListBuilder>();

/**
 * Builds a table that interns the items of each list instead of the whole list. That is much faster if items recur more
 * often than lists do, as the statements of transactions do. The table is a complete one: see `withLazyValues`.
 */
export class ListBuilder extends TableBuilder {
  /** For each value, its length and then the IDs of its items. */
  #tape = new Int32Array(1024);
  #length = 0;
  /** By event as in `OpTable.events`, where its value begins on the tape. */
  #starts = new Int32Array(1024);
  /** What the columns of values hold while the table is built. */
  readonly noValue = this.values.id(null);

  /** Stores the value of an event as a list of `count` items with these IDs. */
  setItems(event: number, ids: ArrayLike<number>, count: number): void {
    const start = this.#reserve(event, count);
    const tape = this.#tape;
    tape[start] = count;
    for (let i = 0; i < count; i++) tape[start + 1 + i] = ids[i] as number;
  }

  /** Whether the value of an event is this list. */
  hasItems(event: number, ids: ArrayLike<number>, count: number): boolean {
    const start = this.#starts[event] as number;
    if (this.#tape[start] !== count) return false;
    for (let i = 0; i < count; i++) if (this.#tape[start + 1 + i] !== ids[i]) return false;
    return true;
  }

  /** Returns what `convert` makes of each item of an event's value, or undefined if the value is no list. */
  mapItems<T>(event: number, convert: (id: number) => T): T[] | undefined {
    const start = this.#starts[event] as number;
    const count = this.#tape[start] as number;
    if (count === NO_LIST) return undefined;
    const converted = new Array<T>(count);
    for (let i = 0; i < count; i++) converted[i] = convert(this.#tape[start + 1 + i] as number);
    return converted;
  }

  valueAt(event: number): unknown {
    const items = this.mapItems(event, (id) => this.values.value(id));
    return items ?? this.values.value(this.#tape[(this.#starts[event] as number) + 1] as number);
  }

  protected override addValue({ index, type, f, key, value }: Op, process: number): void {
    const event = type === 'invoke' ? 2 * this.size : 2 * this.openRow(process) + 1;
    if (type === 'invoke') this.invoke(index, process, this.nameId(f), this.keyId(key), this.noValue, -1);
    else this.complete(index, process, OUTCOME.ok, this.noValue, -1);
    const ids = (Array.isArray(value) ? value : [value]).map((item) => this.values.id(item));
    this.setItems(event, ids, ids.length);
    if (!Array.isArray(value)) this.#tape[this.#starts[event] as number] = NO_LIST;
  }

  protected override argumentOf(row: number): unknown {
    return this.valueAt(2 * row);
  }

  override build(): OpTable {
    const table = withLazyValues(super.build(), (event) => this.valueAt(event));
    BUILDERS.set(table, this);
    return table;
  }

  /** Makes room for a value of `count` items, and returns its start. */
  #reserve(event: number, count: number): number {
    const start = this.#length;
    this.#length += 1 + count;
    while (this.#length > this.#tape.length) this.#tape = doubled(this.#tape);
    while (event >= this.#starts.length) this.#starts = doubled(this.#starts);
    this.#starts[event] = start;
    return start;
  }
}

/** The values of a table as lists of interned items, at no cost if it was built that way. */
export function listsOf(table: OpTable): ListBuilder {
  return BUILDERS.get(table) ?? (BUILDERS.get(rebuilt(table, new ListBuilder(table.size))) as ListBuilder);
}
