import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { readPart } from './files.js';

const folder = mkdtempSync(join(tmpdir(), 'fl-part-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('reads the same bytes as slicing the whole file', async () => {
  const file = join(folder, 'a');
  const place = fc.option(fc.nat(120), { nil: undefined });
  await fc.assert(
    fc.asyncProperty(fc.uint8Array({ maxLength: 100 }), place, place, async (bytes, at, length) => {
      writeFileSync(file, bytes);
      expect([...(await readPart(file, at, length))]).toEqual([
        ...bytes.slice(at, length === undefined ? undefined : (at ?? 0) + length),
      ]);
    }),
  );
});
