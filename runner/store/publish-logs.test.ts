import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { knownSecrets } from '../../src/secrets/known.js';
import { MEBIBYTE } from '../../src/text-file.js';
import { temporaryFolder } from '../shared/temporary-folder.js';
import { storedLogs, watchLogs } from './log-growth.js';
import { publishLogs } from './publish-logs.js';

const SECRET = 'Xk4ötter-Zq7';
const MASK = '*'.repeat(Buffer.byteLength(SECRET));

/** A private folder with an empty folder for the logs of n1, and the folder of its run. */
function folders(root: string) {
  const [hidden, run] = [join(root, 'private'), join(root, 'run')];
  const logs = join(hidden, 'nodes/n1/log');
  for (const folder of [logs, run]) mkdirSync(folder, { recursive: true });
  knownSecrets().addPasswords([SECRET]);
  return { hidden, run, logs };
}

it.each([
  ['after other text', Buffer.from('größer\n')],
  ['after binary data', Buffer.of(0xff, 0xfe, 0x0a)],
  ['at the end of a block', Buffer.alloc(MEBIBYTE - 4, 'a line\n')],
  ['in a line that is longer than a block', Buffer.alloc(MEBIBYTE - 4, '. ')],
])('overwrites a secret %s, and nothing else', async (_, before) => {
  using folder = temporaryFolder('faultline-test-');
  const { hidden, run, logs } = folders(folder.path);
  const logWith = (word: string): Buffer => Buffer.concat([before, Buffer.from(` ${word} end`)]);
  for (const path of [join(logs, 'db.log'), join(run, 'runner.log')]) writeFileSync(path, logWith(SECRET));
  expect(await publishLogs(hidden, run)).toEqual({ hadSecrets: true, troubles: [] });
  for (const path of ['nodes/n1/log/db.log', 'runner.log'])
    expect(readFileSync(join(run, path)).equals(logWith(MASK))).toBe(true);
  expect(await publishLogs(hidden, run)).toEqual({ hadSecrets: false, troubles: [] });
});

it.runIf(process.platform === 'linux')('stores only readable logs, under names that any upload accepts', async () => {
  using folder = temporaryFolder('faultline-test-');
  const { hidden, run, logs } = folders(folder.path);
  const names = ['db:1.log', 'db?1.log', `${SECRET}.log`, 'a\nb', 'dot.'].map((name) => Buffer.from(name));
  for (const name of [...names, Buffer.of(0xff), Buffer.of(0xfe)])
    writeFileSync(Buffer.concat([Buffer.from(`${logs}/`), name]), 'a line\n');
  mkdirSync(join(logs, 'older'));
  for (const name of ['db.log.1.gz', 'older/db.log', '../settings']) writeFileSync(join(logs, name), SECRET);
  watchLogs(hidden, false)({ index: 0, time: 0, process: 0, type: 'invoke', f: 'read', value: null });

  expect((await publishLogs(hidden, run)).troubles).toEqual([]);
  const stored = storedLogs(run);
  expect(stored.map(({ path }) => path)).toEqual(storedLogs(hidden, 'private').map(({ path }) => path));
  expect(stored.map(({ sizes }) => sizes.map(([, , bytes]) => bytes))).toEqual(Array(7).fill([7]));
  const paths = readdirSync(join(run, 'nodes/n1'), { recursive: true, encoding: 'utf8' });
  expect(paths).toHaveLength(stored.length + ['log', 'log-sizes.jsonl'].length);
  expect(paths.filter((path) => !/^[\w./-]*\w$/.test(path) || path.includes('Zq7'))).toEqual([]);
});
