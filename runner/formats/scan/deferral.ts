import type { TableBuilder } from '../../../src/history/table/index.js';
import type { Operations } from '../import/operations.js';
import type { EventScanner, Scan } from './event-scanner.js';
import type { OperationScanner } from './operation-scanner.js';
import type { Syntax } from './tokens.js';

export interface Scanners {
  /** Adds events to the table. */
  readonly adding: EventScanner;
  /** Reads events from the bytes of a file, and counts them. */
  readonly reading: Pick<EventScanner, 'events' | 'scan'>;
}

/** Holds back what is scanned in a file, because other files have events that belong in between. */
export interface Deferral {
  scannersOf(builder: TableBuilder, scan: Scan): Scanners;
  /** Announces a scan from an offset in this line. */
  begin(bytes: Buffer, from: number, line: number): void;
  /** The scanner for the whole operations of the current file. `create` is called unless an earlier one can go on. */
  operationScannerOf(
    operations: Operations,
    syntax: Syntax,
    expected: number,
    create: () => OperationScanner,
  ): OperationScanner;
}
