import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { filesOfBuild } from './build-context.js';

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
])('whether %s is a source of an image: %s', (path, counts) => {
  const root = mkdtempSync(join(tmpdir(), 'fl-context-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (name: string, text = ''): void => {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  };
  write('.dockerignore', '# Not needed\nDockerfile\ndocs\n!docs/used.md\n**/*.tmp\n');
  write('runs/1/history.ndjson');
  write('first/1/run.json');
  symlinkSync('1', join(root, 'first/latest'));
  write('src/api/v2/index.js');
  symlinkSync('v2', join(root, 'src/api/latest'));
  write(path);
  expect(filesOfBuild({ context: root }, root).includes(join(root, path))).toBe(counts);
});
