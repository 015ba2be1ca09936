/** Reads the rows of a table (RFC 4180) as objects of strings. Spaces in a cell are part of its value. */
import { QUOTE, SPACE } from '../ascii.js';
import { piecewise, type PieceEvents } from '../import/pieces.js';
import { formatError, type Place } from '../import/text-error.js';
import { encodingError } from '../lines.js';
import type { ReadTimer } from '../read-timer.js';
import { MIN_COLUMNS, type Header } from './csv-header.js';
import { CsvRows } from './csv-rows.js';
import { isNumeral } from './numerals.js';
import type { RecordBatches, SourceRecord } from './source-record.js';

type Cells = readonly string[];
type Chunks = AsyncIterable<Uint8Array>;

const HINT = 'Put a field in double quotes if it holds a separator, and double the quotes within it.';
const NOT_CLOSED = 'a quote in this row is not closed at the end of its field';
/** A cell keeps quotes that do not enclose all of it. Here they were meant to, and may have swallowed a row. */
const MISQUOTED = /^ +".*" *$|^".*" +$|^".*\r?\n/;
/** The last chunk of `plainText` if the file ends inside a character. */
const REPLACEMENT = Buffer.from('\uFFFD');

/** Takes the chunks of `plainText`. The iteration throws usage errors. */
export function csvRecords(chunks: Chunks, source: string, header: Header, timer?: ReadTimer): RecordBatches {
  const table = new Table(source, header);
  async function* whole(): Chunks {
    let endsInsideCharacter = false;
    for await (const chunk of chunks) {
      endsInsideCharacter = REPLACEMENT.equals(chunk);
      yield chunk;
    }
    // Unlike a JSON object that was cut off, the row would look whole.
    if (endsInsideCharacter) throw encodingError(`${source}:${table.begins.line}`);
  }
  return piecewise(whole(), table, source, timer);
}

/** Names the cells of each row. */
class Table implements PieceEvents<SourceRecord> {
  held = '';
  readonly isClosed = false;
  readonly begins = { line: 1, column: 1 } satisfies Place;
  readonly #source: string;
  readonly #layout: Header;
  /** The cells of the header, and the same without the blanks around them. */
  #header: Cells = [];
  #names: Cells | undefined;

  constructor(source: string, layout: Header) {
    this.#source = source;
    this.#layout = layout;
  }

  feed(piece: string, last: boolean): SourceRecord[] {
    const rows = new CsvRows(this.held + piece + (last ? '\n' : ''), this.#layout);
    const records: SourceRecord[] = [];
    for (let cells = rows.next(); cells !== undefined; cells = rows.next()) {
      const data = this.#recordOf(cells);
      if (data !== undefined) records.push(this.#placed(data, cells));
      this.begins.line += rows.linesOfRow;
    }
    this.held = rows.rest;
    if (last && this.held !== '') throw this.#error(NOT_CLOSED);
    return records;
  }

  #placed(data: unknown, cells: Cells): SourceRecord {
    const { line } = this.begins;
    let numerals: string[] | undefined;
    for (let n = 0; n < cells.length; n++) {
      const name = isNumeral(cells[n] as string, this.#layout.separator) && this.#names?.[n];
      if (name) (numerals ??= []).push(name);
    }
    return numerals === undefined ? { data, line } : { data, line, numerals };
  }

  #error(message: string, hint = HINT): Error {
    return formatError(this.#source, { line: this.begins.line }, message, hint);
  }

  #recordOf(cells: Cells): Record<string, string> | undefined {
    if (this.begins.line < this.#layout.line || cells.every((cell) => cell.trim() === '')) return undefined;
    const names = (this.#names ??= this.#namesIn(cells));
    // Files that were joined repeat their header.
    if (cells.every((cell, n) => cell.trim() === names[n])) return undefined;
    if (cells.some(hasBlankOrQuoteAtEdge)) this.#assertUnambiguous(cells, names);
    if (cells.length !== names.length) this.#assertOnlyBlanksDiffer(cells, names);
    const record: Record<string, string> = {};
    for (let n = 0; n < names.length; n++) record[names[n] as string] = cells[n] ?? '';
    return record;
  }

  #assertOnlyBlanksDiffer(cells: Cells, names: Cells): void {
    const isShort = cells.length <= names.findLastIndex(Boolean);
    const isLong = cells.findLastIndex((cell) => cell.trim() !== '') >= names.length;
    if (isShort || isLong) throw this.#error(`the header has ${names.length} fields, but this row has ${cells.length}`);
  }

  #namesIn(cells: Cells): Cells {
    const names = cells.map((cell) => cell.trim());
    const repeated = names.find((name, n) => name !== '' && names.indexOf(name) < n);
    if (repeated !== undefined) throw this.#error(`two columns are named ${repeated}`, 'Rename one of them.');
    this.#header = cells;
    return names;
  }

  /** Refuses a row whose spaces or quotes may be either layout or data. */
  #assertUnambiguous(cells: Cells, names: Cells): void {
    const padded = cells.findIndex((cell, n) => names[n] !== '' && sharePadding(cell, this.#header[n] ?? ''));
    if (padded >= 0)
      throw this.#error(
        `the cell ${JSON.stringify(cells[padded])} may be padded with spaces, like its column ${names[padded]}`,
        'Remove the padding from all rows. If the spaces belong to the values, remove them only from the header.',
      );
    if (cells.length >= MIN_COLUMNS && cells.slice(1).every((cell) => cell.startsWith(' ')))
      throw this.#error(
        'this row has a space after each separator that the header does not have',
        'Spaces in a cell are part of its value. Remove them, or put one after each separator of the header too.',
      );
    if (cells.some((cell) => MISQUOTED.test(cell)))
      throw this.#error(NOT_CLOSED, `${HINT} Put no space between its quotes and the separators.`);
  }
}

function hasBlankOrQuoteAtEdge(cell: string): boolean {
  return cell !== '' && (cell.charCodeAt(0) <= QUOTE || cell.charCodeAt(cell.length - 1) <= SPACE);
}

function sharePadding(cell: string, name: string): boolean {
  return [/^\s/, /\s$/].some((blank) => blank.test(cell) && blank.test(name));
}
