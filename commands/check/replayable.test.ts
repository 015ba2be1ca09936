import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, expect, it, vi } from 'vitest';
import { Replayable } from './replayable.js';

const CHUNKS = Array.from({ length: 10 }, (_, n) => Buffer.alloc(300_000, n));
const WHOLE = Buffer.concat(CHUNKS);

afterEach(() => vi.unstubAllEnvs());

it.each([
  ['in a file', undefined],
  ['in memory if there is no folder for temporary files', '/dev/null/none'],
])('keeps a long stream %s', async (_where, folder) => {
  if (folder !== undefined) vi.stubEnv('TMPDIR', folder);
  const stream = new Replayable(Readable.from(CHUNKS), WHOLE.length);
  // The first reader stops in the middle, as at an event that is out of order.
  for await (const chunk of stream) if (chunk[0] === 5) break;
  expect((await buffer(stream)).equals(WHOLE)).toBe(true);
  expect((await buffer(stream)).equals(WHOLE)).toBe(true);
  stream.close();
});

it('passes on a stream that is too long to keep, but only once', async () => {
  const stream = new Replayable(Readable.from(CHUNKS), WHOLE.length - 1);
  expect((await buffer(stream)).equals(WHOLE)).toBe(true);
  expect(stream.isWhole).toBe(false);
  await expect(buffer(stream)).rejects.toThrow('standard input is out of order');
});
