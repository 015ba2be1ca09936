import { execFileSync } from 'node:child_process';
import {
  chmod,
  lchown,
  lstat,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rm,
  symlink,
  utimes,
  writeFile,
  mkdir,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { fullDiskEffect, Volume } from './volume.js';

describe("a node's volume", () => {
  let root: string;
  let volume: Volume;

  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'faultline-volume-'));
    volume = new Volume(root);
    await volume.prepare();
    await mkdir(join(root, 'data/log'));
    await writeFile(join(root, 'data/log/1'), 'hello world');
    await writeFile(join(root, 'data/vote'), 'x');
  });
  afterEach(() => rm(root, { recursive: true, force: true }));

  const text = async (path: string): Promise<string> => (await volume.read(path)).toString();

  test('finds the volume with the data, which counts as filled only if the program has written to it', async () => {
    const mounted = new Volume(join(root, 'holder'), true);
    const write = async (path: string, text: string): Promise<string> => {
      const file = join(root, 'holder/data', path);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text);
      return file;
    };
    const effect = async () => fullDiskEffect({ wasFull: true, hasData: await mounted.hasData() }, 'full', ['/db']);
    await utimes(await write('0/from-image', 'a long file of the image'), 1, 1);
    await mounted.prepare();
    for (const path of ['0/server.pid', '0/.cookie']) await write(path, '7');
    await write('0/empty', '');
    expect(await mounted.list()).toHaveLength(4);
    expect(await effect()).toMatchObject({ observed: false, isFutile: true });
    expect((await effect()).evidence).toContain('(/db); mount a volume where');
    await write('0/id', '1');
    await write('1/wal', 'data');
    expect(await mounted.list()).toMatchObject([{ path: 'wal', bytes: 4 }]);
    expect(await effect()).toEqual({ observed: true, evidence: 'full' });
    await mounted.truncate('wal', 0);
    expect(await mounted.list()).toMatchObject([{ path: 'wal', bytes: 0 }]);
  });

  test('wipes all mounted volumes, and keeps their folders', async () => {
    const data = join(root, 'holder/data');
    for (const path of ['0/snapshots', '1/wal']) await mkdir(join(data, path), { recursive: true });
    await new Volume(join(root, 'holder'), true).wipe();
    expect((await readdir(data, { recursive: true })).sort()).toEqual(['0', '1']);
  });

  test('lists regular files by path', async () => {
    expect(await volume.list()).toMatchObject([
      { path: 'log/1', bytes: 11 },
      { path: 'vote', bytes: 1 },
    ]);
  });

  test('patches in place and beyond the end, and truncates', async () => {
    await volume.patch('log/1', 0, Buffer.from('J'));
    await volume.patch('log/1', 12, Buffer.from('!'));
    expect(await text('log/1')).toBe('Jello world\0!');
    await volume.truncate('log/1', 5);
    expect(await text('log/1')).toBe('Jello');
    await expect(volume.patch('none', 0, Buffer.alloc(0))).rejects.toMatchObject({ code: 'ENOENT' });
  });

  test('renames, even into a missing folder', async () => {
    await volume.rename('log', 'old/log');
    expect((await volume.list()).map(({ path }) => path)).toEqual(['old/log/1', 'vote']);
  });

  test('replaces a folder except for the files to keep', async () => {
    await mkdir(join(root, 'data/copy'));
    await writeFile(join(root, 'data/copy/stale'), 'a');
    await writeFile(join(root, 'data/copy/kept'), 'b');
    await volume.replace('log', 'copy', ['kept']);
    expect((await volume.list()).map(({ path }) => path)).toEqual(['copy/1', 'copy/kept', 'log/1', 'vote']);
    await volume.replace('log', '.', ['log']);
    expect((await volume.list()).map(({ path }) => path)).toEqual(['1', 'log/1']);
  });

  const owned = async (path: string): Promise<string> => {
    const { uid, gid, mode } = await lstat(join(root, 'data', path));
    return `${uid}:${gid} ${(mode & 0o7777).toString(8)}`;
  };
  const stranger = process.getuid?.() === 0 ? test : test.skip;

  stranger(
    'gives back to its owner what it restores, moves aside and makes on the ' +
      `way${process.getuid?.() === 0 ? '' : ' (skipped: not root)'}`,
    async () => {
      await symlink('1', join(root, 'data/log/newest'));
      for (const [path, mode] of [
        ['log', 0o2750],
        ['log/1', 0o600],
      ] as const) {
        await lchown(join(root, 'data', path), 1234, 1235);
        await chmod(join(root, 'data', path), mode);
      }
      await lchown(join(root, 'data/log/newest'), 1234, 1235);
      await volume.rename('log', '.lost/deep/log');
      expect([await owned('.lost'), await owned('.lost/deep')]).toEqual(['1234:1235 755', '1234:1235 755']);
      await volume.replace('.lost/deep', '.', ['.lost']);
      expect([await owned('log'), await owned('log/1'), await readlink(join(root, 'data/log/newest'))]).toEqual([
        '1234:1235 2750',
        '1234:1235 600',
        '1',
      ]);
      expect((await lstat(join(root, 'data/log/newest'))).uid).toBe(1234);
      // This also applies to files copied into a kept folder.
      await volume.replace('log', '.lost/deep/log', ['1']);
      expect(await owned('.lost/deep/log/1')).toBe('1234:1235 600');
    },
  );

  test('skips special files', async () => {
    execFileSync('mkfifo', [join(root, 'data/log/pipe')]);
    await volume.replace('log', 'copy', []);
    expect((await volume.list()).map(({ path }) => path)).toEqual(['copy/1', 'log/1', 'vote']);
  });

  test.each(['../clock/rc', '/etc/passwd', 'log/../../x', '..'])('refuses %s', async (path) => {
    await expect(volume.read(path)).rejects.toMatchObject({ code: 'bad-path' });
    await expect(volume.rename('vote', path)).rejects.toMatchObject({ code: 'bad-path' });
    await expect(volume.replace('log', path, [])).rejects.toMatchObject({ code: 'bad-path' });
  });

  test('refuses to escape through a symbolic link', async () => {
    await symlink('/etc', join(root, 'data/out'));
    await expect(volume.read('out/hostname')).rejects.toMatchObject({ code: 'bad-path' });
  });

  test('replaces the clock file atomically', async () => {
    for (const text of ['+0.250000', '-12345.678901', '+0', '+0.000000 x1.000001', '+0.5']) {
      await volume.setClock(text);
      expect(await readFile(join(root, 'clock/rc'), 'utf8')).toBe(text);
    }
  });
});
