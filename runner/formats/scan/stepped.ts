import { LogBuilder } from '../../../src/history/log/builder.js';
import type { IsOperation, TableBuilder } from '../../../src/history/table/index.js';
import { ListBuilder } from '../../../src/history/table/list-builder.js';
import { builderFor, TransactionBuilder } from '../../../src/history/transactions/builder.js';
import { Codes } from '../../../src/history/transactions/codes.js';
import type { TransactionOptions } from '../../../src/history/transactions/steps.js';
import type { Deferral, Scanners } from './deferral.js';
import { EventScanner, type Scan } from './event-scanner.js';
import { ListScanner } from './list-scanner.js';
import { LogScanner } from './log-scanner.js';
import { TransactionScanner } from './transaction-scanner.js';

/** What the values of a history are taken apart into: the steps of transactions, a log's sends and polls, or items. */
export type Stepped = TransactionOptions | 'log' | 'lists';

/** Returns an ordinary builder without `steps`. */
export function builderOf(steps: Stepped | undefined, expected?: number, isOperation?: IsOperation): TableBuilder {
  if (steps === 'lists') return new ListBuilder(expected, isOperation);
  return steps === 'log' ? new LogBuilder(expected, isOperation) : builderFor(steps, expected, isOperation);
}

/** The scanner that adds events to a table, and the one that reads them, which is another only for a joined file. */
export function scannersOf(builder: TableBuilder, scan: Scan, deferral: Deferral | undefined): Scanners {
  if (deferral !== undefined) return deferral.scannersOf(builder, scan);
  const scanner = scannerOf(builder, scan);
  return { adding: scanner, reading: scanner };
}

/** The fast path for a builder. */
export function scannerOf(builder: TableBuilder, scan: Scan): EventScanner {
  if (builder instanceof LogBuilder) return new LogScanner(builder, scan);
  if (builder instanceof ListBuilder) return new ListScanner(builder, scan);
  if (builder instanceof TransactionBuilder) return new TransactionScanner(builder, scan);
  // The checkers look these up.
  for (const value of [null, true, false]) builder.values.id(value);
  return new EventScanner(builder, new Codes(builder.values), scan);
}
