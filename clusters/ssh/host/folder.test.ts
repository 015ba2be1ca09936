import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FOLDER, note } from './folder.js';

it('a failed write to the log does not throw', () => {
  const folder = mkdtempSync(join(tmpdir(), 'fl-note-'));
  note(folder, 'one');
  note(folder, 'two');
  expect(readFileSync(join(folder, FOLDER.log), 'utf8')).toBe('one\ntwo\n');
  rmSync(folder, { recursive: true });
  expect(() => note(folder, 'three')).not.toThrow();
});
