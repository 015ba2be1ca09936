/**
 * Spreadsheets write numbers in the way of their country. `1.000` may be one or a thousand, and `1,5` one and a half or
 * a list. A map can say which by exporting `decimalMark`. Otherwise it must not depend on such a cell.
 */
import type { FaultlineError } from '../../../src/errors.js';
import { isDigit, MINUS, PLUS, SPACE } from '../ascii.js';
import type { Fields } from '../fields.js';
import { formatError } from '../import/text-error.js';
import type { SourceRecord } from './source-record.js';

/** With null, the map gets every cell as it is written. */
export type DecimalMark = ',' | '.' | null;

/** The first cell of a column that the map has read, and that has several meanings. */
interface Doubt {
  readonly line: number;
  readonly column: string;
  readonly cell: string;
}

type Row = Record<string, string>;

/** Digits with marks between them. It captures the first mark. */
const NUMERAL = /^\s*[-+]?\d+([.,'’\s])(?:\d+[.,'’\s])*\d+\s*$/;
/** A number with groups of thousands, or with India's groups of two. It captures their mark. */
const GROUPED = /^\s*[-+]?[1-9]\d{0,2}(?=([.,'’\s]))(?:\1\d{2,3})*\1\d{3}(?:(?!\1)[.,]\d+)?\s*$/;
const DECIMAL_COMMA = /^\s*[-+]?\d+,\d+\s*$/;
const KEPT_IN = ['key', 'value', 'result', 'start', 'end', 'time', 'process', 'node', 'error'];
const CURE =
  "If 1.000,5 is how the table writes numbers, add this line to the map: export const decimalMark = ','; For " +
  "1,000.5, export '.' instead. The map then gets 1000.5. If such cells are no numbers, or the map converts them, " +
  'export null.';

/** Whether a cell's meaning may depend on the country. A table with commas between its cells has decimal points. */
export function isNumeral(cell: string, separator: string): boolean {
  const first = cell === '' ? 0 : cell.charCodeAt(0);
  if (!isDigit(first) && first !== MINUS && first !== PLUS && first !== SPACE) return false;
  let at = 1;
  while (at < cell.length && isDigit(cell.charCodeAt(at))) at++;
  if (at >= cell.length) return false;
  return (separator !== ',' || cell[at] !== '.' || cell.includes(',')) && NUMERAL.test(cell);
}

/** Converts the numerals of one table, or finds out whether its map depends on what they mean. */
export class Numerals {
  readonly #source: string;
  readonly #decimalMark: DecimalMark | undefined;
  /** By mark and column. Null once the column has shown that the mark does not separate thousands. */
  readonly #doubts = new Map<string, Doubt | null>();
  /** The cells of the current row that have a comma, but no groups of thousands. */
  #withComma: (readonly [topic: string, cell: string])[] = [];

  constructor(source: string, decimalMark: DecimalMark | undefined) {
    this.#source = source;
    this.#decimalMark = decimalMark;
  }

  /** The refusal of the table, unless a later row settles the doubt. */
  get refusal(): FaultlineError | undefined {
    const doubt = this.#doubts.values().find((one) => one !== null);
    if (doubt === undefined) return undefined;
    const message = `the cell ${JSON.stringify(doubt.cell)} in the column ${doubt.column} can be read in several ways`;
    return formatError(this.#source, { line: doubt.line }, message, CURE);
  }

  /** Call this before the map gets a record. It changes the record's data. */
  prepare({ data, line, numerals }: SourceRecord): void {
    if (this.#withComma.length > 0) this.#withComma = [];
    if (numerals === undefined || this.#decimalMark === null) return;
    const row = data as Row;
    for (const column of numerals) {
      if (this.#decimalMark === undefined) this.#watch(row, column, line);
      else row[column] = plain(row[column] as string, this.#decimalMark);
    }
  }

  /** A map that returns `1,5` as text, as a list or as 1.5 knows the commas of that column. `parseFloat` returns 1. */
  noteOutput(output: Fields): void {
    for (const [topic, cell] of this.#withComma)
      if (this.#doubts.get(topic) && KEPT_IN.some((name) => holds(output[name], cell))) this.#doubts.set(topic, null);
  }

  #watch(row: Row, column: string, line: number): void {
    let cell = row[column] as string;
    const mark = NUMERAL.exec(cell)?.[1];
    const topic = `${mark}${column}`;
    if (this.#doubts.get(topic) === null) return;
    if (!GROUPED.test(cell)) {
      if (mark !== ',') return void this.#doubts.set(topic, null);
      this.#withComma.push([topic, cell.trim()]);
    }
    if (this.#doubts.has(topic)) return;
    const doubt = { line, column, cell };
    // A column that the map never reads cannot change the verdict.
    const get = (): string => {
      this.#doubts.getOrInsert(topic, doubt);
      return cell;
    };
    const set = (value: string): void => {
      cell = value;
    };
    Object.defineProperty(row, column, { get, set });
  }
}

/** Whether a value or one of its parts has all of a cell with commas. */
function holds(value: unknown, cell: string): boolean {
  if (typeof value === 'object' && value !== null)
    return (Array.isArray(value) && value.join() === cell) || Object.values(value).some((part) => holds(part, cell));
  const number = Number(cell.replace(',', '.'));
  return value === cell || (Number(value) === number && !Number.isInteger(number));
}

/** A number as JavaScript writes it. Any other cell stays as it is. */
function plain(cell: string, decimalMark: ',' | '.'): string {
  const groupMark = GROUPED.exec(cell)?.[1];
  const digits = groupMark === undefined || groupMark === decimalMark ? cell : cell.replaceAll(groupMark, '');
  return decimalMark === ',' && DECIMAL_COMMA.test(digits) ? digits.replace(',', '.') : digits;
}
