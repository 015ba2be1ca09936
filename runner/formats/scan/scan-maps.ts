import { FaultlineError } from '../../../src/errors.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { BACKSLASH, MAP, MAP_END, NEWLINE, QUOTE } from '../ascii.js';
import { EventOrder } from '../event-order.js';
import type { Fields } from '../fields.js';
import { Assembler } from '../import/assemble.js';
import { EdnReader, plain } from '../import/edn.js';
import { eventOf } from '../import/event-of.js';
import type { ForeignEvent } from '../import/foreign-event.js';
import { Invocations } from '../import/invocations.js';
import { EdnEvents } from '../import/jepsen-edn.js';
import { JsonEvents } from '../import/jepsen-json.js';
import { keyedEvent } from '../import/keyed-event.js';
import type { Operations } from '../import/operations.js';
import { Pieces, type PieceEvents } from '../import/pieces.js';
import type { Place } from '../import/text-error.js';
import { newlinesIn } from '../lines.js';
import type { Deferral, Scanners } from './deferral.js';
import type { EventScanner, Scan } from './event-scanner.js';
import { OperationScanner } from './operation-scanner.js';
import { jsonValue } from './scan-lines.js';
import type { ScanOptions, TableReader } from './table-reader.js';
import { scannersOf } from './stepped.js';

/** A longer map is parsed in pieces, instead of waiting for its end. */
const LONG_BYTES = 2 ** 17;

/**
 * Reads JSON objects or EDN maps. The scanner and the full parser take turns in one pass: the parser gets the first
 * map, and whatever the scanner leaves.
 */
export class MapReader implements TableReader {
  readonly #builder: TableBuilder;
  readonly #expectedRows: number;
  readonly #isKeyed: boolean;
  readonly #assembler: Assembler;
  readonly #parser: PieceEvents;
  readonly #pieces: Pieces;
  readonly #eventScanner: EventScanner;
  readonly #reading: Scanners['reading'];
  readonly #deferral: Deferral | undefined;
  #operationScanner: OperationScanner | undefined;
  /** How many bytes the last `read` left. They are tried again only when they have doubled. */
  #left = 0;

  constructor(builder: TableBuilder, syntax: 'json' | 'edn', expectedRows: number, options: ScanOptions) {
    this.#builder = builder;
    this.#expectedRows = expectedRows;
    this.#isKeyed = options.keyed === true;
    this.#deferral = options.deferral;
    const scan: Scan = {
      order: new EventOrder(options),
      syntax,
      isKeyed: this.#isKeyed,
      parseValue: syntax === 'json' ? jsonValue : ednValue,
      eventOf: (fields) => this.#sampleEvent(fields),
    };
    const { adding, reading } = scannersOf(builder, scan, options.deferral);
    this.#eventScanner = adding;
    this.#reading = reading;
    // The events of a joined file reach the table only after those of all files have been read.
    const isDeferred = options.deferral !== undefined;
    this.#assembler = new Assembler(options, isDeferred ? undefined : { progress: adding, builder });
    const Parser = syntax === 'json' ? JsonEvents : EdnEvents;
    this.#parser = new Parser(options, this.#assembler);
    const invocations = new Invocations();
    this.#pieces = new Pieces(this.#parser, options.source, options.timer, (op) => {
      if (!isDeferred) for (const event of invocations.of(op)) builder.add(event);
    });
  }

  get line(): number {
    return this.#parser.begins.line + newlinesIn(Buffer.from(this.#pieces.unread));
  }

  read(bytes: Buffer, end: number): number {
    if (end < 2 * this.#left) return 0;
    const used = this.#readMaps(bytes, end);
    this.#left = end - used;
    return used;
  }

  finish(rest: Buffer): void {
    this.#pieces.finish(rest);
  }

  #readMaps(bytes: Buffer, end: number): number {
    const pieces = this.#pieces;
    let at = 0;
    while (pieces.unread === '') {
      at = this.#scan(bytes, at, end);
      const to = endOfMap(bytes, at, end);
      if (to < 0 && end - at < LONG_BYTES) return at;
      if (to < 0) break;
      pieces.add(bytes.subarray(at, to));
      at = to;
    }
    // A long event, or text whose braces mislead. The scanner can go on where the parser's last whole event ends.
    pieces.add(bytes.subarray(at, end));
    return end - pieces.takeBack(Math.min(end - at, LONG_BYTES / 2));
  }

  /** Scans as far as possible, and tells the parser the place at which it goes on. */
  #scan(bytes: Buffer, from: number, end: number): number {
    const parser = this.#parser;
    this.#deferral?.begin(bytes, from, parser.begins.line);
    const to = this.#scanner()?.scan(bytes, from, end) ?? from;
    if (to > from) parser.begins = placeAfter(parser.begins, bytes.subarray(from, to));
    return to;
  }

  /** The first record tells whether the file has events or whole operations. */
  #scanner(): Pick<EventScanner, 'scan'> | undefined {
    const { operations } = this.#assembler;
    if (this.#parser.isClosed || this.#assembler.lacksInvocations) return undefined;
    if (operations === undefined) return this.#assembler.hasEvents ? this.#reading : undefined;
    if (this.#isKeyed) return undefined;
    return (this.#operationScanner ??= this.#scannerOf(operations));
  }

  #scannerOf(operations: Operations): OperationScanner {
    const events = this.#eventScanner;
    const rows = this.#expectedRows;
    const create = (): OperationScanner => new OperationScanner(operations, events, this.#builder, rows);
    return this.#deferral?.operationScannerOf(operations, events.reader.syntax, rows, create) ?? create();
  }

  #sampleEvent(fields: Fields): ForeignEvent | undefined {
    const event = eventOf(fields, '', { line: 1 });
    if (!this.#isKeyed) return event;
    // Whether the value of a named process has a key depends on its operation.
    return typeof event.process === 'number' ? keyedEvent(event, '', undefined, true) : undefined;
  }
}

/** A `ParseValue` for EDN. A set is left to the full reader, which notes where it is used. */
function ednValue(text: string): unknown {
  if (text.includes('#{')) return undefined;
  try {
    // Within a vector, a map is not taken for an event.
    const reader = new EdnReader(`[${text}]`, { source: '' });
    const forms = plain(reader.next()) as readonly unknown[];
    return forms.length === 1 && reader.peek() === undefined ? forms[0] : undefined;
  } catch (error) {
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}

function placeAfter({ line, column }: Required<Place>, bytes: Buffer): Required<Place> {
  const lineStart = bytes.lastIndexOf(NEWLINE) + 1;
  const units = bytes.toString('utf8', lineStart).length;
  return lineStart === 0 ? { line, column: column + units } : { line: line + newlinesIn(bytes), column: 1 + units };
}

/** Returns the offset after the brace that closes the first map from `from` on, or -1. */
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
      if (depth <= 0) return at + 1;
    }
  }
  return -1;
}
