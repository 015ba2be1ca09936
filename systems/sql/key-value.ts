/** What the dialects share of `scan` and `batch`, on a table with the columns `name` and `value`. */
import type { BatchStep, ScanRange } from '../../src/internal.js';
import type { Sql } from './session.js';

/**
 * Reads a range in one statement, and so from one snapshot. `marks` are the dialect's first two placeholders. The
 * column's collation does not matter, because the keys of a range are equally long and differ only in digits.
 */
export async function scanTable(
  sql: Sql,
  table: string,
  { from, to, limit, backward }: ScanRange,
  marks: readonly [from: string, to: string],
): Promise<unknown> {
  const range = `name >= ${marks[0]} AND name < ${marks[1]}`;
  const order = `ORDER BY name ${backward ? 'DESC' : 'ASC'} LIMIT ${limit}`;
  const { rows } = await sql(`SELECT name, value FROM ${table} WHERE ${range} ${order}`, from, to);
  return rows.map(({ name, value }) => [name, value]);
}

/** Batches that lock their rows in the same order seldom deadlock. */
export function inLockOrder(steps: readonly BatchStep[]): readonly BatchStep[] {
  return steps.toSorted(([, one], [, other]) => (one < other ? -1 : 1));
}
