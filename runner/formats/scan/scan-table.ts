import type { OpTable, TableBuilder } from '../../../src/history/table/index.js';
import type { HistoryFormat } from '../formats.js';
import type { OpenedText } from '../import/open-history.js';
import { newlinesIn } from '../lines.js';
import type { ReadResult } from '../read-history.js';
import { step } from '../read-timer.js';
import { LineReader } from './scan-lines.js';
import { builderOf } from './stepped.js';
import type { ScanOptions, TableReader } from './table-reader.js';
import { PADDING, type Syntax } from './tokens.js';

/** The two lines of an operation are seldom shorter. Unused rows cost nothing, whereas growing copies every column. */
const OPERATION_BYTES = 64;
const MAX_EXPECTED_ROWS = 2 ** 24;
/** The size that is assumed for a pipe. */
const PIPE_BYTES = 2 ** 27;

/** The result of scanning a history. */
export interface ScannedHistory {
  readonly table: OpTable;
  readonly torn: ReadResult['torn'];
}

/** How many operations to make room for in a history of this size. */
export function expectedRows(bytes = PIPE_BYTES): number {
  return Math.min(MAX_EXPECTED_ROWS, Math.ceil(bytes / OPERATION_BYTES) + 16);
}

export function canScan(format: HistoryFormat): format is Syntax {
  return format === 'ndjson' || format === 'json' || format === 'edn';
}

/**
 * Reads NDJSON, JSON or EDN into columns, without allocating objects for common operations. It has the same rules and
 * errors as `openHistory`.
 */
export async function scanTable(text: OpenedText, syntax: Syntax, options: ScanOptions): Promise<ScannedHistory> {
  const { steps, isOperation, circumstances, timer } = options;
  const rows = expectedRows(text.size);
  const builder = builderOf(steps, rows, isOperation);
  builder.circumstances = circumstances;
  builder.isExact = options.remainders !== undefined;
  circumstances?.expect(2 * rows);
  const torn = await scanInto(builder, text, syntax, options);
  return { table: step(timer, timer?.bytes ?? 0, 'bytes', () => builder.build()), torn };
}

/** Scans a text for a builder. Returns its last line if that was cut off. */
export async function scanInto(
  builder: TableBuilder,
  text: OpenedText,
  syntax: Syntax,
  options: ScanOptions,
): Promise<ReadResult['torn']> {
  const reader = await readerOf(syntax, builder, expectedRows(text.size), options);
  // What a chunk cuts off is held at the start of the buffer.
  let buffer = Buffer.alloc(PADDING);
  let held = 0;
  text.lines.follow(() => reader.line + newlinesIn(buffer.subarray(0, held)));
  for await (const chunk of text.chunks) {
    const end = held + chunk.length;
    if (end + PADDING > buffer.length) buffer = Buffer.concat([buffer.subarray(0, held)], 2 * end + PADDING);
    buffer.set(chunk, held);
    buffer[end] = 0;
    const used = reader.read(buffer, end);
    if (used > 0) buffer.copyWithin(0, used, end);
    held = end - used;
  }
  reader.finish(buffer.subarray(0, held));
  return reader.torn;
}

async function readerOf(
  syntax: Syntax,
  builder: TableBuilder,
  rows: number,
  options: ScanOptions,
): Promise<TableReader> {
  if (syntax !== 'ndjson') {
    const { MapReader } = await import('./scan-maps.js');
    return new MapReader(builder, syntax, rows, options);
  }
  if (options.keyed !== true) return new LineReader(builder, options);
  const { KeyedLines } = await import('./scan-keys.js');
  return new LineReader(builder, options, new KeyedLines(builder, options));
}
