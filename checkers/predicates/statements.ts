/** Reads the steps of a transaction as statements on a table. It accepts faultline's steps and those of Elle. */
import {
  ACCESS_PATHS,
  canonical,
  isRecord,
  RANGE_STATEMENTS,
  shorten,
  type AccessPath,
  type RangeStatement,
} from '../../src/internal.js';

export type RowId = number | string;
export type FoundRow = readonly [id: RowId, bucket: number];

/** A row matches if it meets all parts. */
export interface Predicate {
  readonly from: number;
  readonly to: number;
  readonly path: AccessPath | undefined;
  readonly modulo: readonly [modulus: number, remainder: number] | undefined;
  /** Set for the read of a single row. */
  readonly id: RowId | undefined;
}

export interface Change {
  readonly f: 'insert' | 'update' | 'delete';
  readonly id: RowId;
  /** Null for a delete. */
  readonly bucket: number | null;
  /** Set for Elle's write, which also creates a row that does not exist. */
  readonly mayCreate?: true;
}

export interface Query {
  readonly f: RangeStatement;
  readonly predicate: Predicate;
  /** The rows that it returned, or for `delete-where` their number. Undefined unless its transaction succeeded. */
  readonly result: readonly FoundRow[] | number | undefined;
}

export type Statement = Change | Query;

/** What is wrong with the value of an operation. */
export class BadStep extends Error {}

const EVERY_ROW: Predicate = { from: -Infinity, to: Infinity, path: undefined, modulo: undefined, id: undefined };
const INTEGER = /^-?\d{1,15}$/;

export function isQuery(statement: Statement): statement is Query {
  const { f } = statement;
  return f !== 'insert' && f !== 'update' && f !== 'delete';
}

export function matches({ from, to, modulo, id }: Predicate, rowId: RowId, bucket: number | null): boolean {
  if (bucket === null || bucket < from || bucket > to) return false;
  if (id !== undefined) return id === rowId;
  return modulo === undefined || ((bucket % modulo[0]) + modulo[0]) % modulo[0] === modulo[1];
}

/** The inserts of an `init`, whose value has the bucket of each row. Throws BadStep. */
export function initialRowsIn(value: unknown): readonly Change[] {
  return rowsOf(value ?? []).map(([id, bucket]) => ({ f: 'insert', id, bucket }));
}

/** With `hasResults`, the step is that of a completion. Throws BadStep. */
export function statementOf(step: unknown, hasResults: boolean): Statement {
  if (!Array.isArray(step)) throw new BadStep('its value is not a list of steps');
  const f: unknown = step[0];
  const subject: unknown = step[1];
  const value: unknown = step[2];
  switch (f) {
    case 'insert':
    case 'update':
      return { f, id: idOf(subject), bucket: integerOf(value, 'a bucket') };
    case 'w':
      return { f: 'update', id: idOf(subject), bucket: integerOf(value, 'a bucket'), mayCreate: true };
    case 'delete':
      return { f, id: idOf(subject), bucket: null };
    case 'r':
      return pointRead(idOf(subject), value, hasResults);
    case 'rp':
      return { f: 'select', predicate: ellePredicate(subject), result: hasResults ? rowsOf(value) : undefined };
    case 'delete-where':
      return { f, predicate: rangeOf(subject), result: hasResults ? integerOf(value, 'a number of rows') : undefined };
    default:
      if (!RANGE_STATEMENTS.includes(f as RangeStatement)) throw new BadStep(`there is no step ${shown(f)}`);
      return { f: f as RangeStatement, predicate: rangeOf(subject), result: hasResults ? rowsOf(value) : undefined };
  }
}

function pointRead(id: RowId, value: unknown, hasResult: boolean): Query {
  const rows: readonly FoundRow[] = (value ?? null) === null ? [] : [[id, integerOf(value, 'a bucket')]];
  return { f: 'select', predicate: { ...EVERY_ROW, id }, result: hasResult ? rows : undefined };
}

function rangeOf(range: unknown): Predicate {
  if (!Array.isArray(range)) throw new BadStep(`${shown(range)} is not a range such as [1, 2]`);
  const path = ACCESS_PATHS.includes(range[2] as AccessPath) ? (range[2] as AccessPath) : undefined;
  const from = integerOf(range[0], 'a bucket');
  return { from, to: integerOf(range[1], 'a bucket'), path, modulo: undefined, id: undefined };
}

function ellePredicate(predicate: unknown): Predicate {
  if (predicate === 'true' || predicate === true) return EVERY_ROW;
  const [operator, first, second] = Array.isArray(predicate) ? (predicate as readonly unknown[]) : [];
  if (operator === '=') return rangeOf([first, first]);
  if (operator === 'mod' && Number(first) > 0)
    return { ...EVERY_ROW, modulo: [integerOf(first, 'a modulus'), integerOf(second, 'a remainder')] };
  throw new BadStep(`there is no predicate such as ${shown(predicate)}`);
}

/** Accepts a list of pairs, or a map from ids to buckets. */
export function rowsOf(result: unknown): readonly FoundRow[] {
  const rows: unknown = isRecord(result) ? Object.entries(result) : result;
  if (!Array.isArray(rows)) throw new BadStep(`a query returned ${shown(result)} instead of a list of rows`);
  if (rows.every(isPlainRow)) return rows;
  return rows.map((row: unknown) => {
    if (!Array.isArray(row)) throw new BadStep(`${shown(row)} is not a row such as [3, 1]`);
    return [idOf(row[0]), integerOf(row[1], 'a bucket')];
  });
}

function isPlainRow(row: unknown): row is FoundRow {
  return Array.isArray(row) && Number.isSafeInteger(row[0]) && Number.isSafeInteger(row[1]);
}

/** The keys of a map are texts, so a text of digits stands for its number. */
function idOf(id: unknown): RowId {
  return typeof id === 'string' && !INTEGER.test(id) ? id : integerOf(id, 'the id of a row');
}

function integerOf(value: unknown, what: string): number {
  if (Number.isSafeInteger(value)) return value as number;
  if (typeof value === 'string' && INTEGER.test(value)) return Number(value);
  throw new BadStep(`${what} must be an integer, not ${shown(value)}`);
}

function shown(value: unknown): string {
  return shorten(canonical(value ?? null), 60);
}
