import { closeSync, constants, createReadStream, openSync, readSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Discrepancy } from '../../src/history/completions.js';
import type { Op, ProcessId } from '../../src/history/op.js';
import { eachLine, readLines, unreadableError, type Line } from './lines.js';
import type { ImportOptions } from './import/assemble.js';
import type { SplitKey } from './import/keyed-lines.js';
import { tornLine } from './json-error.js';
import { plainText } from './plain-text.js';
import type { ReadTimer } from './read-timer.js';
import { EventOrder } from './event-order.js';
import { assertInOrder, compared, opOf, parseOpLine, type LinePlace, type OpLine } from './parse-op.js';
import { mayBeClient, type ReadOp } from '../../src/history/table/index.js';

/** The result of reading a history. */
export interface ReadResult {
  readonly ops: readonly Op[];
  /** The last line, if it was truncated. It is not included in the events, unless it may be whole and `isKept`. */
  readonly torn: { readonly line: number; readonly text: string; readonly isKept?: true } | undefined;
  /** Whether the events were renumbered from 0 because indices were missing or had gaps. */
  readonly renumbered: boolean;
}

/**
 * Reads a history with one JSON object per line. Each has process, type, f and value, and optionally index, time, key,
 * node and error. Blank lines, a missing final newline and whatever `plainText` reads are accepted. The text is not
 * retained, so the file may exceed the maximum string size.
 *
 * `source` is a path or a byte stream, and `name` identifies it in messages. Throws FaultlineError (usage)
 * `history-file`, `history-json`, `history-line`, `history-order` or `history-encoding` with the file, line and column.
 */
export async function readHistory(
  source: string | AsyncIterable<Uint8Array | string>,
  name = typeof source === 'string' ? source : 'standard input',
  timer?: ReadTimer,
): Promise<ReadResult> {
  const ops: Op[] = [];
  const reader = new OpReader(name);
  const chunks = timer?.timed(chunksOf(source, name), sizeOf(source)) ?? chunksOf(source, name);
  for await (const batch of reader.batches(plainText(chunks, name, timer), timer)) for (const op of batch) ops.push(op);
  return { ops, torn: reader.torn, renumbered: reader.renumbered };
}

/** The events that `readHistory` gives for a file, in batches, to bound memory. `revise` changes its text first. */
export function historyBatches(
  path: string,
  revise = (text: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> => text,
): AsyncGenerator<readonly Op[]> {
  return new OpReader(path).batches(revise(plainText(chunksOf(path, path), path)));
}

/** Like `readHistory`, but takes `plainText` and yields batches, to bound memory. Calls `onTorn` at the end. */
export async function* readBatches(
  chunks: AsyncIterable<Uint8Array>,
  name: string,
  onTorn: (torn: ReadResult['torn']) => void,
  watch?: Omit<ImportOptions, 'source'>,
  splitKey?: SplitKey,
): AsyncGenerator<readonly Op[]> {
  const reader = new OpReader(name, new Map(), new EventOrder(watch));
  reader.splitKey = splitKey;
  reader.collector = watch?.collector;
  yield* reader.batches(chunks, watch?.timer);
  onTorn(reader.torn);
}

/** A chunk of this size is still in the processor's cache when it is scanned. */
const CHUNK_BYTES = 256 * 1024;

/** The size of a file, or undefined for a pipe. Throws FaultlineError `history-file` (usage). */
export function sizeOf(source: string | AsyncIterable<unknown>): number | undefined {
  if (typeof source !== 'string') return undefined;
  try {
    const stats = statSync(source);
    return stats.isFile() ? stats.size : undefined;
  } catch (error) {
    throw unreadableError(source, error);
  }
}

/** The bytes of a file or stream. Throws FaultlineError `history-file` (usage). */
export async function* chunksOf(
  source: string | AsyncIterable<Uint8Array | string>,
  name: string,
  mayGiveUp = false,
): AsyncGenerator<Uint8Array> {
  try {
    const chunks = typeof source === 'string' ? streamOf(source, mayGiveUp) : source;
    for await (const chunk of chunks) yield typeof chunk === 'string' ? Buffer.from(chunk) : (chunk as Uint8Array);
  } catch (error) {
    throw unreadableError(name, error);
  }
}

/**
 * Like `chunksOf`, for a regular file. It is faster, but never lets other work run, and each chunk overwrites the one
 * before.
 */
export async function* blockingChunksOf(
  path: string,
  name: string,
  chunkBytes = CHUNK_BYTES,
): AsyncGenerator<Uint8Array> {
  const buffer = Buffer.allocUnsafe(chunkBytes);
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    for (let got = readSync(file, buffer); got > 0; got = readSync(file, buffer)) yield buffer.subarray(0, got);
  } catch (error) {
    throw unreadableError(name, error);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** A process cannot exit while one of its threads waits for a named pipe. Linux can poll one instead. */
function streamOf(path: string, mayGiveUp: boolean): AsyncIterable<Buffer> {
  if (!mayGiveUp || process.platform !== 'linux' || !statSync(path).isFIFO())
    return createReadStream(path, { highWaterMark: CHUNK_BYTES });
  return new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false });
}

/** Turns lines into events, one after the other. */
class OpReader {
  torn: ReadResult['torn'];
  renumbered = false;
  /** Set for `--keyed`. */
  splitKey: SplitKey | undefined;
  collector: ImportOptions['collector'];
  readonly #file: string;
  #count = 0;
  readonly #order: EventOrder;
  readonly #open: Map<ProcessId, OpLine> | undefined;

  /** With `open`, for the open invocation of each client, it reads a file that faultline may not have written. */
  constructor(file: string, open?: Map<ProcessId, OpLine>, order = new EventOrder()) {
    this.#order = order;
    this.#file = file;
    this.#open = open;
  }

  async *batches(chunks: AsyncIterable<Uint8Array>, timer?: ReadTimer): AsyncGenerator<readonly Op[]> {
    for await (const lines of readLines(chunks, this.#file)) yield eachLine(lines, timer, (line) => this.#read(line));
  }

  /** Returns undefined for a blank or truncated line. */
  #read(line: Line): Op | undefined {
    if (line.text.trim() === '') return undefined;
    this.torn = tornLine(line);
    if (this.torn !== undefined) return undefined;
    const place = { file: this.#file, line: line.number };
    const parsed = parseOpLine(line.text, place, this.#open === undefined);
    if (this.collector === undefined) return this.#place(parsed, place, line.text);
    this.#order.assertSameClock(parsed, this.#file, place);
    this.collector.add({ ...parsed, place });
    return undefined;
  }

  /** Numbers the event after checking that its own index and time agree with its position. */
  #place(line: OpLine, place: LinePlace, text: string): ReadOp {
    assertInOrder(line, this.#order, place, text);
    const discrepancy = this.#pair(line, place, text);
    const index = this.#count++;
    if (line.index !== index) this.renumbered = true;
    const bare = opOf(line, index, this.#order.timeFor(line.time));
    const read = this.#open === undefined || line.ignored === undefined ? bare : { ...bare, ignored: line.ignored };
    const op = discrepancy === undefined ? read : { ...read, discrepancy };
    return this.splitKey?.(op, place.line) ?? op;
  }

  #pair(line: OpLine, place: LinePlace, text: string): Discrepancy | undefined {
    const { process } = line;
    if (this.#open === undefined || !mayBeClient(process)) return undefined;
    const discrepancy = compared(line, this.#open.get(process), place, text);
    if (line.type === 'invoke') this.#open.set(process, line);
    else this.#open.delete(process);
    return discrepancy;
  }
}
