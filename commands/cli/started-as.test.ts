import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { invocationOf } from './started-as.js';

const root = mkdtempSync(join(tmpdir(), 'faultline-test-'));
afterAll(() => rmSync(root, { recursive: true }));

const SCRIPT = join(root, 'my tools/faultline.js');
const LOCAL = join(root, 'project/node_modules/.bin/faultline');
const GLOBAL = join(root, 'bin/faultline');
for (const path of [SCRIPT, LOCAL, GLOBAL, join(root, 'project/.git/HEAD')])
  mkdirSync(dirname(path), { recursive: true });
writeFileSync(SCRIPT, '', { mode: 0o755 });
for (const link of [LOCAL, GLOBAL]) symlinkSync(SCRIPT, link);

it.each([
  ['from node_modules', LOCAL, {}, 'project/src', 'npx faultline'],
  ['by npx', LOCAL, { npm_command: 'exec' }, '.', 'npx faultline'],
  ["from another project's node_modules", LOCAL, {}, '.', './project/node_modules/.bin/faultline'],
  ['from the PATH', GLOBAL, { PATH: dirname(GLOBAL) }, 'project', 'faultline'],
  ['by a path outside the project', SCRIPT, {}, 'project', `'${SCRIPT}'`],
  ['in its folder', SCRIPT, {}, 'my tools', './faultline.js'],
])('names the program when it was started %s', (_, script, environment, cwd, expected) => {
  expect(invocationOf(script, environment, join(root, cwd))).toBe(expected);
});

it.each([
  ['pnpm', 'node_modules/faultline', { 'pnpm-lock.yaml': '' }, 'pnpm exec faultline'],
  ['Yarn', '.yarn/unplugged/faultline', { 'yarn.lock': '', '.pnp.cjs': '' }, 'yarn faultline'],
  ['Yarn 1', 'node_modules/faultline', { 'yarn.lock': '# yarn lockfile v1' }, 'npx faultline'],
])('names the program that %s has installed', (name, installed, files, expected) => {
  const script = `${installed}/bin/faultline.js`;
  for (const [path, text] of Object.entries({ ...files, [script]: '', 'node_modules/.bin/faultline': '' })) {
    mkdirSync(dirname(join(root, name, path)), { recursive: true });
    writeFileSync(join(root, name, path), text);
  }
  expect(invocationOf(join(root, name, script), {}, join(root, name, 'src'))).toBe(expected);
});
