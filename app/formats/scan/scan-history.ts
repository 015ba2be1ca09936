import { isUtf8 } from 'node:buffer';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { NEWLINE } from '../ascii.js';
import { EventOrder, type OrderWatch } from '../event-order.js';
import { tornLine } from '../json-error.js';
import {
  encodingError,
  unreadableError,
  bareLine,
  longLineError,
  MAX_EVENT_BYTES,
  wholeCharacters,
  type Line,
} from '../lines.js';
import { assertCompletes, assertInOrder, parseOpLine } from '../parse-op.js';
import type { Circumstances } from '../../../src/history/table/circumstances.js';
import type { IsOperation, OpTable, TableBuilder } from '../../../src/history/table/index.js';
import type { EventScanner } from './event-scanner.js';
import { builderOf, CHUNK_BYTES, expectedIn, scannerOf, type Stepped } from './stepped.js';
import { PADDING } from './tokens.js';

/** A CR that is not the first half of the line's CR LF. */
const LONE_RETURN = /\r(?!$)/;

/** The result of scanning a file. */
export interface ScannedHistory {
  readonly table: OpTable;
  /** The number of events, including those of non-clients. */
  readonly events: number;
  /** The last line, if it was truncated. It is not included in the events. */
  readonly torn: { readonly line: number; readonly text: string } | undefined;
}

/**
 * Reads an NDJSON history into columns without allocating objects for common operations. It has the same rules and
 * errors as `readHistory`. `onProgress` receives the bytes read and the total after each chunk. `isOperation`
 * identifies clients among named processes. With `steps`, the table keeps its values as such.
 */
export function scanHistory(
  path: string,
  onProgress?: (bytes: number, total: number) => void,
  isOperation?: IsOperation,
  steps?: Stepped,
  circumstances?: Circumstances,
  watch?: OrderWatch,
): ScannedHistory {
  const file = opened(path);
  try {
    const total = fstatSync(file).size;
    const rows = expectedIn(total);
    circumstances?.expect(2 * rows);
    const builder = builderOf(steps, rows, isOperation);
    builder.circumstances = circumstances;
    const reader = new TableReader(path, builder, watch);
    reader.readFile(file, (bytes) => onProgress?.(bytes, total));
    return reader.finish();
  } finally {
    closeSync(file);
  }
}

function opened(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (error) {
    throw unreadableError(path, error);
  }
}

/** Reads lines into columns with the scanner, falling back to the parser. */
class TableReader {
  /** Number of the next line, from 1. */
  #line = 1;
  readonly #file: string;
  readonly #builder: TableBuilder;
  readonly #scanner: EventScanner;
  readonly #order: EventOrder;
  #torn: ScannedHistory['torn'];

  constructor(file: string, builder: TableBuilder, watch: OrderWatch | undefined) {
    this.#order = new EventOrder(watch);
    this.#file = file;
    this.#builder = builder;
    this.#scanner = scannerOf(builder, { order: this.#order, syntax: 'ndjson' });
  }

  /** Reads an open file in chunks. A line that a chunk cuts off is held at the start of the buffer. */
  readFile(file: number, onProgress: (bytes: number) => void): void {
    let buffer = Buffer.allocUnsafe(CHUNK_BYTES + PADDING);
    let held = 0;
    let done = 0;
    for (;;) {
      if (held >= MAX_EVENT_BYTES) throw longLineError(this.#file, this.#line);
      const isFull = held + PADDING === buffer.length;
      if (isFull) buffer = Buffer.concat([buffer], 2 * held + PADDING);
      const got = readSync(file, buffer, held, buffer.length - PADDING - held, null);
      if (got === 0) break;
      held += got;
      done += got;
      const end = buffer.lastIndexOf(NEWLINE, held - 1) + 1;
      if (end > 0) {
        this.#readLines(buffer, end);
        buffer.copyWithin(0, end, held);
        held -= end;
      }
      onProgress(done);
    }
    // The text after the last newline may be truncated.
    if (held > 0) this.#parseBytes(buffer.subarray(0, held), false);
  }

  finish(): ScannedHistory {
    return { table: this.#builder.build(), events: this.#scanner.events, torn: this.#torn };
  }

  /** Reads the lines in bytes[0, end), which must end with a newline. */
  #readLines(bytes: Buffer, end: number): void {
    const scanner = this.#scanner;
    for (let from = 0; from < end; this.#line++) {
      const before = scanner.events;
      from = scanner.scan(bytes, from, end);
      this.#line += scanner.events - before;
      if (from === end) return;
      const to = bytes.indexOf(NEWLINE, from);
      if (to > from) this.#parseBytes(bytes.subarray(from, to), true);
      from = to + 1;
    }
  }

  /** Gives a line to the full parser. `hasNewline` is false only for the last line of a file. */
  #parseBytes(block: Buffer, hasNewline: boolean): void {
    // A torn last line may end inside a character.
    if (!isUtf8(hasNewline ? block : wholeCharacters(block))) throw encodingError(block, this.#line, this.#file);
    // A lone CR ends a line too.
    const texts = block.toString().split(hasNewline ? LONE_RETURN : '\r');
    for (const [i, text] of texts.entries()) {
      if (i > 0) this.#line++;
      this.#parseLine({ text: bareLine(text), number: this.#line, terminated: hasNewline || i < texts.length - 1 });
    }
  }

  #parseLine(read: Line): void {
    const { text } = read;
    if (text.trim() === '') return;
    this.#torn = tornLine(read);
    if (this.#torn !== undefined) return;
    const place = { file: this.#file, line: read.number };
    const line = parseOpLine(text, place);
    assertInOrder(line, this.#order, place, text);
    const { process, type, f, value, key, node, routed, error, ignored } = line;
    if (type !== 'invoke') assertCompletes(line, this.#builder.invocationOf(process), place, text);
    const index = this.#scanner.events++;
    this.#builder.add({
      index,
      time: this.#order.timeFor(line.time),
      process,
      type,
      f,
      value,
      ...(key === undefined ? {} : { key }),
      ...(node === undefined ? {} : { node }),
      ...(routed === undefined ? {} : { routed }),
      ...(error === undefined ? {} : { error }),
      ...(ignored === undefined ? {} : { ignored }),
    });
  }
}
