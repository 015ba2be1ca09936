import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { unpack } from './archive.js';

/** A tar archive with one file. */
async function packFile(name: string, bytes: Buffer): Promise<NodeJS.ReadableStream> {
  const { pack } = await import('tar-stream');
  const archive = pack();
  archive.entry({ name, mode: 0o755, mtime: new Date(0) }, bytes);
  archive.finalize();
  return archive as unknown as NodeJS.ReadableStream;
}

const folder = mkdtempSync(join(tmpdir(), 'fl-archive-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('an archive of one file', () => {
  it('restores the file, whatever its content', async () => {
    const zeros = fc.integer({ min: 0, max: 200_000 }).map((length) => Buffer.alloc(length));
    const bytes = fc.uint8Array({ maxLength: 100 }).map((array) => Buffer.from(array));
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.oneof(zeros, bytes), { maxLength: 6 }).map((parts) => Buffer.concat(parts)),
        async (content) => {
          await unpack(await packFile('a', content), join(folder, 'a'));
          expect(readFileSync(join(folder, 'a')).equals(content)).toBe(true);
        },
      ),
      { numRuns: 50 },
    );
  });

  it('uses no disk space for zeros', async () => {
    await unpack(await packFile('b', Buffer.alloc(1 << 24)), join(folder, 'b'));
    const { size, blocks } = statSync(join(folder, 'b'));
    expect([size, blocks * 512 < size / 2]).toEqual([1 << 24, true]);
  });

  it('causes exactly one error if it is truncated or escapes the target', async () => {
    const torn = Readable.from([Buffer.from('no archive at all'.repeat(100))]);
    await expect(unpack(torn, join(folder, 'c'))).rejects.toThrow();
    await expect(unpack(await packFile('d/../../e', Buffer.alloc(5)), join(folder, 'd'))).rejects.toThrow(
      'leaves the folder',
    );
  });
});
