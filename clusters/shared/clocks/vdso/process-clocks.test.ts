import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { isGoOrStatic } from './process-clocks.js';

const STATIC = '/usr/sbin/ldconfig';
const GO = '/usr/bin/etcd';

it.skipIf(process.platform !== 'linux')(
  'a program that is linked dynamically is neither in Go nor static, nor is what is no program',
  () => {
    expect([process.execPath, '/etc/passwd'].map(isGoOrStatic)).toEqual([false, false]);
  },
);

it.skipIf(!existsSync(STATIC))(`a static program is known (skipped without ${STATIC})`, () =>
  expect(isGoOrStatic(STATIC)).toBe(true),
);

it.skipIf(!existsSync(GO))(`so is one in Go, though it is linked dynamically (skipped without ${GO})`, () =>
  expect(isGoOrStatic(GO)).toBe(true),
);
