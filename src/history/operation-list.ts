import type { Operation } from './op.js';
import type { OpTable } from './table/index.js';

type Test = (operation: Operation) => boolean;

/**
 * Client operations in order of invocation. The list holds only their rows in a table, and builds an operation each
 * time that it is asked for one. So compare operations by `invoke.index`, never by identity.
 */
export class OperationList implements Iterable<Operation> {
  readonly #table: OpTable;
  /** The rows in the table, in ascending order. */
  readonly rows: Int32Array;

  constructor(table: OpTable, rows: Int32Array) {
    this.#table = table;
    this.rows = rows;
  }

  get length(): number {
    return this.rows.length;
  }

  /** A negative position counts from the end. */
  at(position: number): Operation | undefined {
    const row = this.rows.at(position);
    return row === undefined ? undefined : this.#table.operation(row);
  }

  *[Symbol.iterator](): Iterator<Operation> {
    for (let i = 0; i < this.rows.length; i++) yield this.#table.operation(this.rows[i] as number);
  }

  slice(from: number, to?: number): OperationList {
    return new OperationList(this.#table, this.rows.subarray(from, to));
  }

  /** Like `filter`, but much faster, because it builds no operation. */
  where(test: (row: number) => boolean): OperationList {
    const { rows } = this;
    const kept = new Int32Array(rows.length);
    let count = 0;
    for (let i = 0; i < rows.length; i++) if (test(rows[i] as number)) kept[count++] = rows[i] as number;
    return new OperationList(this.#table, kept.slice(0, count));
  }

  filter(test: Test): OperationList {
    return this.where((row) => test(this.#table.operation(row)));
  }

  find(test: Test): Operation | undefined {
    for (const operation of this) if (test(operation)) return operation;
    return undefined;
  }

  findLast(test: Test): Operation | undefined {
    const row = this.rows.findLast((each) => test(this.#table.operation(each)));
    return row === undefined ? undefined : this.#table.operation(row);
  }

  some(test: Test): boolean {
    return this.find(test) !== undefined;
  }

  every(test: Test): boolean {
    return !this.some((operation) => !test(operation));
  }

  /** Groups the operations by what `groupOf` says about their rows, in order of first appearance. */
  groupBy<Group>(groupOf: (row: number) => Group): ReadonlyMap<Group, OperationList> {
    const { rows } = this;
    const ids = new Map<Group, number>();
    const idAt = new Int32Array(rows.length);
    const sizes: number[] = [];
    for (let i = 0; i < rows.length; i++) {
      const group = groupOf(rows[i] as number);
      const id = ids.get(group) ?? ids.size;
      if (id === ids.size) ids.set(group, id);
      idAt[i] = id;
      sizes[id] = (sizes[id] ?? 0) + 1;
    }

    // The groups lie side by side in one array.
    const sorted = new Int32Array(rows.length);
    const groups = new Map<Group, OperationList>();
    const next: number[] = [];
    let start = 0;
    for (const [group, id] of ids) {
      const end = start + (sizes[id] as number);
      groups.set(group, new OperationList(this.#table, sorted.subarray(start, end)));
      next.push(start);
      start = end;
    }
    for (let i = 0; i < rows.length; i++) sorted[(next[idAt[i] as number] as number)++] = rows[i] as number;
    return groups;
  }

  /** Those that were invoked from one time to another, both included. Times are in nanoseconds. */
  invokedBetween(from: number, to: number): OperationList {
    const { invoked, times } = this.#table;
    const timeAt = (position: number): number => times?.[invoked[this.rows[position] as number] as number] as number;
    const first = firstPosition(this.length, (position) => timeAt(position) >= from);
    const end = firstPosition(this.length, (position) => timeAt(position) > to);
    return this.slice(first, end);
  }

  /** Those that were invoked before the event with this index. */
  invokedBefore(index: number): OperationList {
    return this.slice(0, this.#countBefore(index));
  }

  /** Those that were invoked after the event with this index. */
  invokedAfter(index: number): OperationList {
    return this.slice(this.#countBefore(index + 1));
  }

  #countBefore(index: number): number {
    const { invoked } = this.#table;
    return firstPosition(this.length, (position) => (invoked[this.rows[position] as number] as number) >= index);
  }
}

/** The first of `count` positions that passes a test which all later ones pass too, or `count` if none does. */
export function firstPosition(count: number, test: (position: number) => boolean): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
