import { parseJson, repeatedFieldIn } from '../../../src/history/json.js';
import { isClientOp } from '../../../src/history/op.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { NEWLINE } from '../ascii.js';
import { EventOrder } from '../event-order.js';
import type { Fields } from '../fields.js';
import { tornLine } from '../json-error.js';
import { bareLine, longLineError, MAX_EVENT_BYTES } from '../lines.js';
import { assertInOrder, compared, opLineOf, opOf, parseOpLine } from '../parse-op.js';
import type { ReadResult } from '../read-history.js';
import { step, type ReadTimer } from '../read-timer.js';
import type { Deferral, Scanners } from './deferral.js';
import type { EventScanner, Scan } from './event-scanner.js';
import type { SampleEvent } from './layouts.js';
import type { Remainders } from './remainders.js';
import type { KeyedLines } from './scan-keys.js';
import type { ScanOptions, TableReader } from './table-reader.js';
import { scannersOf } from './stepped.js';

/** Reads the lines of NDJSON. */
export class LineReader implements TableReader {
  line = 1;
  torn: ReadResult['torn'];
  readonly #file: string;
  readonly #timer: ReadTimer | undefined;
  readonly #builder: TableBuilder;
  readonly #remainders: Remainders | undefined;
  readonly #scanner: EventScanner;
  readonly #reading: Scanners['reading'];
  readonly #collector: ScanOptions['collector'];
  readonly #deferral: Deferral | undefined;
  readonly #keyed: KeyedLines | undefined;
  /** How many of the bytes that have not been used are known to have no newline. */
  #searched = 0;

  constructor(builder: TableBuilder, options: ScanOptions, keyed?: KeyedLines) {
    this.#file = options.source;
    this.#timer = options.timer;
    this.#builder = builder;
    this.#keyed = keyed;
    this.#remainders = options.remainders;
    this.#collector = options.collector;
    this.#deferral = options.deferral;
    const scan: Scan = {
      order: new EventOrder(options),
      syntax: 'ndjson',
      isKeyed: keyed !== undefined,
      parseValue: jsonValue,
      eventOf: (fields) => this.#sampleLine(fields),
    };
    const { adding, reading } = scannersOf(builder, scan, options.deferral);
    this.#scanner = adding;
    this.#reading = reading;
  }

  read(bytes: Buffer, end: number): number {
    const added = bytes.subarray(this.#searched, end);
    const firstEnd = added.indexOf(NEWLINE);
    const firstLineBytes = firstEnd < 0 ? end : this.#searched + firstEnd;
    if (firstLineBytes >= MAX_EVENT_BYTES) throw longLineError(this.#file, this.line);
    const used = firstEnd < 0 ? 0 : this.#searched + added.lastIndexOf(NEWLINE) + 1;
    this.#searched = end - used;
    step(this.#timer, used, 'bytes', () => this.#readLines(bytes, used));
    return used;
  }

  /** The text after the last newline may be truncated. */
  finish(rest: Buffer): void {
    step(this.#timer, rest.length, 'bytes', () => this.#parseLine(rest.toString(), false));
  }

  /** Reads the lines in bytes[0, end), which must end with a newline. */
  #readLines(bytes: Buffer, end: number): void {
    const scanner = this.#reading;
    for (let from = 0; from < end; this.line++) {
      const before = scanner.events;
      this.#deferral?.begin(bytes, from, this.line);
      from = scanner.scan(bytes, from, end);
      this.line += scanner.events - before;
      if (from === end) return;
      const to = bytes.indexOf(NEWLINE, from);
      if (to > from) this.#parseLine(bytes.toString('utf8', from, to), true);
      from = to + 1;
    }
  }

  /** The scanner has no fields for a pause and for requests. */
  #sampleLine(fields: Fields): SampleEvent | undefined {
    const isOwn = this.#remainders !== undefined;
    const needsPause = fields.pauseMs !== undefined && this.#builder.circumstances !== undefined;
    const needsRequests = fields.requests !== undefined && isOwn;
    const line = needsPause || needsRequests ? undefined : opLineOf(fields, isOwn);
    if (line === undefined) return undefined;
    return this.#keyed === undefined ? line : this.#keyed.sample(line);
  }

  #parseLine(written: string, terminated: boolean): void {
    const text = bareLine(written);
    if (text.trim() === '') return;
    this.torn = tornLine({ text, number: this.line, terminated });
    if (this.torn !== undefined) return;
    const place = { file: this.#file, line: this.line };
    const remainders = this.#remainders;
    const line = parseOpLine(text, place, remainders !== undefined);
    const { order } = this.#scanner;
    if (this.#collector !== undefined) {
      order.assertSameClock(line, this.#file, place);
      this.#collector.add({ ...line, place });
      return;
    }
    assertInOrder(line, order, place, text);
    const { process, type, ignored } = line;
    const mayContradict = remainders === undefined && type !== 'invoke';
    const invoked = mayContradict ? (this.#keyed ?? this.#builder).invocationOf(process) : undefined;
    const discrepancy = compared(line, invoked, place, text);
    const bare = opOf(line, this.#scanner.events++, order.timeFor(line.time));
    const read = ignored === undefined ? bare : { ...bare, ignored };
    const op = discrepancy === undefined ? read : { ...read, discrepancy };
    if (isClientOp(op)) remainders?.note(op, this.#builder);
    if (this.#keyed === undefined) this.#builder.add(op);
    else this.#keyed.add(op, this.line);
  }
}

/** A `ParseValue` for JSON. */
export function jsonValue(text: string): unknown {
  try {
    const data = parseJson(text);
    return repeatedFieldIn(text, data) === undefined ? data : undefined;
  } catch {
    return undefined;
  }
}
