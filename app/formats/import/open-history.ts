import { closeSync, openSync, readSync, statSync } from 'node:fs';
import type { Op } from '../../../src/history/op.js';
import type { Order, OrderWatch, Stamp } from '../event-order.js';
import { unreadableError } from '../lines.js';
import { isPlain, peeked, plainText } from '../plain-text.js';
import { chunksOf, sizeOf, type ReadResult } from '../read-history.js';
import type { ReadTimer } from '../read-timer.js';
import type { IsOperation } from '../../../src/history/table/index.js';
import { detectFormat, formatIn, FORMATS, SAMPLE_BYTES, type HistoryFormat } from '../formats.js';

/** Options for `openHistory`. */
export interface OpenOptions extends Pick<OrderWatch, 'onDoubt'> {
  /** The name of the history in messages. */
  readonly name: string;
  /** Detected from the first bytes by default. */
  readonly format?: HistoryFormat;
  /** Values are pairs [key, value]. */
  readonly keyed?: boolean;
  /** What decides the order of events. By default, their indices and times must agree with their lines. */
  readonly order?: Order;
  /** Identifies clients among named processes. */
  readonly isOperation?: IsOperation;
  /** Makes reading throw OutOfTime at its deadline. */
  readonly timer?: ReadTimer | undefined;
  /** Called after each chunk with the number of bytes read and the total, if known. */
  readonly onProgress?: (bytes: number, total: number | undefined) => void;
}

/** A history that is being read. */
export interface OpenedHistory {
  readonly format: HistoryFormat;
  /** Batches of events, in order. Iteration throws a usage error on malformed input. */
  readonly batches: AsyncIterable<readonly Op[]>;
  /** Returns the last line if it was truncated. Call it after reading all batches. */
  torn(): ReadResult['torn'];
}

/** A log may print this much before its first event. */
const MAX_SAMPLE_BYTES = 16 * 1024 * 1024;

/**
 * Opens a history in any supported format as a stream, so memory use does not depend on its length. `source` is a path
 * or a byte stream. Throws FaultlineError `history-file` or `history-format` (usage).
 */
export async function openHistory(
  source: string | AsyncIterable<Uint8Array | string>,
  options: OpenOptions,
): Promise<OpenedHistory> {
  const total = sizeOf(source);
  const { timer } = options;
  const raw = chunksOf(source, options.name, timer?.excusesWaiting === false);
  const chunks = plainText(counted(timer?.timed(raw, total) ?? raw, options, total), options.name, timer);
  const { format, all } = await detected(chunks, options);
  let torn: ReadResult['torn'];
  const { name, order } = options;
  const stamps: Stamp[] = [];
  const importOptions = { ...options, source: name, ...(order && { onStamp: (stamp: Stamp) => stamps.push(stamp) }) };
  let batches = await FORMATS[format].open(all, importOptions, (line) => (torn = line));
  if (order !== undefined) {
    const { reordered } = await import('../reorder.js');
    batches = reordered(batches, stamps, order, name, timer);
  }
  return { format, batches, torn: () => torn };
}

async function* counted(
  chunks: AsyncIterable<Uint8Array>,
  { onProgress }: OpenOptions,
  total: number | undefined,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    yield chunk;
    bytes += chunk.length;
    onProgress?.(bytes, total);
  }
}

/** Looks at more and more of a text until a format matches. Returns it, and a stream of the whole text. */
async function detected(
  chunks: AsyncIterable<Uint8Array>,
  options: OpenOptions,
  bytes = SAMPLE_BYTES,
): Promise<{ readonly format: HistoryFormat; readonly all: AsyncIterable<Uint8Array> }> {
  const { head, all } = await peeked(chunks, bytes);
  const sample = head.subarray(0, bytes);
  const isAll = head.length < bytes || bytes >= MAX_SAMPLE_BYTES;
  const format = options.format ?? (isAll ? detectFormat(sample, options.name) : formatIn(sample, options.name, false));
  return format === undefined ? detected(all, options, 16 * bytes) : { format, all };
}

/** The format of a file whose bytes can be scanned as they are, or undefined if only `openHistory` can read it. */
export function scannableAs(path: string, format: HistoryFormat | undefined): HistoryFormat | undefined {
  const buffer = Buffer.alloc(SAMPLE_BYTES);
  let sample: Buffer;
  try {
    // A pipe cannot be read a second time.
    if (!statSync(path).isFile()) return undefined;
    const file = openSync(path, 'r');
    sample = buffer.subarray(0, readSync(file, buffer));
    closeSync(file);
  } catch (error) {
    throw unreadableError(path, error);
  }
  return isPlain(sample, path) ? (format ?? formatIn(sample, path, sample.length < SAMPLE_BYTES)) : undefined;
}
