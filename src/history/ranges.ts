/** Transactions with queries by a predicate. They work on a table of rows, each with an id and a bucket. */
import type { Op } from './op.js';

/** It is not called `txn`, because clients that implement `txn` do not know these steps. */
export const RANGE_TXN = 'rangeTxn';

/**
 * The steps with a predicate. `update-where` rewrites the matching rows without changing their buckets, and returns
 * them as a query does. `delete-where` returns their number.
 */
export const RANGE_STATEMENTS = ['select', 'select-for-update', 'update-where', 'delete-where'] as const;
export type RangeStatement = (typeof RANGE_STATEMENTS)[number];

/** How the database should find the rows: by an index on the bucket, by a range of the primary key, or by a scan. */
export const ACCESS_PATHS = ['index', 'key', 'scan'] as const;
export type AccessPath = (typeof ACCESS_PATHS)[number];

/** The buckets `from` to `to`, both included. */
export type BucketRange = readonly [from: number, to: number, path?: AccessPath];
export type TableRow = readonly [id: number, bucket: number];

export type RowStep =
  | readonly [f: 'insert' | 'update', id: number, bucket: number]
  | readonly [f: 'delete', id: number, bucket: null];
/** The result is null in an invocation. */
export type QueryStep = readonly [f: RangeStatement, range: BucketRange, result: readonly TableRow[] | number | null];
export type RangeStep = RowStep | QueryStep;

/** Returns the steps of a `rangeTxn`, or undefined for any other operation. */
export function rangeStepsOf({ f, value }: Pick<Op, 'f' | 'value'>): readonly RangeStep[] | undefined {
  const isSteps = f === RANGE_TXN && Array.isArray(value) && value.every(Array.isArray);
  return isSteps ? (value as unknown as RangeStep[]) : undefined;
}

export function isQueryStep(step: RangeStep): step is QueryStep {
  return RANGE_STATEMENTS.includes(step[0] as RangeStatement);
}

/** Whether a transaction neither changes nor locks a row, so that a replica can run it. */
export function onlySelects(op: Pick<Op, 'f' | 'value'>): boolean {
  return rangeStepsOf(op)?.every(([f]) => f === 'select') === true;
}

/** A range as a condition of SQL on a column, or on an expression. */
export function rangeCondition([from, to]: BucketRange, column = 'bucket'): string {
  return from === to ? `${column} = ${from}` : `${column} BETWEEN ${from} AND ${to}`;
}
