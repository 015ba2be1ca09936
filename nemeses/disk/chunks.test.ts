import { appendFileSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FolderDisk } from '../../clusters/shared/disks/folder-disk.js';
import { Random } from '../../src/internal.js';
import { loseWrite, misdirect } from './chunks.js';
import { drawLuck } from './damage-kinds.js';
import { luckSchema, type Damage, type Luck } from './damage.js';
import { sampleFiles } from './sample.js';

const [PAGE, MIB] = [4096, 2 ** 20];
const FIRST: Luck = { file: 0, place: 0, bit: 0 };
const LUCKS = Array.from({ length: 12 }, (_, seed) =>
  luckSchema.parse(drawLuck('misdirected-write', Random.fromSeed(seed))),
);

let folder: string;
let disk: FolderDisk;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-chunks-'));
  disk = new FolderDisk('n1', folder, () => undefined);
});
afterEach(() => rmSync(folder, { recursive: true }));

/** One page for each letter. A dot is a page of zeros. */
const pages = (letters: string): Buffer =>
  Buffer.concat([...letters].map((letter) => Buffer.alloc(PAGE, letter === '.' ? 0 : letter)));
const write = (path: string, content: Buffer | string): void => writeFileSync(join(folder, path), content);
const read = (path = 'data'): string => readFileSync(join(folder, path), 'latin1');
const latin = (content: Buffer | string): string => content.toString('latin1');

async function planned(plan: typeof loseWrite, work: () => unknown, luck = FIRST): Promise<Damage | undefined> {
  const earlier = await sampleFiles(disk, luck.place);
  await work();
  return plan(disk, luck, earlier);
}

async function lostWrite(old: Buffer | string, now: Buffer | string): Promise<Damage | undefined> {
  write('data', old);
  const damage = await planned(loseWrite, () => write('data', now));
  await damage?.apply();
  return damage;
}

describe('a lost write', () => {
  it.each([
    ['a page that was rewritten', pages('abc'), pages('axc'), pages('abc'), { offset: PAGE, length: PAGE }],
    ['a preallocated log', pages('a...'), pages('abc.'), pages('a.c.'), { offset: PAGE }],
    ['a log that has grown', pages('a'), pages('abc'), pages('a.c'), { offset: PAGE }],
    ['a small file that has grown', '{"term":9}', '{"term":10}', '{"term":9}', { length: 11, resized: 10 }],
    ['a small file that has shrunk', '[1,2]', '[3]', '[1,2]', { length: 3, resized: 5 }],
  ])('in %s is recorded and undone', async (_, old, now, damaged, detail) => {
    const damage = await lostWrite(old, now);
    expect(damage?.detail).toMatchObject({ file: 'data', bytes: now.length, ...detail });
    expect(read()).toBe(latin(damaged));
    expect([await damage?.undo?.(), await damage?.undo?.()]).toEqual(['data restored', 'data restored']);
    expect(read()).toBe(latin(now));
  });

  it('needs a data file that has changed', async () => {
    const others = ['LOG', 'server.pid', '.hidden'];
    for (const path of ['data', ...others]) write(path, 'old');
    const work = (): void => [...others, 'fresh'].forEach((path) => write(path, 'new'));
    expect(await planned(loseWrite, work)).toBeUndefined();
  });

  it('finds the end of a large preallocated log, and reads little of it', async () => {
    write('data', Buffer.alloc(20 * MIB, 'a'));
    truncateSync(join(folder, 'data'), 512 * MIB);
    const reads = vi.spyOn(disk, 'read');
    const damage = await planned(loseWrite, () => disk.patch('data', 20 * MIB, pages('b')));
    expect(damage?.detail).toMatchObject({ offset: 20 * MIB });
    expect(reads.mock.calls.reduce((sum, [, , length = Infinity]) => sum + length, 0)).toBeLessThan(10 * MIB);
  });

  it('skips a file that the program removes while it is sampled', async () => {
    write('data', 'old');
    vi.spyOn(disk, 'list').mockResolvedValueOnce([{ path: 'gone', bytes: 9 }, ...(await disk.list())]);
    expect((await planned(loseWrite, () => write('data', 'new')))?.detail).toMatchObject({ file: 'data' });
  });
});

describe('a misdirected write', () => {
  it('copies whole pages of data over other data, in the file that is in use', async () => {
    write('archive', pages('wxyz'));
    for (const luck of LUCKS) {
      write('data', pages('aab.............'));
      const damage = await planned(misdirect, () => write('data', pages('aabc............')), luck);
      await damage?.apply();
      expect(read().replace(/(.)\1{4095}/gs, '$1')).toMatch(/^(?!aabc)[abc]{4}\0{12}$/);
      await damage?.undo?.();
      expect(read()).toBe(latin(pages('aabc............')));
    }
  });

  it('can land on a page that was just written', async () => {
    write('data', pages('abc'));
    const damage = await planned(misdirect, () => write('data', pages('abx')), { ...FIRST, recent: true });
    expect(damage?.detail).toEqual({ file: 'data', bytes: 3 * PAGE, offset: 2 * PAGE, source: 0, length: PAGE });
  });

  it.each([
    ['zeros', pages('a...')],
    ['equal pages', pages('aaaa')],
    ['one sector', 'abc'],
  ])('finds nothing in %s', async (_, content) => {
    write('data', content);
    for (const luck of LUCKS) expect(await planned(misdirect, () => undefined, luck)).toBeUndefined();
  });
});

describe('a program that cuts its log at the damage', () => {
  const RESTORED = 'data restored, with the data that the node had discarded';

  it.each([
    ['zeroes the rest and exits', pages('a....'), true, RESTORED, pages('abcd.')],
    ['truncates it and exits', pages('a').subarray(9), true, RESTORED, pages('abcd.')],
    ['writes new records and exits', pages('ax...'), true, 'data was overwritten', pages('ax...')],
    ['truncates it and keeps running', pages('a'), false, 'data was overwritten', pages('a')],
  ])('and %s', async (_, left, hasEnded, words, content) => {
    const damage = await lostWrite(pages('a....'), pages('abcd.'));
    write('data', left);
    expect([await damage?.undo?.(hasEnded), read()]).toEqual([words, latin(content)]);
  });
});

describe('undoing leaves a file alone', () => {
  it.each<[string, () => unknown, string]>([
    ['if the chunk was repaired', () => write('data', pages('axc')), 'data has its original bytes'],
    [
      'if a byte of the chunk was written',
      () => disk.patch('data', PAGE + 9, Buffer.from('!')),
      'data was overwritten',
    ],
    ['if it now ends in the chunk', () => disk.truncate('data', PAGE + 9), 'data was overwritten'],
  ])('%s', async (_, work, words) => {
    const damage = await lostWrite(pages('abc'), pages('axc'));
    expect(await damage?.wasUsed?.()).toBe(false);
    await work();
    const content = read();
    expect([await damage?.wasUsed?.(), await damage?.undo?.(), await damage?.redo?.()]).toEqual([true, words, false]);
    expect(read()).toBe(content);
  });

  it('if the program has appended to its older version', async () => {
    const damage = await lostWrite('1\n', '1\n2\n');
    appendFileSync(join(folder, 'data'), '3\n');
    expect([await damage?.undo?.(), read()]).toEqual(['data was overwritten', '1\n3\n']);
  });

  it('if it was removed, which does not show that it was read', async () => {
    const damage = await lostWrite('old', 'new');
    rmSync(join(folder, 'data'));
    expect([await damage?.wasUsed?.(), await damage?.undo?.()]).toEqual([false, 'data is gone']);
  });
});
