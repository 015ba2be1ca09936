/** The two ways to read a history into a table, for tests that compare them. */
import { Circumstances } from '../../../src/history/table/circumstances.js';
import type { IsOperation } from '../../../src/history/table/index.js';
import type { HistoryFormat } from '../formats.js';
import { eventsIn, openText } from '../import/open-history.js';
import { canScan, scanTable, type ScannedHistory } from '../scan/scan-table.js';
import { builderOf, type Stepped } from '../scan/stepped.js';

export interface TableOptions {
  /** Detected by default. */
  readonly format?: HistoryFormat;
  readonly keyed?: boolean;
  readonly isOperation?: IsOperation;
  readonly steps?: Stepped | undefined;
  /** Whether the table has times, nodes and the events of other processes. */
  readonly inFull?: boolean;
  /** The text arrives in chunks of this size. */
  readonly chunkBytes?: number;
}

const NAME = 'history';

async function* chunksOf(text: string | Buffer, chunkBytes = Infinity): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
}

/** Reads with the full parser alone. */
export async function parsedTable(text: string | Buffer, options: TableOptions = {}): Promise<ScannedHistory> {
  const opening = { ...options, name: NAME };
  const history = await eventsIn(await openText(chunksOf(text, options.chunkBytes), opening), opening);
  const builder = builderOf(options.steps, 16, options.isOperation);
  if (options.inFull === true) builder.circumstances = new Circumstances();
  for await (const batch of history.batches) for (const op of batch) builder.add(op);
  return { table: builder.build(), torn: history.torn() };
}

/** Reads with the scanner, if the format has one. */
export async function scannedTable(text: string | Buffer, options: TableOptions = {}): Promise<ScannedHistory> {
  const opened = await openText(chunksOf(text, options.chunkBytes), { ...options, name: NAME });
  if (!canScan(opened.format)) return parsedTable(text, options);
  // Too few rows are expected, so that the columns have to grow.
  return scanTable({ ...opened, size: 0 }, opened.format, {
    isOperation: () => false,
    ...options,
    source: NAME,
    circumstances: options.inFull === true ? new Circumstances() : undefined,
  });
}
