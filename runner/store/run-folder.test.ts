// @module-tag own-process
import { existsSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { RunFolder } from './run-folder.js';

vi.mock(import('node:fs'), async (original) => {
  const fs = await original();
  return { ...fs, symlinkSync: vi.fn(fs.symlinkSync) };
});

it('stores a run where no link can be made, and does not pass off an earlier one as the latest', () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-test-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const create = (seed: number) => RunFolder.create({ root, suite: 'suite', seed, started: new Date(0) });
  const first = create(1);
  expect(realpathSync(join(root, 'latest'))).toBe(first.dir);
  vi.mocked(symlinkSync).mockImplementation(() => {
    throw new Error('EPERM: operation not permitted, symlink');
  });
  expect(existsSync(create(2).dir)).toBe(true);
  expect(existsSync(join(root, 'latest'))).toBe(false);
});
