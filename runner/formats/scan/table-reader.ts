import type { Circumstances } from '../../../src/history/table/circumstances.js';
import type { IsOperation } from '../../../src/history/table/index.js';
import type { ImportOptions } from '../import/assemble.js';
import type { ReadResult } from '../read-history.js';
import type { Deferral } from './deferral.js';
import type { Remainders } from './remainders.js';
import type { Stepped } from './stepped.js';

/** What a table is read for. */
export interface ScanOptions extends ImportOptions {
  readonly isOperation: IsOperation;
  /** What the table takes its values apart into. */
  readonly steps?: Stepped | undefined;
  readonly circumstances?: Circumstances | undefined;
  /** Set for the NDJSON of a run. Nothing in it is interpreted, and the table gives back each event exactly. */
  readonly remainders?: Remainders | undefined;
  /** Set together with `collector`. */
  readonly deferral?: Deferral | undefined;
}

/** Reads a format into a table with the scanner, and gives the full parser what the scanner leaves. */
export interface TableReader {
  /** The number of the line in which the bytes begin that have not been used. */
  readonly line: number;
  readonly torn?: ReadResult['torn'];
  /** Reads what is whole in bytes[0, end), which PADDING follows. Returns how many bytes it has used. */
  read(bytes: Buffer, end: number): number;
  /** Reads the bytes that are left at the end of the text. */
  finish(rest: Buffer): void;
}
