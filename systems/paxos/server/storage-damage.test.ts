import { existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { pieceName, snapshotName } from '../../shared/disk/files.js';
import { cleanUp, fresh, frozen, held, InUse, withSnapshots } from './testing/real-disk.js';

afterAll(cleanUp);

describe('damage to the disk of a node', () => {
  const flip = (path: string, at: number): void => {
    const bytes = readFileSync(path);
    bytes[at] = (bytes[at] ?? 0) ^ 1;
    writeFileSync(path, bytes);
  };

  it.each([
    ['a bit of the newest snapshot', (path: string) => flip(join(path, snapshotName(2)), 500)],
    ['the end of the newest snapshot', (path: string) => truncateSync(join(path, snapshotName(2)), 1000)],
    [
      'the last record of the newest snapshot',
      (path: string) => truncateSync(join(path, snapshotName(2)), readFileSync(join(path, snapshotName(2))).length - 1),
    ],
  ])('%s: it is set aside with a warning, and nothing is lost', async (_, damage) => {
    const path = await withSnapshots();
    damage(path);
    const disk = new InUse(path);
    expect(disk.opened.recovered.snapshot?.slot).toBe(4);
    expect(disk.slots().length).toBe(9);
    expect(disk.warnings).toEqual([
      expect.stringMatching(/snapshot-000002\.dat cannot be used: it is damaged\. It was set aside/),
    ]);
    expect(readdirSync(path)).toContain('snapshot-000002.dat.damaged');
    await disk.accept(1);
    await disk.snapshot();
    expect(new InUse(frozen(path)).slots().length).toBe(10);
  });

  it('the newest snapshot, received from another node: it stays, and the node starts once it is repaired', async () => {
    const disk = new InUse(fresh());
    await disk.accept(3);
    await disk.install(20);
    await disk.accept(2);
    const path = frozen(disk.folder);
    const snapshot = join(path, snapshotName(1));
    const whole = readFileSync(snapshot);
    flip(snapshot, 500);
    expect(() => new InUse(path)).toThrow(
      new RegExp(
        /snapshot-000001\.dat cannot be used: it is damaged\. It came from /.source +
          /another node, and no other file here contains slot 4\. Replace this node/.source,
      ),
    );
    writeFileSync(snapshot, whole);
    expect(new InUse(path).slots().length).toBe(22);
  });

  it('both snapshots: the node recovers as long as the whole log still exists', async () => {
    const path = await withSnapshots();
    // The third start has only the segments since the first snapshot.
    for (const generation of [1, 2]) flip(join(path, snapshotName(generation)), 500);
    if (existsSync(join(path, pieceName(0)))) rmSync(join(path, pieceName(0)));
    expect(() => new InUse(path)).toThrow(
      new RegExp(
        /snapshot-000001\.dat cannot be used: it is damaged, and /.source +
          /the earlier log has been deleted\. Replace this node/.source,
      ),
    );
    const young = new InUse(fresh());
    await young.accept(4);
    await young.snapshot();
    const whole = frozen(young.folder);
    flip(join(whole, snapshotName(1)), 500);
    expect(new InUse(whole).slots().length).toBe(4);
  });

  it.each([
    [
      'a piece that is gone',
      (path: string) => rmSync(join(path, pieceName(2))),
      /log-000002\.wal is missing; the log needs segments 2 to 2/,
    ],
    [
      'a piece that is gone below another',
      (path: string) => {
        rmSync(join(path, snapshotName(2)));
        rmSync(join(path, pieceName(1)));
      },
      /log-000001\.wal is missing; the log needs segments 1 to 2/,
    ],
    [
      'a piece that is cut below another',
      (path: string) => {
        rmSync(join(path, snapshotName(2)));
        truncateSync(join(path, pieceName(1)), 70);
      },
      /log-000001\.wal ends in the middle of a record, although it was complete/,
    ],
    [
      'a changed bit in a piece below another',
      (path: string) => {
        rmSync(join(path, snapshotName(2)));
        flip(join(path, pieceName(1)), 30);
      },
      /log-000001\.wal is corrupt/,
    ],
    [
      'lost records at the end',
      (path: string) => truncateSync(join(path, pieceName(2)), 0),
      /log-000002\.wal has lost records/,
    ],
  ])('%s is refused', async (_, damage, message) => {
    const path = await withSnapshots();
    damage(path);
    const before = readdirSync(path);
    expect(() => new InUse(path)).toThrow(message);
    expect(readdirSync(path)).toEqual(before);
  });

  it('removes a partially written snapshot', async () => {
    const path = await withSnapshots();
    writeFileSync(join(path, `${snapshotName(7)}.tmp`), 'half');
    new InUse(path);
    expect(readdirSync(path)).not.toContain(`${snapshotName(7)}.tmp`);
  });

  it('goes unnoticed with compact-before-snapshot-durable', async () => {
    const disk = new InUse(fresh(), { bugs: ['compact-before-snapshot-durable'] });
    await disk.accept(4);
    disk.opened.storage.append(5, [{ type: 'promised', ballot: { round: 1, node: 1 } }], true);
    await expect.poll(() => held(disk.folder).pieces).toEqual([1]);
    expect(() => new InUse(frozen(disk.folder))).toThrow(/is missing/);
    expect(new InUse(frozen(disk.folder), { bugs: ['compact-before-snapshot-durable'] }).slots()).toEqual([]);
  });
});

describe('careless starts', () => {
  const flip = (path: string, at: number): void => {
    const bytes = readFileSync(path);
    bytes[at] = (bytes[at] ?? 0) ^ 1;
    writeFileSync(path, bytes);
  };

  it('with wal-truncate-on-bad-crc keep what precedes the damage and forget what follows it', async () => {
    const disk = new InUse(fresh());
    await disk.accept(5);
    const path = frozen(disk.folder);
    // In the second of five records of the same size.
    const piece = join(path, pieceName(0));
    flip(piece, Math.round(readFileSync(piece).length * 0.3));
    expect(() => new InUse(frozen(path))).toThrow(/is corrupt/);
    const careless = new InUse(path, { bugs: ['wal-truncate-on-bad-crc'] });
    expect(careless.slots()).toEqual([1]);
    await careless.accept(1);
    expect(new InUse(frozen(path), { bugs: ['wal-truncate-on-bad-crc'] }).slots()).toEqual([1, 2]);
  });

  it('with wal-no-crc accept a flipped bit as valid data', async () => {
    const disk = new InUse(fresh());
    await disk.accept(3);
    const path = frozen(disk.folder);
    const at = readFileSync(join(path, pieceName(0))).indexOf('"upTo":3') + 7;
    flip(join(path, pieceName(0)), at);
    expect(new InUse(path, { bugs: ['wal-no-crc'] }).slots()).toEqual([1, 2]);
  });
});
