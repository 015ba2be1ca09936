/** Converts what a client file's function returned for a transaction with range queries. */
import { isRecord } from '../../src/history/is-record.js';
import { isQueryStep, type QueryStep, type RangeStep, type TableRow } from '../../src/history/ranges.js';
import { mistake, show } from './mistake.js';

const INTEGER = /^-?\d+$/;
/** Where drivers report how many rows a statement changed. */
const COUNTS = ['rowCount', 'affectedRows', 'changes', 'count'];

/** Accepts the steps with their results filled in, one result for each step, or one for each query. */
export function completedRanges(f: string, steps: readonly RangeStep[], result: unknown): readonly RangeStep[] {
  const queries = steps.filter(isQueryStep);
  if (queries.length === 0) return steps;
  const answered = [steps, queries].find(({ length }) => Array.isArray(result) && result.length === length);
  if (answered === undefined)
    throw mistake(`${f} returned ${show(result)}`, 'Return an array with the result of each step that has a range.');
  return steps.map((step) => {
    if (!isQueryStep(step)) return step;
    const item = (result as readonly unknown[])[answered.indexOf(step)];
    const isWholeStep = Array.isArray(item) && item[0] === step[0];
    return [step[0], step[1], resultOf(f, step, isWholeStep ? item[2] : item)];
  });
}

function resultOf(f: string, [statement]: QueryStep, result: unknown): readonly TableRow[] | number {
  if (statement === 'delete-where') return countOf(f, result);
  const items = isRecord(result) ? result['rows'] : result;
  const rows = Array.isArray(items) ? items.map(rowOf) : [undefined];
  if (rows.every((row) => row !== undefined)) return rows.sort(([a], [b]) => a - b);
  throw mistake(
    `${f} returned ${show(result)} for a step ${statement}`,
    'Return the rows that it found, each as { id, bucket } or as [id, bucket].',
  );
}

function rowOf(row: unknown): TableRow | undefined {
  const fields: unknown = isRecord(row) ? [row['id'] ?? row['ID'], row['bucket'] ?? row['BUCKET']] : row;
  if (!Array.isArray(fields) || fields.length !== 2 || !fields.every(isInteger)) return undefined;
  return [Number(fields[0]), Number(fields[1])];
}

function countOf(f: string, result: unknown): number {
  const reported = COUNTS.map((field) => (Object(result) as Readonly<Record<string, unknown>>)[field]);
  const count = [result, ...reported].find(isInteger);
  if (count !== undefined) return Number(count);
  throw mistake(`${f} returned ${show(result)} for a step delete-where`, 'Return the number of rows that it deleted.');
}

function isInteger(value: unknown): value is number | bigint | string {
  return ['number', 'bigint', 'string'].includes(typeof value) && INTEGER.test(String(value));
}
