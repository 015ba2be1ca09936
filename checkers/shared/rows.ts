/** What the columns of a run's table say about a row. Asking them is many times faster than building its operation. */
import {
  ABANDONED,
  isRefusal,
  OUTCOME,
  type Key,
  type OpError,
  type OpTable,
  type TimedTable,
} from '../../src/internal.js';

export function nameAt({ names, f }: OpTable, row: number): string {
  return names[f[row] as number] as string;
}

export function keyAt({ keys, key }: OpTable, row: number): Key | undefined {
  return keys[key[row] as number];
}

/** The index of the event that completed a row, or Infinity if there is none. */
export function endIndexAt({ completed }: OpTable, row: number): number {
  const index = completed[row] as number;
  return index < 0 ? Infinity : index;
}

export function isOkAt({ outcome }: OpTable, row: number): boolean {
  return outcome[row] === OUTCOME.ok;
}

/** The error of a row that definitely had no effect. */
export function failureAt(table: TimedTable, row: number): OpError | undefined {
  return table.outcome[row] === OUTCOME.fail ? table.errorOf(row) : undefined;
}

/** See `isAnswered`. */
export function isAnsweredAt(table: TimedTable, row: number): boolean {
  if (table.outcome[row] !== OUTCOME.fail) return isOkAt(table, row);
  return isRefusal(nameAt(table, row), table.errorOf(row));
}

/** See `isAbandoned`. */
export function isAbandonedAt(table: TimedTable, row: number): boolean {
  return table.outcome[row] === OUTCOME.info && table.errorOf(row)?.code === ABANDONED;
}
