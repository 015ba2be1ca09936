/** The statements of the workload `predicates`. */
import {
  failed,
  isQueryStep,
  rangeCondition,
  rangeStepsOf,
  type BucketRange,
  type Call,
  type QueryStep,
  type RangeStep,
  type RowStep,
  type TableRow,
} from '../../src/internal.js';
import { quoted } from './quoted.js';
import type { Sql } from './session.js';

/** `name` and its copy `alias` hold the key of the operation. `value` is for the marks of updates by a predicate. */
export const RANGE_LAYOUT = {
  columns:
    'name VARCHAR(100) NOT NULL, alias VARCHAR(100) NOT NULL, value TEXT NOT NULL, ' +
    'id INT NOT NULL DEFAULT 0, bucket INT NOT NULL DEFAULT 0',
  key: 'name, id',
  index: 'alias, bucket',
};

/** Counts the updates by a predicate, each of which needs a mark of its own. */
let marks = 0;

/** Whether a call locks rows that it finds by a predicate. Such calls often deadlock. */
export function locksRanges(call: Call): boolean {
  return rangeStepsOf(call)?.some((step) => isQueryStep(step) && step[0] !== 'select') === true;
}

/** Returns the steps with the results of their queries filled in. */
export async function performRanges(sql: Sql, table: string, call: Call): Promise<readonly RangeStep[]> {
  const steps = rangeStepsOf(call) ?? [];
  const key = quoted(String(call.key));
  if (steps.every(([f]) => f === 'insert')) {
    await sql(insertion(table, key, steps as readonly RowStep[]));
    return steps;
  }
  const done: RangeStep[] = [];
  for (const step of steps) {
    if (isQueryStep(step)) {
      done.push([step[0], step[1], await query(sql, table, key, step)]);
    } else {
      await change(sql, table, key, step);
      done.push(step);
    }
  }
  return done;
}

function insertion(table: string, key: string, steps: readonly RowStep[]): string {
  const tuples = steps.map(([, id, bucket]) => `(${key}, ${key}, '', ${id}, ${bucket})`);
  return `INSERT INTO ${table} VALUES ${tuples.join(', ')}`;
}

async function change(sql: Sql, table: string, key: string, step: RowStep): Promise<void> {
  const [f, id, bucket] = step;
  const where = `WHERE name = ${key} AND id = ${id}`;
  const statements = {
    insert: () => insertion(table, key, [step]),
    update: () => `UPDATE ${table} SET bucket = ${bucket} ${where}`,
    delete: () => `DELETE FROM ${table} ${where}`,
  };
  const { matched } = await sql(statements[f]());
  // A node that lags may not have the row yet.
  if (matched !== 1) throw failed('no-such-row', `the ${f} of row ${id} changed ${matched} rows`);
}

async function query(
  sql: Sql,
  table: string,
  key: string,
  [f, range]: QueryStep,
): Promise<readonly TableRow[] | number> {
  const where = `WHERE ${conditionOf(key, range)}`;
  const select = async (rest: string): Promise<readonly TableRow[]> => {
    const { rows } = await sql(`SELECT id, bucket FROM ${table} ${rest}`);
    return rows.map(({ id, bucket }): TableRow => [Number(id), Number(bucket)]).sort(([a], [b]) => a - b);
  };
  switch (f) {
    case 'select':
      return select(where);
    case 'select-for-update':
      return select(`${where} FOR UPDATE`);
    case 'delete-where':
      return (await sql(`DELETE FROM ${table} ${where}`)).matched;
    case 'update-where': {
      // MySQL has no RETURNING, but a transaction always sees its own writes.
      const mark = quoted(++marks);
      await sql(`UPDATE ${table} SET value = ${mark} ${where}`);
      return select(`WHERE name = ${key} AND value = ${mark}`);
    }
  }
}

/** The column with which a condition begins chooses the index. No index serves an expression. */
function conditionOf(key: string, range: BucketRange): string {
  const [, , path = 'index'] = range;
  if (path === 'scan') return `CONCAT(name, '') = ${key} AND ${rangeCondition(range, 'bucket + 0')}`;
  return `${path === 'key' ? 'name' : 'alias'} = ${key} AND ${rangeCondition(range)}`;
}
