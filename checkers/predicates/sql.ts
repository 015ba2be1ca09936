/** Statements as SQL: in short for a sentence, and in full for a script. */
import { rangeCondition, shorten, stepKey } from '../../src/internal.js';
import { isQuery, type Change, type Predicate, type Query, type RowId, type Statement } from './statements.js';

export const TABLE = 'phantoms';
/** A longer result is shortened. */
const MAX_IDS = 12;

export function idText(id: RowId): string {
  return stepKey(id, 20);
}

/** `WHERE bucket = 1 FOR UPDATE`, or `of all rows`. Writes by a predicate begin with their verb. */
export function queryText({ f, predicate }: Query): string {
  const condition = conditionOf(predicate);
  const where = condition === undefined ? 'of all rows' : `WHERE ${condition}`;
  if (f === 'update-where') return `UPDATE ${where}`;
  if (f === 'delete-where') return `DELETE ${where}`;
  return `SELECT ${where}${f === 'select' ? '' : ' FOR UPDATE'}`;
}

/** A statement with its result: `SELECT WHERE bucket = 1 → rows [1, 3]`. */
export function statementText(statement: Statement): string {
  if (!isQuery(statement)) return changeText(statement);
  const { result } = statement;
  if (result === undefined) return queryText(statement);
  if (typeof result === 'number') return `${queryText(statement)} → ${result} ${result === 1 ? 'row' : 'rows'}`;
  const ids = shorten(`[${result.map(([id]) => idText(id)).join(', ')}]`, 4 * MAX_IDS);
  return `${queryText(statement)} → ${result.length === 0 ? 'no rows' : `rows ${ids}`}`;
}

function changeText({ f, id, bucket }: Change): string {
  if (f === 'insert') return `INSERT row ${idText(id)} into bucket ${bucket}`;
  return f === 'update' ? `UPDATE row ${idText(id)} to bucket ${bucket}` : `DELETE row ${idText(id)}`;
}

function conditionOf({ from, to, modulo, id }: Predicate, column = 'bucket'): string | undefined {
  if (id !== undefined) return `id = ${idText(id)}`;
  if (modulo !== undefined) return `${column} % ${modulo[0]} = ${modulo[1]}`;
  return from === -Infinity ? undefined : rangeCondition([from, to], column);
}

/** The SQL of a statement whose ids are numbers. `mark` must differ between the updates by a predicate. */
export function sqlOf(statement: Statement, mark: number): readonly string[] {
  if (!isQuery(statement)) return [changeSql(statement)];
  const where = whereSql(statement.predicate);
  const select = `SELECT id, bucket FROM ${TABLE}`;
  switch (statement.f) {
    case 'select':
      return [`${select}${where};`];
    case 'select-for-update':
      return [`${select}${where} FOR UPDATE;`];
    case 'update-where':
      return [`UPDATE ${TABLE} SET mark = ${mark}${where};`, `${select} WHERE mark = ${mark};`];
    case 'delete-where':
      return [`DELETE FROM ${TABLE}${where};`];
  }
}

function changeSql({ f, id, bucket }: Change): string {
  if (f === 'insert') return `INSERT INTO ${TABLE} (id, bucket) VALUES (${id}, ${bucket});`;
  if (f === 'update') return `UPDATE ${TABLE} SET bucket = ${bucket} WHERE id = ${id};`;
  return `DELETE FROM ${TABLE} WHERE id = ${id};`;
}

/** An expression keeps the database from using the index. */
function whereSql(predicate: Predicate): string {
  const { path = 'index' } = predicate;
  const condition = conditionOf(predicate, path === 'index' ? 'bucket' : 'bucket + 0');
  if (condition === undefined) return '';
  return path === 'key' ? ` WHERE id > 0 AND ${condition}` : ` WHERE ${condition}`;
}
