import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { latestChange } from './build-context.js';

it.each([
  ['src/stock.js', true],
  ['Dockerfile', true],
  ['docs/used.md', true],
  ['docs/notes.md', false],
  ['src/cache.tmp', false],
  ['.git/index', false],
  ['shop.faultline.mjs', false],
  ['runs/1/report.html', false],
  ['first/1/report.html', false],
  ['src/api/v2/stock.js', true],
])('whether a change to %s makes an image outdated: %s', async (path, counts) => {
  const root = mkdtempSync(join(tmpdir(), 'fl-context-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (name: string, text = ''): number => {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
    return Math.floor(statSync(join(root, name)).ctimeMs);
  };
  write('.dockerignore', '# Not needed\nDockerfile\ndocs\n!docs/used.md\n**/*.tmp\n');
  write('runs/1/history.ndjson');
  write('first/1/run.json');
  symlinkSync('1', join(root, 'first/latest'));
  write('src/api/v2/index.js');
  symlinkSync('v2', join(root, 'src/api/latest'));
  const beforeMs = write('server.js');
  await expect.poll(() => write(path, 'changed'), { interval: 2 }).toBeGreaterThan(beforeMs);
  expect(relative(root, latestChange({ context: root }, root)?.path ?? '') === path).toBe(counts);
});

it('knows nothing about a context in a repository', () => {
  expect(latestChange({ context: 'https://example.com/shop.git' }, tmpdir())).toBeUndefined();
});
