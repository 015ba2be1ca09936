import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { controlPath } from './ssh-agent.js';

const root = mkdtempSync('/tmp/fl-');
afterAll(() => rmSync(root, { recursive: true }));

function folder(name: string): string {
  mkdirSync(join(root, name));
  return join(root, name);
}

describe("ssh's control socket", () => {
  it('fits into a temporary folder as long as that of macOS, with the suffix that ssh adds', () => {
    const parent = folder('T'.padEnd(48 - root.length, 'x'));
    const path = controlPath([parent]);
    expect(path).toContain(parent);
    expect(`${path}.0123456789abcdef`.length).toBeLessThan(104);
  });

  it.each(['x'.repeat(60), 'My Files', '100%', '${HOME}', 'a"b', 'übrig'])('avoids the folder %s', (name) => {
    expect(controlPath([folder(name), root])).toMatch(new RegExp(`^${root}/fl-ssh-`));
  });

  it('is left out if no folder is usable', () => {
    expect(controlPath([join(root, 'missing'), 'relative'])).toBeUndefined();
  });
});
