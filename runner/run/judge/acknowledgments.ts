import type { History } from '../../../src/history/history.js';
import type { Operation } from '../../../src/history/op.js';
import { firstPosition, type OperationList } from '../../../src/history/operation-list.js';
import { OUTCOME } from '../../../src/history/table/index.js';

/** The successful ones among some operations, in order of acknowledgment. It holds only rows, so it may be long. */
export class Acknowledgments {
  readonly #history: History;
  readonly #rows: Int32Array;

  constructor(operations: OperationList, history: History) {
    const { outcome } = history.table;
    const { rows } = operations.where((row) => outcome[row] === OUTCOME.ok);
    this.#history = history;
    this.#rows = rows.toSorted((a, b) => history.completedAt(a) - history.completedAt(b));
  }

  /** The last operation that passes a test, among those that were acknowledged by some time. */
  findLast(time: number, test: (operation: Operation) => boolean): Operation | undefined {
    const { table } = this.#history;
    const last = this.#rows.subarray(0, this.#countUntil(time)).findLast((row) => test(table.operation(row)));
    return last === undefined ? undefined : table.operation(last);
  }

  /** Those that were acknowledged after one time, and by another. */
  between(start: number, end: number): readonly Operation[] {
    const rows = this.#rows.subarray(this.#countUntil(start), this.#countUntil(end));
    return Array.from(rows, (row) => this.#history.table.operation(row));
  }

  #countUntil(time: number): number {
    const rows = this.#rows;
    return firstPosition(rows.length, (position) => this.#history.completedAt(rows[position] as number) > time);
  }
}

export function hasSucceeded({ completion }: Operation): boolean {
  return completion?.type === 'ok';
}

/** Infinity if the operation did not succeed. */
export function acknowledgedAt({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.time : Infinity;
}

/** Like `Acknowledgments`, for a few operations. */
export function successfulInOrder(operations: readonly Operation[]): readonly Operation[] {
  return operations.filter(hasSucceeded).sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
}
