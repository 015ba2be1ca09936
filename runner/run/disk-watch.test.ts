import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { FaultlineError } from '../../src/errors.js';
import { partsOf, planRun } from '../../tests/support/implied-target.js';
import { failureText } from '../shared/failure.js';
import { diskError } from '../shared/full-disk.js';
import type { StoredResults } from '../store/schema.js';
import { DiskWatch } from './disk-watch.js';

const DIR = join(import.meta.dirname, 'results');
const FULL = 'ENOSPC: no space left on device, write';
const watch = (cluster: string, nemesis: string) => {
  const plan = planRun({ cluster, nemesis: [nemesis] }, 1, 0);
  return new DiskWatch(plan, partsOf(plan), DIR, new AbortController().signal);
};

describe('an error of the disk', () => {
  const quota = Object.assign(new Error('UNKNOWN: unknown error, write'), { errno: -constants.errno.EDQUOT });
  const temporary = join(tmpdir(), 'faultline-trial-');

  it.each([
    [new Error(`ENOSPC: no space left on device, mkdtemp '${temporary}'`), /disk is full.*TMPDIR/],
    [
      new FaultlineError('store-write', `cannot write a: ${quota.message}`, { cause: quota }),
      /EDQUOT.*quota.*--results/s,
    ],
    [new FaultlineError('usage', "a cannot be written: EROFS: read-only file system, open 'a'"), /disk is read-only/],
  ])('has its own remedy (%#)', (error, text) => {
    expect(failureText(error)).toMatch(text);
    expect(failureText(error)).not.toContain('bug');
  });

  it.each([`n1 exited. Last output:\n${FULL}`, 'the job init exited with code 1: EROFS: read-only file system'])(
    'is not what a program says: %j',
    (message) => expect(diskError(new FaultlineError('node-start', message))).toBeUndefined(),
  );
});

it('ends a run whose folder cannot be written, without disturbing the writer', async () => {
  using disk = watch('sim', 'kill');
  disk.guard(() => {
    throw new Error(FULL);
  })();
  await expect.poll(() => disk.signal.aborted).toBe(true);
  expect(() => disk.confirm()).toThrow(FULL);
});

it.each([
  ['kill', 'invalid', 'write /data/wal: no space left on device', true],
  ['kill', 'unknown', 'java.io.IOException: Disk quota exceeded', true],
  ['kill', 'valid', 'write /data/wal: no space left on device', false],
  ['kill', 'invalid', 'inotify_add_watch: No space left on device', false],
  ['disk/file-error', 'invalid', 'write /data/wal: no space left on device', false],
  ['disk/full-disk', 'invalid', 'write /data/wal: no space left on device', false],
])('with %s, withholds the verdict %s if a node logs "%s": %s', async (nemesis, verdict, line, withholds) => {
  using disk = watch('docker', nemesis);
  const [name, kind] = nemesis.split('/');
  const results = { verdict, nodes: [], faults: [{ nemesis: name, kind }] } as unknown as StoredResults;
  const logs = () => Promise.resolve([{ source: 'n2', node: 'n2', lines: ['ready', line], omitted: 0 }]);
  const outcome = await disk.confirmResults(results, logs).then(() => 'kept', failureText);
  expect(outcome).toMatch(withholds ? /^n2 ran out of disk space/ : 'kept');
});

it('does not believe a node that was measured to have room', async () => {
  using disk = watch('docker', 'kill');
  const results = { verdict: 'invalid', nodes: [], faults: [] } as unknown as StoredResults;
  const logs = () => Promise.resolve([{ source: 'n2', node: 'n2', lines: [FULL], omitted: 0 }]);
  await expect(disk.confirmResults(results, logs, ['n2'])).resolves.toBeUndefined();
  await expect(disk.confirmResults(results, logs, ['n1'])).rejects.toThrow('n2 ran out of disk space');
});
