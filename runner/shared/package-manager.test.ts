import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { packageManagerOf } from './package-manager.js';

const naming = (manager: string) => `\uFEFF{\r\n  "packageManager" : "${manager}"\r\n}`;

it.each([
  ['nothing', {}, 'npm ci'],
  ['the lock file of a workspace', { 'pnpm-lock.yaml': '' }, 'pnpm install --frozen-lockfile'],
  ['the nearest lock file', { 'pnpm-lock.yaml': '', 'app/yarn.lock': '' }, 'yarn install --immutable'],
  ['a lock file of Yarn 1', { 'yarn.lock': '# yarn lockfile v1\n' }, 'yarn install --frozen-lockfile'],
  ['two lock files', { 'yarn.lock': '', 'package-lock.json': '' }, 'npm ci'],
  ['a declaration', { 'package.json': naming('yarn@4.9.1'), 'package-lock.json': '' }, 'yarn install --immutable'],
  ['a declaration of Yarn 1', { 'package.json': naming('yarn@1.22.0') }, 'yarn install --frozen-lockfile'],
  ['an unknown manager', { 'package.json': naming('bun@1.2.0') }, 'npm ci'],
  ['a lock file outside the repository', { 'yarn.lock': '', 'app/.git/HEAD': '' }, 'npm ci'],
])('chooses the manager of a project with %s', (_, files, install) => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries({ ...files, '.git/HEAD': '' })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  expect(packageManagerOf(join(root, 'app')).install).toBe(install);
});
