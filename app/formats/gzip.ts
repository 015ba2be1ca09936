import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { OutOfTime } from '../../src/time/deadline.js';
import type { ReadTimer } from './read-timer.js';

const MAX_BYTES = 2 * 2 ** 30;
/** Above `ANY_RATIO_BYTES`, a file may grow by this factor. Only a run of a few equal bytes packs better. */
const MAX_RATIO = 500;
const ANY_RATIO_BYTES = 64 * 2 ** 20;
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
  const refusal = (problem: string, hint: string): FaultlineError =>
    new FaultlineError('history-format', `${name}: the gzip file ${problem}`, { kind: 'usage', hint });
  const tooLarge = (limit = '2 GiB'): FaultlineError =>
    refusal(`unpacks to more than ${limit}`, 'If it really is a history, unpack it first.');
  const packed: Buffer[] = [];
  let [packedBytes, bytes] = [0, 0];
  for await (const chunk of source) {
    packed.push(Buffer.from(chunk));
    if ((packedBytes += chunk.length) > MAX_BYTES) throw tooLarge();
  }
  const limit = Math.min(MAX_BYTES, Math.max(ANY_RATIO_BYTES, MAX_RATIO * packedBytes));
  const unpack = () => Readable.from(packed).pipe(createGunzip({ chunkSize: CHUNK_BYTES }));
  const trial = unpack();
  try {
    for await (const chunk of trial) {
      if ((bytes += (chunk as Buffer).length) > limit) break;
      timer?.reached(0, undefined);
    }
  } catch (error) {
    if (error instanceof OutOfTime) throw error;
    throw (error as NodeJS.ErrnoException).code === 'Z_BUF_ERROR'
      ? refusal('is cut off', 'Copy it again, or check what is left of it: gzip -dc FILE | faultline check - ...')
      : refusal(`is damaged (${messageOf(error)})`, 'Copy it again, or compress the history again.');
  }
  if (bytes > limit) throw limit === MAX_BYTES ? tooLarge() : tooLarge(`${MAX_RATIO} times its size`);
  // zlib silently stops at a zero byte after a member. Only padding may follow.
  let unread = -trial.bytesWritten;
  for (const chunk of packed)
    if ((unread += chunk.length) > 0 && chunk.subarray(-unread).some((byte) => byte !== 0))
      throw refusal('is followed by other data', 'Compress the whole history again.');
  let done = 0;
  for await (const chunk of unpack() as AsyncIterable<Buffer>) {
    timer?.reached((done += chunk.length), bytes);
    yield chunk;
  }
}
