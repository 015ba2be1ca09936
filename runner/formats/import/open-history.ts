import type { Op } from '../../../src/history/op.js';
import type { OrderWatch, Stamp } from '../event-order.js';
import { LineCount, peeked, plainText } from '../plain-text.js';
import { blockingChunksOf, chunksOf, sizeOf, type ReadResult } from '../read-history.js';
import type { ReadTimer } from '../read-timer.js';
import type { IsOperation } from '../../../src/history/table/index.js';
import { detectFormat, formatIn, FORMATS, SAMPLE_BYTES, type HistoryFormat, type RecordFormat } from '../formats.js';
import type { Collector } from './collector.js';
import { hasOnlyCompletions, Invocations } from './invocations.js';

/** Options for `openHistory`. */
export interface OpenOptions extends OrderWatch {
  /** The name of the history in messages. */
  readonly name: string;
  /** Detected from the first bytes by default. */
  readonly format?: HistoryFormat;
  /** Values are pairs [key, value]. */
  readonly keyed?: boolean;
  /** Identifies clients among named processes. */
  readonly isOperation?: IsOperation;
  /** See `ImportOptions`. */
  readonly collector?: Collector | undefined;
  /** Makes reading throw OutOfTime at its deadline. */
  readonly timer?: ReadTimer | undefined;
  /** Whether nothing else has to run while a file is read. */
  readonly mayBlock?: boolean;
  /** How much is then read at once. */
  readonly chunkBytes?: number;
  /** Receives the bytes as they are read, before they are unpacked. */
  readonly onChunk?: (chunk: Uint8Array) => void;
  /** Called after each chunk with the number of bytes read and the total, if known. */
  readonly onProgress?: (bytes: number, total: number | undefined) => void;
}

/** The plain text of a history whose format is known. */
export interface OpenedText {
  readonly format: HistoryFormat;
  readonly chunks: AsyncIterable<Uint8Array>;
  /** The number of bytes in all chunks, roughly, if that is known. */
  readonly size: number | undefined;
  readonly lines: LineCount;
}

/** A history that is being read. */
export interface OpenedHistory {
  readonly format: RecordFormat;
  /** False if the order of its events is made up, although its format could record one. */
  readonly hasTime?: boolean;
  /** Batches of events, in order. Iteration throws a usage error on malformed input. */
  readonly batches: AsyncIterable<readonly Op[]>;
  /** Returns the last line if it was truncated. Call it after reading all batches. */
  torn(): ReadResult['torn'];
}

/** A log may print this much before its first event. */
export const MAX_SAMPLE_BYTES = 16 * 1024 * 1024;

/**
 * Opens a history in any supported format as a stream, so memory use does not depend on its length. `source` is a path
 * or a byte stream. Throws FaultlineError `history-file` or `history-format` (usage).
 */
export async function openHistory(
  source: string | AsyncIterable<Uint8Array | string>,
  options: OpenOptions,
): Promise<OpenedHistory> {
  return eventsIn(await openText(source, options), options);
}

/** The first half of `openHistory`. */
export async function openText(
  source: string | AsyncIterable<Uint8Array | string>,
  options: OpenOptions,
): Promise<OpenedText> {
  const { chunks, total, lines } = plainChunks(source, options);
  const { format, all } = await detected(chunks, options);
  // By now, the timer knows the size of a short pipe, and that of an unpacked file.
  return { format, chunks: all, size: options.timer?.total ?? total, lines };
}

/** The plain text of a history in any format, and the size of its file. */
export function plainChunks(source: string | AsyncIterable<Uint8Array | string>, options: Omit<OpenOptions, 'format'>) {
  const { name, timer } = options;
  const total = sizeOf(source);
  const blocks = options.mayBlock === true && typeof source === 'string' && total !== undefined;
  const raw = blocks
    ? blockingChunksOf(source, name, options.chunkBytes)
    : chunksOf(source, name, timer?.excusesWaiting === false);
  const lines = new LineCount();
  const chunks = plainText(counted(timer?.timed(raw, total) ?? raw, options, total), name, timer, lines);
  return { chunks, total, lines };
}

/** The second half of `openHistory`. */
export async function eventsIn({ format, chunks }: OpenedText, options: OpenOptions): Promise<OpenedHistory> {
  let torn: ReadResult['torn'];
  const { importOptions, sorted } = inOrder(options);
  const batches = await FORMATS[format].open(chunks, importOptions, (line) => (torn = line));
  return { format, batches: await sorted(batches), torn: () => torn };
}

/** The options for a reader, and a function that completes its events and puts them in the order asked for. */
export function inOrder(options: Omit<OpenOptions, 'format'>) {
  const { name, order, timer } = options;
  const stamps: Stamp[] = [];
  const ties = order === 'time' ? options.ties?.forPart() : options.ties;
  const watch = order && { onStamp: (stamp: Stamp) => stamps.push(stamp) };
  const importOptions = { ...options, source: name, ties, ...watch };
  const sorted = async (batches: OpenedHistory['batches']): Promise<OpenedHistory['batches']> => {
    if (order === undefined) return new Invocations().in(batches);
    const { reordered } = await import('../reorder.js');
    return new Invocations().in(reordered(batches, stamps, order, name, timer, options.ties));
  };
  return { importOptions, sorted };
}

async function* counted(
  chunks: AsyncIterable<Uint8Array>,
  { onChunk, onProgress }: Omit<OpenOptions, 'format'>,
  total: number | undefined,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    onChunk?.(chunk);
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
  if (format === undefined) return detected(all, options, 16 * bytes);
  // The reader of NDJSON needs each event in full.
  return { format: format === 'ndjson' && hasOnlyCompletions(sample) ? 'json' : format, all };
}
