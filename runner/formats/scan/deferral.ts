import type { TableBuilder } from '../../../src/history/table/index.js';
import type { EventScanner, Scan } from './event-scanner.js';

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
  /** Notes that the scanner has taken the whole operation at an offset, and has given it this `Moment.content`. */
  noteCall(content: number, from: number): void;
}
