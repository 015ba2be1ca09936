import { Readable } from 'node:stream';
import { createGunzip, type Gunzip } from 'node:zlib';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { OutOfTime } from '../../src/time/deadline.js';
import type { ReadTimer } from './read-timer.js';

export const MAX_BYTES = 2 * 2 ** 30;
/** Above `ANY_RATIO_BYTES`, a file may grow by this factor. Only a run of a few equal bytes packs better. */
export const MAX_RATIO = 500;
export const ANY_RATIO_BYTES = 64 * 2 ** 20;
const CHUNK_BYTES = 1024 * 1024;

/**
 * Unpacks all members of a gzip file. A first pass only checks its size and checksums, which takes a fraction of the
 * time of parsing, so that no event comes from a file that is refused. The packed bytes stay in memory for the second.
 * Throws FaultlineError `history-format` (usage).
 */
export async function* unpacked(
  source: AsyncIterable<Uint8Array>,
  name: string,
  timer?: ReadTimer,
): AsyncGenerator<Uint8Array> {
  const packed = await collected(source, name);
  const total = await verifiedSize(packed, name, timer);
  let done = 0;
  for await (const chunk of gunzip(packed) as AsyncIterable<Buffer>) {
    done += chunk.length;
    timer?.reached(done, total);
    yield chunk;
  }
}

async function collected(source: AsyncIterable<Uint8Array>, name: string): Promise<readonly Buffer[]> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of source) {
    chunks.push(Buffer.from(chunk));
    bytes += chunk.length;
    if (bytes > MAX_BYTES) throw tooLarge(name, MAX_BYTES);
  }
  return chunks;
}

/** Unpacks the file without keeping the result, and returns its size. Throws if it is too large or damaged. */
async function verifiedSize(packed: readonly Buffer[], name: string, timer: ReadTimer | undefined): Promise<number> {
  const packedBytes = packed.reduce((sum, chunk) => sum + chunk.length, 0);
  const limit = Math.min(MAX_BYTES, Math.max(ANY_RATIO_BYTES, MAX_RATIO * packedBytes));
  const stream = gunzip(packed);
  let bytes = 0;
  try {
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > limit) break;
      timer?.reached(0, undefined);
    }
  } catch (error) {
    throw error instanceof OutOfTime ? error : damaged(name, error);
  }
  if (bytes > limit) throw tooLarge(name, limit);
  // zlib silently stops at a zero byte after a member. Only padding may follow.
  if (hasDataAfter(packed, stream.bytesWritten))
    throw refusal(name, 'is followed by other data', 'Compress the whole history again.');
  return bytes;
}

function gunzip(packed: readonly Buffer[]): Gunzip {
  return Readable.from(packed).pipe(createGunzip({ chunkSize: CHUNK_BYTES }));
}

/** Whether any byte from this offset on is not zero. */
function hasDataAfter(chunks: readonly Buffer[], offset: number): boolean {
  let chunkStart = 0;
  for (const chunk of chunks) {
    const rest = chunk.subarray(Math.max(0, offset - chunkStart));
    if (rest.some((byte) => byte !== 0)) return true;
    chunkStart += chunk.length;
  }
  return false;
}

function tooLarge(name: string, limit: number): FaultlineError {
  const size = limit === MAX_BYTES ? '2 GiB' : `${MAX_RATIO} times its size`;
  return refusal(name, `unpacks to more than ${size}`, 'If it really is a history, unpack it first.');
}

function damaged(name: string, error: unknown): FaultlineError {
  const isCutOff = (error as NodeJS.ErrnoException).code === 'Z_BUF_ERROR';
  if (isCutOff) {
    const hint = 'Copy it again, or check what is left of it: gzip -dc FILE | faultline check - ...';
    return refusal(name, 'is cut off', hint);
  }
  return refusal(name, `is damaged (${messageOf(error)})`, 'Copy it again, or compress the history again.');
}

function refusal(name: string, problem: string, hint: string): FaultlineError {
  return new FaultlineError('history-format', `${name}: the gzip file ${problem}`, { kind: 'usage', hint });
}
