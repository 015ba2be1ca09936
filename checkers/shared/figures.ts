import {
  commonestErrorOf,
  NS_PER_MS,
  OUTCOME,
  type History,
  type Operation,
  type OperationList,
} from '../../src/internal.js';
import { quantiles } from './quantiles.js';
import { isOkAt } from './rows.js';

export type Operations = readonly Operation[] | OperationList;

/** Counts of operations by outcome. `open` operations never completed. */
export interface Outcomes {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly open: number;
}

/** The latencies of successful operations, in milliseconds. */
export interface Latencies {
  readonly p50: number;
  readonly p95: number;
  readonly p99: number;
  readonly max: number;
}

export function outcomesOf({ rows }: OperationList, { table: { outcome, completed } }: History): Outcomes {
  const counts = { ok: 0, fail: 0, info: 0, open: 0 };
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i] as number;
    if (outcome[row] === OUTCOME.ok) counts.ok++;
    else if (outcome[row] === OUTCOME.fail) counts.fail++;
    else if (completed[row] === -1) counts.open++;
    else counts.info++;
  }
  return counts;
}

/**
 * Quotes the most common error, as `"disk full"` or, if some operations ended differently, `mostly "disk full"`.
 * `verb` stands before the quotation. Returns undefined if there are no errors.
 */
export function reasonOf(operations: Operations, verb = ''): string | undefined {
  const error = commonestErrorOf(operations);
  return error === undefined
    ? undefined
    : `${error.count === operations.length ? '' : 'mostly '}${verb}"${error.text}"`;
}

export function latenciesOf({ rows }: OperationList, history: History): Latencies | undefined {
  const times = new Float64Array(rows.length);
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i] as number;
    if (isOkAt(history.table, row)) times[count++] = (history.completedAt(row) - history.invokedAt(row)) / NS_PER_MS;
  }
  if (count === 0) return undefined;
  const [p50 = 0, p95 = 0, p99 = 0, max = 0] = quantiles(times.subarray(0, count), [0.5, 0.95, 0.99, 1]).map(round);
  return { p50, p95, p99, max };
}

/** Groups operations by the names of their rows, in order of first appearance. Those without a name are omitted. */
export function groupByName(
  operations: OperationList,
  name: (row: number) => string | undefined,
): ReadonlyMap<string, OperationList> {
  return new Map([...operations.groupBy(name)].flatMap(([of, group]) => (of === undefined ? [] : [[of, group]])));
}

function round(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
