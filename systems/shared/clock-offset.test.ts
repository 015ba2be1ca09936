import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { clockOffset } from './clock-offset.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-offset-'));
const file = join(folder, 'rc');
afterAll(() => rmSync(folder, { recursive: true }));

it('is zero without a file', () => {
  expect(clockOffset(undefined)()).toBe(0);
});

it('follows every change of the file, in whole milliseconds', () => {
  const offsetMs = clockOffset(file);
  const seen = ['+0.250400', '-30.000000', '+0.000000'].map((text) => {
    writeFileSync(file, `${text}\n`);
    return offsetMs();
  });
  expect(seen).toEqual([250, -30_000, 0]);
});

it('stays as it is if the file is empty or gone', () => {
  const offsetMs = clockOffset(file);
  writeFileSync(file, '+2');
  expect(offsetMs()).toBe(2000);
  writeFileSync(file, '');
  expect(offsetMs()).toBe(2000);
  rmSync(file);
  expect(offsetMs()).toBe(2000);
});
