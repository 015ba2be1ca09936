/** Reads the rows of a table (RFC 4180) as objects of strings. Spaces in a cell are part of its value. */
import { CsvError, Parser } from 'csv-parse';
import { NEWLINE, QUOTE, SPACE } from '../ascii.js';
import { formatError } from '../import/text-error.js';
import { encodingError, MAX_EVENT_BYTES, MAX_EVENT_TEXT } from '../lines.js';
import { MIN_COLUMNS, type Header } from './csv-header.js';
import type { RecordBatches, SourceRecord } from './source-record.js';

type Cells = readonly string[];

const HINT = 'Put a field in double quotes if it holds a separator, and double the quotes within it.';
const NOT_CLOSED = 'a quote in this row is not closed at the end of its field';
/** The parser keeps quotes that do not enclose a whole field. Here they were meant to, and may have swallowed a row. */
const MISQUOTED = /^ +".*" *$|^".*" +$|^".*\r?\n/;
/** The last chunk of `plainText` if the file ends inside a character. */
const REPLACEMENT = Buffer.from('\uFFFD');

/** Takes the chunks of `plainText`. The iteration throws usage errors. */
export async function* csvRecords(chunks: AsyncIterable<Uint8Array>, source: string, header: Header): RecordBatches {
  const table = new Table(source, header.line);
  const parser = parserFor(header);
  const [separator = ',', ...padded] = header.delimiters;
  // Until the first quote, each line is a row, and splitting it takes half the time of the parser.
  let isPlain = padded.length === 0;
  let held = Buffer.alloc(0);
  let endsInsideCharacter = false;
  try {
    for await (const chunk of chunks) {
      const bytes = Buffer.concat([held, chunk]);
      endsInsideCharacter = REPLACEMENT.equals(chunk);
      isPlain &&= bytes.includes(NEWLINE) && !bytes.includes(QUOTE);
      const end = isPlain ? bytes.lastIndexOf(NEWLINE) + 1 : bytes.length;
      held = bytes.subarray(end);
      if (!isPlain) parser.write(bytes);
      if (parser.errored) throw table.error(`this row is longer than ${MAX_EVENT_TEXT}`);
      yield table.recordsOf(isPlain ? splitRows(bytes.toString('utf8', 0, end), separator) : rowsIn(parser));
    }
    // Unlike a JSON object that was cut off, the row would look whole.
    if (endsInsideCharacter) throw encodingError(`${source}:${table.line}`);
    parser.end(held);
    for await (const cells of parser) yield table.recordsOf([cells as Cells]);
  } catch (error) {
    throw error instanceof CsvError ? table.error(NOT_CLOSED) : error;
  }
}

function parserFor({ delimiters }: Header): Parser {
  const parser = new Parser({
    delimiter: [...delimiters],
    record_delimiter: ['\n', '\r\n'],
    max_record_size: MAX_EVENT_BYTES,
    relax_column_count: true,
    // Programs that only join their fields write cells such as: key "x" not found.
    relax_quotes: true,
  });
  // With these options, only a long row or a quote that is open at the end is an error. The reader checks for both.
  return parser.on('error', () => undefined);
}

function* splitRows(lines: string, separator: string): Generator<Cells> {
  for (const line of lines.replaceAll('\r\n', '\n').slice(0, -1).split('\n')) yield line.split(separator);
}

function* rowsIn(parser: Parser): Generator<Cells> {
  for (let row: unknown = parser.read(); row !== null; row = parser.read()) yield row as Cells;
}

/** Names the cells of each row. It counts lines itself, because the parser would need half as long again for that. */
class Table {
  /** Where the current row begins. */
  line = 1;
  readonly #source: string;
  readonly #headerLine: number;
  /** The cells of the header, and the same without the blanks around them. */
  #header: Cells = [];
  #names: Cells | undefined;

  constructor(source: string, headerLine: number) {
    this.#source = source;
    this.#headerLine = headerLine;
  }

  *recordsOf(rows: Iterable<Cells>): Generator<SourceRecord> {
    for (const cells of rows) {
      const data = this.#recordOf(cells);
      if (data !== undefined) yield { data, line: this.line };
      this.line++;
      for (const cell of cells) if (cell.includes('\n')) this.line += cell.split('\n').length - 1;
    }
  }

  error(message: string, hint = HINT): Error {
    return formatError(this.#source, { line: this.line }, message, hint);
  }

  #recordOf(cells: Cells): Record<string, string> | undefined {
    if (this.line < this.#headerLine || cells.every((cell) => cell.trim() === '')) return undefined;
    const names = (this.#names ??= this.#namesIn(cells));
    // Files that were joined repeat their header.
    if (cells.every((cell, n) => cell.trim() === names[n])) return undefined;
    if (cells.some(hasBlankOrQuoteAtEdge)) this.#assertUnambiguous(cells, names);
    const isShort = cells.length <= names.findLastIndex(Boolean);
    const isLong = cells.findLastIndex((cell) => cell.trim() !== '') >= names.length;
    if (isShort || isLong) throw this.error(`the header has ${names.length} fields, but this row has ${cells.length}`);
    const record: Record<string, string> = {};
    for (let n = 0; n < names.length; n++) record[names[n] as string] = cells[n] ?? '';
    return record;
  }

  #namesIn(cells: Cells): Cells {
    const names = cells.map((cell) => cell.trim());
    const repeated = names.find((name, n) => name !== '' && names.indexOf(name) < n);
    if (repeated !== undefined) throw this.error(`two columns are named ${repeated}`, 'Rename one of them.');
    this.#header = cells;
    return names;
  }

  /** Refuses a row whose spaces or quotes may be either layout or data. */
  #assertUnambiguous(cells: Cells, names: Cells): void {
    const padded = cells.findIndex((cell, n) => names[n] !== '' && sharePadding(cell, this.#header[n] ?? ''));
    if (padded >= 0)
      throw this.error(
        `the cell ${JSON.stringify(cells[padded])} may be padded with spaces, like its column ${names[padded]}`,
        'Remove the padding from all rows. If the spaces belong to the values, remove them only from the header.',
      );
    if (cells.length >= MIN_COLUMNS && cells.slice(1).every((cell) => cell.startsWith(' ')))
      throw this.error(
        'this row has a space after each separator that the header does not have',
        'Spaces in a cell are part of its value. Remove them, or put one after each separator of the header too.',
      );
    if (cells.some((cell) => MISQUOTED.test(cell)))
      throw this.error(NOT_CLOSED, `${HINT} Put no space between its quotes and the separators.`);
  }
}

function hasBlankOrQuoteAtEdge(cell: string): boolean {
  return cell !== '' && (cell.charCodeAt(0) <= QUOTE || cell.charCodeAt(cell.length - 1) <= SPACE);
}

function sharePadding(cell: string, name: string): boolean {
  return [/^\s/, /\s$/].some((blank) => blank.test(cell) && blank.test(name));
}
