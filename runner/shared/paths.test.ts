import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { portablePath } from './paths.js';

const root = mkdtempSync(join(tmpdir(), 'faultline-test-'));
afterAll(() => rmSync(root, { recursive: true }));

it('makes only paths in the checkout relative', () => {
  mkdirSync(join(root, 'project/.git'), { recursive: true });
  const cwd = join(root, 'project/src');
  const outside = join(root, 'my tools/faultline.js');
  expect(portablePath(join(root, 'project/db/adapter.mjs'), cwd)).toBe('../db/adapter.mjs');
  expect(portablePath(outside, cwd)).toBe(outside);
});
