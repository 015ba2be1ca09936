import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withStartLogs, writeStartLogs } from './start-logs.js';

it.each([
  ['a short log whole', 'starting\nfailed\n', 'starting\nfailed\n'],
  ['the lines after an endless one', `${'x'.repeat(9e6)}\nfailed\n`, '…\nfailed\n'],
])('keeps %s', (_, written, kept) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'faultline-test-'));
  const log = 'nodes/n1/log/db.log';
  mkdirSync(join(folder.path, 'start/nodes/n1/log'), { recursive: true });
  writeFileSync(join(folder.path, 'start', log), written);
  writeStartLogs(withStartLogs(new Error('no start'), join(folder.path, 'start')), join(folder.path, 'run'));
  expect(readFileSync(join(folder.path, 'run', log), 'utf8')).toBe(kept);
});
