import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { scratchFolder } from '../support/command.js';
import { ROOT } from '../support/source-files.js';

const { folder, file } = scratchFolder();

async function prepare(): Promise<string> {
  const marker = file('marker', 'kept');
  const { failed } = await execa({ cwd: folder, reject: false })`node ${ROOT}/scripts/build.js --if-changed`;
  return failed ? 'failed' : readFileSync(marker, 'utf8');
}

it('builds again only after a source has changed or a build has failed', async () => {
  for (const name of ['src', 'bin', 'scripts', 'dist/bundle']) mkdirSync(join(folder, name), { recursive: true });
  file('package.json', JSON.stringify({ scripts: { 'build:steps': 'printf built > marker && test -f src/main.ts' } }));
  file('tsconfig.build.json', JSON.stringify({ include: ['src'] }));
  const main = file('src/main.ts', 'one');
  expect(await prepare()).toBe('built');
  expect(readdirSync(join(folder, 'dist/bundle'))).toEqual([]);

  file('src/main.test.ts', 'a test');
  expect(await prepare()).toBe('kept');

  file('src/main.ts', 'another');
  expect(await prepare()).toBe('built');

  rmSync(main);
  expect([await prepare(), await prepare()]).toEqual(['failed', 'failed']);
});
