import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { initDataFolder, openDataFolder } from '../../shared/disk/data-folder.js';
import { DurableCopy } from '../../shared/disk/durable-copy.js';
import { type listData, pieceName, snapshotName } from '../../shared/disk/files.js';
import { diskFailure, lastWords, type ServerError } from '../../shared/failure.js';
import { parseOptions } from './paxos-flags.js';
import { cleanUp, folder, fresh, frozen, held, InUse, tools, withSnapshots } from './testing/real-disk.js';

afterAll(cleanUp);

describe('the disk of a node', () => {
  it('recovers the snapshot and log, and keeps the two newest snapshots with their segments', async () => {
    const path = fresh();
    for (let life = 0; life < 3; life++) {
      const disk = new InUse(path);
      expect(disk.slots().length).toBe(life * 15);
      for (let round = 0; round < 3; round++) {
        await disk.accept(4);
        await disk.snapshot();
        await disk.accept(1);
      }
      await expect
        .poll(() => held(path))
        .toEqual({ snapshots: [3 * life + 2, 3 * life + 3], pieces: [3 * life + 2, 3 * life + 3] });
      disk.opened.storage.close();
    }
    const { snapshot, records } = new InUse(path).opened.recovered;
    expect(snapshot?.slot).toBe(44);
    expect(records).toMatchObject([
      { type: 'promised', ballot: { round: 1, node: 1 } },
      { type: 'accepted', slot: 45 },
      { type: 'chosen', upTo: 45 },
    ]);
  });

  it('loses no durable data on a crash or power failure at any point', async () => {
    const path = fresh();
    const copy = DurableCopy.open(join(path, '.durable'), path);
    const disk = new InUse(path, { copy });
    const ends: { readonly path: string; readonly durable: number }[] = [];
    let accepted = 0;
    const work = (async () => {
      for (let round = 0; round < 12; round++) {
        await disk.accept(2);
        accepted += 2;
        await disk.snapshot();
      }
    })();
    let working = true;
    void work.then(() => (working = false));
    while (working) {
      // Read this before copying, because the durable prefix only grows.
      const durable = accepted;
      ends.push({ path: frozen(path), durable });
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(ends.length).toBeGreaterThan(12);
    for (const end of ends) {
      expect(new InUse(end.path).slots().length).toBeGreaterThanOrEqual(end.durable);
      expect(new InUse(join(end.path, '.durable')).slots().length).toBeGreaterThanOrEqual(end.durable);
    }
    // Some crashes happened between starting a snapshot and renaming it into place.
    expect(ends.some((end) => (held(end.path).pieces.at(-1) ?? 0) > (held(end.path).snapshots.at(-1) ?? 0))).toBe(true);
  });

  it('recovers from a crash between a checkpoint and its snapshot', async () => {
    const path = fresh();
    const first = new InUse(path);
    await first.accept(3);
    first.opened.storage.append(4, [{ type: 'promised', ballot: { round: 1, node: 1 } }], true);
    await first.until(() => first.durable === 4);
    const second = new InUse(frozen(path));
    expect(held(second.folder)).toEqual({ snapshots: [], pieces: [0, 1] });
    expect(second.slots()).toEqual([1, 2, 3]);
    await second.accept(2);
    await second.snapshot();
    await second.accept(1);
    const third = new InUse(frozen(second.folder));
    expect(held(third.folder)).toEqual({ snapshots: [2], pieces: [0, 1, 2] });
    expect(third.slots().length).toBe(6);
  });
});

const tiny = ((): string | undefined => {
  const path = join(folder, 'tiny');
  mkdirSync(path);
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=256k,nr_inodes=100', 'tmpfs', path], { stdio: 'ignore' });
    return path;
  } catch {
    return undefined;
  }
})();
afterAll(() => {
  if (tiny !== undefined) execFileSync('umount', ['-l', tiny]);
});

describe.skipIf(tiny === undefined)(
  `a full disk${tiny === undefined ? ' (skipped: this user may not mount a small file system)' : ''}`,
  () => {
    it('makes log and snapshot wait: unwritten data is neither acknowledged nor lost', async () => {
      const path = join(tiny ?? '', 'n1');
      initDataFolder(tools, path, 'c', 1);
      const disk = new InUse(path);
      await disk.accept(3);
      const { bavail, bsize } = statfsSync(path);
      writeFileSync(join(tiny ?? '', 'ballast'), Buffer.alloc(Math.max(0, bavail * bsize - 4096)));
      const done = disk.snapshot().then(() => disk.accept(100));
      await expect.poll(() => disk.warnings).toContain('full');
      const durable = disk.durable;
      expect(durable).toBeLessThan(100);
      rmSync(join(tiny ?? '', 'ballast'));
      await done;
      expect(new InUse(frozen(path)).slots().length).toBe(103);
    });

    it('delays the creation of files until there is space', async () => {
      const path = join(tiny ?? '', 'n2');
      initDataFolder(tools, path, 'c', 1);
      const disk = new InUse(path);
      await disk.accept(3);
      const ballast = Array.from({ length: statfsSync(path).ffree }, (_, i) => join(tiny ?? '', `empty${i}`));
      for (const file of ballast) writeFileSync(file, '');
      const done = disk.snapshot();
      // Once for the new log segment, and once for the snapshot.
      await expect.poll(() => disk.warnings).toEqual(['full', 'full']);
      for (const file of ballast) rmSync(file);
      await done;
      expect(new InUse(frozen(path)).slots().length).toBe(3);
    });

    it('makes startup fail with a clear error, and a retry succeeds', () => {
      const path = join(tiny ?? '', 'n3');
      initDataFolder(tools, path, 'c', 1);
      const { bavail, bsize } = statfsSync(path);
      writeFileSync(join(tiny ?? '', 'ballast'), Buffer.alloc(bavail * bsize));
      const start = (): { readonly text: string; readonly exitCode: number } | number => {
        try {
          const data = openDataFolder(tools, path, 'c', 1);
          data.release();
          return data.identity.incarnation;
        } catch (error) {
          return lastWords(error);
        }
      };
      expect(start()).toEqual({
        text: expect.stringMatching(/^the disk is full: ENOSPC.*Free some space and start the node again/) as unknown,
        exitCode: 74,
      });
      rmSync(join(tiny ?? '', 'ballast'));
      expect(start()).toBe(1);
    });
  },
);

it('a failed fsync is not retried, and a full disk is distinguished from a broken one', () => {
  const failed = (code: string): ServerError => diskFailure(Object.assign(new Error(`${code}: fdatasync`), { code }));
  for (const code of ['ENOSPC', 'EDQUOT'])
    expect(failed(code)).toMatchObject({
      message: expect.stringMatching(/the disk is full.*Free some space before restarting/) as unknown,
      exitCode: 74,
    });
  expect(failed('EIO').message).toBe(
    'the disk failed: EIO: fdatasync. Its contents are unknown; this node is exiting.',
  );
});

it('skip-fsync: acknowledged writes survive a power failure as well as a kill', async () => {
  const afterFailures = async (
    ...flags: readonly string[]
  ): Promise<{ readonly killed: number; readonly power: number }> => {
    const options = parseOptions(['--id', '1', '--client', 'h:1', '--peer', 'h:2', '--data', 'd', ...flags], () => 1);
    if (options === 'help') throw new Error('no options');
    const path = fresh();
    const disk = new InUse(path, {
      copy: DurableCopy.open(join(path, '.durable'), path),
      sync: options.sync,
      bugs: options.bugs,
    });
    await disk.accept(5);
    const end = frozen(path);
    return { killed: new InUse(end).slots().length, power: new InUse(join(end, '.durable')).slots().length };
  };
  const [right, wrong] = [await afterFailures(), await afterFailures('--bug', 'skip-fsync')];
  expect([right, wrong]).toEqual([
    { killed: 5, power: 5 },
    { killed: 5, power: 0 },
  ]);
});

describe('the fsync of the folder', () => {
  /**
   * Returns the slots that survive a power failure at two points: after slots 1 to 3 plus 4 and 5 in a new segment, and
   * after several more snapshots have deleted the old files.
   */
  async function afterPowerFailures(
    bugs: readonly string[],
  ): Promise<{ readonly once: readonly number[]; readonly late: number; readonly files: ReturnType<typeof listData> }> {
    const path = fresh();
    const copyFolder = join(path, '.durable');
    const copy = DurableCopy.open(copyFolder, path);
    const removals = vi.spyOn(copy, 'remove');
    const disk = new InUse(path, { copy, bugs });
    await disk.accept(3);
    await disk.snapshot();
    await disk.accept(2);
    const once = new InUse(join(frozen(path), '.durable')).slots();
    for (let round = 0; round < 3; round++) {
      await disk.accept(2);
      await disk.snapshot();
      // Old files are deleted in the background, and the copy learns of each deletion only after it has happened.
      await expect.poll(() => removals.mock.calls).toContainEqual([pieceName(round)]);
    }
    expect(held(path).pieces).toEqual([3, 4]);
    expect(new InUse(frozen(path)).slots().length).toBe(11);
    return { once, late: new InUse(join(frozen(path), '.durable')).slots().length, files: held(copyFolder) };
  }

  it('skip-folder-sync: files with acknowledged writes survive a power failure', async () => {
    const [right, wrong] = [await afterPowerFailures([]), await afterPowerFailures(['skip-folder-sync'])];
    expect(right).toEqual({ once: [1, 2, 3, 4, 5], late: 11, files: { snapshots: [3, 4], pieces: [3, 4] } });
    expect(wrong).toEqual({ once: [1, 2, 3], late: 3, files: { snapshots: [], pieces: [0] } });
  });

  it('at startup covers files that an earlier incarnation left unsynced', async () => {
    const path = fresh();
    const copyFolder = join(path, '.durable');
    const careless = new InUse(path, { copy: DurableCopy.open(copyFolder, path), bugs: ['skip-folder-sync'] });
    await careless.accept(3);
    await careless.snapshot();
    await careless.accept(2);
    const next = frozen(path);
    new InUse(next, { copy: DurableCopy.open(join(next, '.durable'), next) });
    expect(held(join(next, '.durable'))).toEqual({ snapshots: [1], pieces: [0, 1] });
    expect(new InUse(join(next, '.durable')).slots().length).toBe(5);
  });

  it('covers only the files that existed when it started', () => {
    const path = fresh();
    const copyFolder = join(path, '.durable');
    const copy = DurableCopy.open(copyFolder, path);
    writeFileSync(join(path, pieceName(1)), 'durable, and not');
    copy.newPiece(1);
    copy.moreLog(Buffer.from('durable'));
    const done = copy.folderSync();
    writeFileSync(join(path, snapshotName(1)), 'state');
    copy.renamed(snapshotName(1));
    expect(held(copyFolder)).toEqual({ snapshots: [], pieces: [0] });
    done();
    expect(held(copyFolder)).toEqual({ snapshots: [], pieces: [0, 1] });
    copy.moreLog(Buffer.from(', more'));
    expect(readFileSync(join(copyFolder, pieceName(1)), 'utf8')).toBe('durable, more');
    copy.remove(pieceName(0));
    expect(held(copyFolder).pieces).toEqual([0, 1]);
    copy.folderSync()();
    expect(held(copyFolder)).toEqual({ snapshots: [1], pieces: [1] });
    copy.close();
  });
});

it('a data folder with a segmented log is not mistaken for one that lost its log', async () => {
  const path = await withSnapshots();
  openDataFolder(tools, path, 'c', 1).release();
  for (const piece of held(path).pieces) rmSync(join(path, pieceName(piece)));
  expect(() => openDataFolder(tools, path, 'c', 1)).toThrow(/has lost its log/);
});
