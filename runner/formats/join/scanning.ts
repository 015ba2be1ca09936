import { countBelow } from '../../../src/history/order-of.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { doubled } from '../../../src/history/transactions/pairs.js';
import { NEWLINE } from '../ascii.js';
import type { Operations } from '../import/operations.js';
import { isBlank } from '../import/pieces.js';
import type { Deferral, Scanners } from '../scan/deferral.js';
import type { Scan } from '../scan/event-scanner.js';
import type { OperationScanner } from '../scan/operation-scanner.js';
import { scannerOf } from '../scan/stepped.js';
import type { Syntax } from '../scan/tokens.js';
import { HeldEvents, type Position } from './held-events.js';
import type { Part } from './part.js';

const noCalls = () => ({ contents: new Int32Array(16), lines: new Int32Array(16), size: 0 });

/** What the scans of all joined files share, so that a hundred files cost little more than one. */
export class Scanning implements Deferral, Position {
  readonly #newBuilder: () => TableBuilder;
  #builder: TableBuilder | undefined;
  readonly #expectedEvents: number;
  readonly #scanners = new Map<Syntax, HeldEvents>();
  readonly #all: HeldEvents[] = [];
  readonly #operationScanners = new Map<string, OperationScanner>();
  #part: Part | undefined;
  /** The contents of the scanned operations of the current file, which increase, and their lines. */
  #calls = noCalls();
  #bytes: Buffer = Buffer.alloc(0);
  /** The lines have been counted up to this offset. */
  #counted = 0;
  #line = 1;

  constructor(newBuilder: () => TableBuilder, expectedEvents: number) {
    this.#newBuilder = newBuilder;
    this.#expectedEvents = expectedEvents;
  }

  /** Whether any file has been scanned. */
  get isUsed(): boolean {
    return this.#builder !== undefined;
  }

  get builder(): TableBuilder {
    return (this.#builder ??= this.#newBuilder());
  }

  get part(): Part {
    return this.#part as Part;
  }

  /** Makes this the file that is scanned. */
  turnTo(part: Part): void {
    const calls = noCalls();
    this.#part = part;
    this.#calls = calls;
    part.lineOfCall = (content) => calls.lines[countBelow(calls.contents, content, calls.size)] as number;
  }

  scannersOf(builder: TableBuilder, scan: Scan): Scanners {
    const reading = this.#scanners.getOrInsertComputed(scan.syntax, () => {
      const held = new HeldEvents(scannerOf(builder, scan), builder, scan, this, this.#expectedEvents);
      this.#all.push(held);
      return held;
    });
    return { adding: reading.adding, reading };
  }

  operationScannerOf(operations: Operations, syntax: Syntax, expected: number, create: () => OperationScanner) {
    const kind = operations.isNested ? `nested ${syntax}` : syntax;
    const earlier = this.#operationScanners.get(kind);
    earlier?.turnTo(operations, expected);
    if (earlier !== undefined) return earlier;
    const scanner = create();
    scanner.onCall = (content, from) => this.#noteCall(content, from);
    this.#operationScanners.set(kind, scanner);
    return scanner;
  }

  /** Sets the index of the next event that a scanner adds to the table. */
  setIndex(index: number): void {
    for (let n = 0; n < this.#all.length; n++) (this.#all[n] as HeldEvents).adding.events = index;
  }

  begin(bytes: Buffer, from: number, line: number): void {
    this.#bytes = bytes;
    this.#counted = from;
    this.#line = line;
  }

  lineAt(from: number): number {
    const bytes = this.#bytes;
    let start = from;
    while (isBlank(bytes[start] as number)) start++;
    let line = this.#line;
    for (let at = this.#counted; at < start; at++) if (bytes[at] === NEWLINE) line++;
    this.#counted = start;
    this.#line = line;
    return line;
  }

  nextLine(): number {
    return this.#line++;
  }

  #noteCall(content: number, from: number): void {
    const calls = this.#calls;
    if (calls.size === calls.lines.length) {
      calls.contents = doubled(calls.contents);
      calls.lines = doubled(calls.lines);
    }
    calls.contents[calls.size] = content;
    calls.lines[calls.size++] = this.lineAt(from);
  }
}
