import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { knownSecrets } from '../../src/secrets/known.js';
import { MEBIBYTE } from '../../src/text-file.js';
import { temporaryFolder } from '../shared/temporary-folder.js';
import { maskLogs } from './mask-logs.js';

const SECRET = 'Xk4ötter-Zq7';
const MASK = '*'.repeat(Buffer.byteLength(SECRET));

it.each([
  ['after other text', Buffer.from('größer\n')],
  ['after binary data', Buffer.of(0xff, 0xfe, 0x0a)],
  ['at the end of a block', Buffer.alloc(MEBIBYTE - 4, 'a line\n')],
  ['in a line that is longer than a block', Buffer.alloc(MEBIBYTE - 4, '. ')],
])('overwrites a secret %s, and nothing else', (_, before) => {
  using folder = temporaryFolder('faultline-test-');
  const path = join(folder.path, 'runner.log');
  const logWith = (word: string): Buffer => Buffer.concat([before, Buffer.from(` ${word} end`)]);
  writeFileSync(path, logWith(SECRET));
  knownSecrets().addPasswords([SECRET]);
  expect(maskLogs(folder.path, expect.unreachable)).toBe(true);
  expect(readFileSync(path).equals(logWith(MASK))).toBe(true);
  expect(maskLogs(folder.path, expect.unreachable)).toBe(false);
});
