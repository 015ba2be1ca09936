import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { ROOT, testFiles } from '../support/source-files.js';

const textOf = (name: string): string => readFileSync(join(ROOT, name), 'utf8');
const { scripts } = JSON.parse(textOf('package.json')) as { scripts: Record<'test:live' | 'test:long', string> };
const TEST_FILES = [...testFiles('slow'), ...testFiles('live')];

async function filesOf(script: keyof typeof scripts): Promise<readonly string[]> {
  const listing = scripts['test:live'].replace('vitest run', 'node node_modules/vitest/vitest.mjs list --filesOnly');
  const command = script === 'test:live' ? listing : scripts[script].replace('npm run test:live --', listing);
  expect(command).toContain('--filesOnly');
  const { stdout } = await execa(command, { cwd: ROOT, shell: true, env: { LONG_RUNS: '' } });
  return stdout.match(/[\w./-]+\.test\.ts/g)?.sort() ?? [];
}

let long: readonly string[];
beforeAll(async () => {
  long = await filesOf('test:long');
});

it('`npm run test:long` loads exactly the files that declare longer runs', () => {
  const declaration = /\/long-runs\.js';$|^\/\/ @module-tag long|[{,] tags(:(?! 'essential')| })/m;
  const declaring = TEST_FILES.filter((name) => declaration.test(textOf(name)));
  expect(long).toEqual(declaring.sort());
});

it('every live file is loaded by `npm run test:live` or `npm run test:long`', async () => {
  const loaded = new Set([...long, ...(await filesOf('test:live'))]);
  expect([...loaded].sort()).toEqual(TEST_FILES.toSorted());
});
