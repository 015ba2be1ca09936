import type { PieceEvents } from '../import/pieces.js';
import { formatError, Places, type Place } from '../import/text-error.js';
import type { SourceRecord } from './source-record.js';

const SEPARATORS = [',', ';', '\t', '|'];
/** A header may follow this many lines of titles and comments. */
const MAX_TITLE_LINES = 10;
const MIN_COLUMNS = 3;
/** A name has letters, and none of the punctuation of a log line. */
const COLUMN_NAME = /^\s*"?[#\s]*[\p{L}_][^"={}:]*"?\s*$/u;
const HINT = 'Put a field in double quotes if it holds a separator, and double the quotes within it.';

/** The line that names the columns of a table. */
export interface Header {
  readonly line: number;
  readonly separator: string;
}

/** Finds the header at the beginning of a text. It must be the first line that has several fields. */
export function headerIn(text: string): Header | undefined {
  for (const [i, line] of text.split('\n', MAX_TITLE_LINES).entries()) {
    const cellsBy = (separator: string): string[] => line.split(separator).filter((cell) => !/^[\s"]*$/.test(cell));
    const separator = SEPARATORS.find((candidate) => cellsBy(candidate).length >= MIN_COLUMNS);
    if (separator === undefined) continue;
    return cellsBy(separator).every((cell) => COLUMN_NAME.test(cell)) ? { line: i + 1, separator } : undefined;
  }
  return undefined;
}

/** Reads the rows of a table (RFC 4180) as objects of strings. Spaces around a field count only within quotes. */
export class CsvRecords implements PieceEvents<SourceRecord> {
  held = '';
  begins: Required<Place> = { line: 1, column: 1 };
  readonly isClosed = false;
  readonly #source: string;
  readonly #header: Header;
  /** Its groups are a field in quotes, a field without, and what ends it. */
  readonly #field: RegExp;
  #names: readonly string[] | undefined;

  constructor(source: string, header: Header) {
    const ends = `${header.separator}\\n`;
    this.#source = source;
    this.#header = header;
    this.#field = new RegExp(`(?: *"([^"]*(?:""[^"]*)*)"[ \\r]*|(?! *")([^${ends}]*))([${ends}])`, 'y');
  }

  *feed(piece: string, last: boolean): Generator<SourceRecord> {
    const text = this.held + piece + (last ? '\n' : '');
    const places = new Places(text, this.begins);
    let at = 0;
    for (let row = this.#rowAt(text, at); row !== undefined; row = this.#rowAt(text, at)) {
      const data = this.#recordOf(row.cells);
      if (data !== undefined) yield { data, line: this.begins.line };
      at = row.end;
      this.begins = places.of(at);
    }
    this.held = text.slice(at);
    if (last && this.held !== '') throw this.#error('a quote in this row is not closed at the end of its field');
  }

  /** Returns undefined if the row is not complete. */
  #rowAt(text: string, at: number): { readonly cells: readonly string[]; readonly end: number } | undefined {
    const lineEnd = text.indexOf('\n', at);
    if (lineEnd < 0) return undefined;
    const line = text.slice(at, lineEnd);
    if (!line.includes('"'))
      return { cells: line.split(this.#header.separator).map((cell) => cell.trim()), end: lineEnd + 1 };
    const cells: string[] = [];
    this.#field.lastIndex = at;
    for (let match = this.#field.exec(text); match !== null; match = this.#field.exec(text)) {
      const [, quoted, bare = '', ending] = match;
      cells.push(quoted?.replaceAll('""', '"') ?? bare.trim());
      if (ending === '\n') return { cells, end: this.#field.lastIndex };
    }
    return undefined;
  }

  #recordOf(cells: readonly string[]): Record<string, string> | undefined {
    if (this.begins.line < this.#header.line || cells.every((cell) => cell === '')) return undefined;
    const names = (this.#names ??= this.#namesIn(cells));
    // Files that were joined repeat their header.
    if (cells.every((cell, n) => cell === names[n])) return undefined;
    const isShort = cells.length <= names.findLastIndex(Boolean);
    const isLong = cells.findLastIndex(Boolean) >= names.length;
    if (isShort || isLong) throw this.#error(`the header has ${names.length} fields, but this row has ${cells.length}`);
    const record: Record<string, string> = {};
    for (let n = 0; n < names.length; n++) record[names[n] as string] = cells[n] ?? '';
    return record;
  }

  #namesIn(cells: readonly string[]): readonly string[] {
    const repeated = cells.find((name, n) => name !== '' && cells.indexOf(name) < n);
    if (repeated !== undefined) throw this.#error(`two columns are named ${repeated}`, 'Rename one of them.');
    return cells;
  }

  #error(message: string, hint = HINT): Error {
    return formatError(this.#source, { line: this.begins.line }, message, hint);
  }
}
