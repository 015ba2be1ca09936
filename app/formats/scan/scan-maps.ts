import { isUtf8 } from 'node:buffer';
import { accessSync, closeSync, constants, openSync, readSync, statSync } from 'node:fs';
import { FaultlineError } from '../../../src/errors.js';
import { contradictionOf } from '../../../src/history/completions.js';
import type { Circumstances } from '../../../src/history/table/circumstances.js';
import { isNamedClient, type IsOperation, type OpTable, type TableBuilder } from '../../../src/history/table/index.js';
import { BACKSLASH, MAP, MAP_END, QUOTE } from '../ascii.js';
import { EventOrder, type OrderWatch } from '../event-order.js';
import type { Fields } from '../fields.js';
import { EdnReader, plain } from '../import/edn.js';
import { OrdinaryForms } from '../import/edn-ordinary.js';
import { eventOf } from '../import/event-of.js';
import { jsonFields } from '../import/jepsen-json.js';
import { keyedEvent } from '../import/keyed-event.js';
import type { EventScanner } from './event-scanner.js';
import { GAPS } from './layouts.js';
import { builderOf, CHUNK_BYTES, expectedIn, scannerOf, type Stepped } from './stepped.js';
import { PADDING } from './tokens.js';

/** A longer event sends the whole file to the full parser. */
const BUFFER_BYTES = 4 * 1024 * 1024;
/** What may stand before the first event: a byte order mark, the bracket of a list, and in EDN a tag. */
const FIRST_GAPS = {
  json: /^(\xef\xbb\xbf)?[ \t\r\n]*(\[[ \t\r\n]*)?$/,
  edn: /^(\xef\xbb\xbf)?[ \t\r\n]*(\[[ \t\r\n]*)?(#[a-z][\w.]*)?$/,
} as const;
/** What may stand after the last event. */
const LAST_GAP = /^[ \t\r\n]*(\][ \t\r\n]*)?$/;
const LONE_RETURNS = /\r(?!\n)/g;

type MapSyntax = 'json' | 'edn';
type ScanOptions = OrderWatch & { readonly keyed?: boolean | undefined };
type FieldsOf = (text: string) => Fields | undefined;

/**
 * Reads a history from JSON objects or EDN maps, as fast as `scanHistory` does from NDJSON. Returns
 * undefined if the file is malformed or has an unusual layout: `openHistory` then reads it or says what is wrong.
 */
export function scanMaps(
  path: string,
  syntax: MapSyntax,
  steps: Stepped | undefined,
  onProgress?: (bytes: number, total: number) => void,
  isOperation: IsOperation = () => false,
  circumstances?: Circumstances,
  options: ScanOptions = {},
): OpTable | undefined {
  const total = sizeOf(path);
  if (total === 0) return undefined;
  const rows = expectedIn(total);
  const builder = builderOf(steps, rows, isOperation);
  builder.circumstances = circumstances;
  circumstances?.expect(2 * rows);
  const reader = new MapReader(builder, syntax, isOperation, options);
  const file = openSync(path, 'r');
  try {
    const isRead = reader.readFile(file, total, onProgress);
    return isRead ? builder.build() : undefined;
  } catch (error) {
    if (error instanceof FaultlineError) return undefined;
    throw error;
  } finally {
    closeSync(file);
  }
}

/** Reads maps into a table with the scanner, and parses those that the scanner leaves one at a time. */
class MapReader {
  readonly #builder: TableBuilder;
  readonly #syntax: MapSyntax;
  readonly #isOperation: IsOperation;
  readonly #isKeyed: boolean;
  readonly #order: EventOrder;
  readonly #scanner: EventScanner;
  readonly #fieldsOf: FieldsOf;
  /** Whether a bracket came before the first event. */
  #isList = false;

  constructor(builder: TableBuilder, syntax: MapSyntax, isOperation: IsOperation, options: ScanOptions) {
    this.#builder = builder;
    this.#syntax = syntax;
    this.#isOperation = isOperation;
    this.#isKeyed = options.keyed === true;
    this.#order = new EventOrder(options);
    this.#scanner = scannerOf(builder, { order: this.#order, syntax, isKeyed: this.#isKeyed });
    this.#fieldsOf = syntax === 'json' ? jsonFields : ednFields(new OrdinaryForms());
  }

  /**
   * Reads an open file of `total` bytes in chunks. A map that a chunk cuts off is held at the start of the buffer.
   * Returns false if the file needs the full parser.
   */
  readFile(file: number, total: number, onProgress?: (bytes: number, total: number) => void): boolean {
    const bytes = Buffer.allocUnsafe(BUFFER_BYTES + PADDING);
    let held = 0;
    let done = 0;
    for (;;) {
      const got = readSync(file, bytes, held, Math.min(CHUNK_BYTES + held, BUFFER_BYTES - held), null);
      if (got === 0) break;
      held += got;
      bytes[held] = 0;
      const used = this.#readMaps(bytes, held);
      if (used === undefined) return false;
      bytes.copyWithin(0, used, held);
      held -= used;
      done += got;
      onProgress?.(done, total);
    }
    return this.#scanner.events > 0 && done === total && this.#isEnding(bytes.toString('latin1', 0, held));
  }

  /** Reads the whole maps in bytes[0, end). Returns the offset after them, or undefined if the file is unusual. */
  #readMaps(bytes: Buffer, end: number): number | undefined {
    const scanner = this.#scanner;
    let at = 0;
    for (;;) {
      const isFirst = scanner.events === 0;
      if (!isFirst) at = scanner.scan(bytes, at, end);
      const from = bytes.subarray(0, end).indexOf(MAP, at);
      if (from < 0) return at;
      const gap = bytes.toString('latin1', at, from);
      const allowedGaps = isFirst ? FIRST_GAPS : GAPS;
      if (!allowedGaps[this.#syntax].test(gap)) return undefined;
      this.#isList ||= gap.includes('[');
      const to = endOfMap(bytes, from, end);
      if (to < 0) return at;
      const isAdded = this.#parseMap(bytes.subarray(from, to));
      if (!isAdded) return undefined;
      at = to;
    }
  }

  /** Adds one event. Returns false if it is malformed or out of order, contradicts its invocation or has no process. */
  #parseMap(map: Buffer): boolean {
    const fields = isUtf8(map) ? this.#fieldsOf(map.toString()) : undefined;
    if (fields === undefined) return false;
    const written = eventOf(fields, '', { line: 1 });
    const { process, type, time } = written;
    if (process === undefined) return false;
    const disorder = this.#order.add(process, type, written.index, time);
    if (disorder !== undefined) return false;
    const invoked = type === 'invoke' ? undefined : this.#builder.invocationOf(process);
    const isClient =
      typeof process === 'number' || isNamedClient(process, written, invoked !== undefined, this.#isOperation);
    const event = this.#isKeyed && isClient ? keyedEvent(written, '', invoked, true) : written;
    if (invoked !== undefined && contradictionOf(invoked, event) !== undefined) return false;
    const index = this.#scanner.events++;
    this.#builder.add({ ...event, index, time: this.#order.timeFor(time), process });
    return true;
  }

  /** Whether the text after the last event is blank, apart from the bracket that closes a list. */
  #isEnding(text: string): boolean {
    return LAST_GAP.test(text) && text.includes(']') === this.#isList;
  }
}

/** Returns 0 for a file that cannot be read, and for a pipe, which cannot be read a second time. */
function sizeOf(path: string): number {
  try {
    accessSync(path, constants.R_OK);
    const stats = statSync(path);
    return stats.isFile() ? stats.size : 0;
  } catch {
    return 0;
  }
}

function ednFields(ordinary: OrdinaryForms): FieldsOf {
  return (written) => {
    // The full parser takes a lone CR for a newline, even inside a string.
    const text = written.replace(LONE_RETURNS, '\n');
    const usual = ordinary.event(text, 0);
    if (usual !== undefined) return ordinary.end === text.length ? (usual as Fields) : undefined;
    const reader = new EdnReader(text, { source: '' });
    const fields = plain(reader.next()) as Fields;
    return reader.at === text.length ? fields : undefined;
  };
}

/** Returns the offset after the brace that matches the one at `from`, or -1. */
function endOfMap(bytes: Buffer, from: number, end: number): number {
  let depth = 0;
  let inString = false;
  for (let at = from; at < end; at++) {
    const byte = bytes[at];
    if (byte === BACKSLASH) at++;
    else if (byte === QUOTE) inString = !inString;
    else if (inString) continue;
    else if (byte === MAP) depth++;
    else if (byte === MAP_END) {
      depth--;
      if (depth === 0) return at + 1;
    }
  }
  return -1;
}
