import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { ROOT, sourceFiles } from './source-files.js';

const textOf = (name: string): string => readFileSync(join(ROOT, name), 'utf8');

it('`npm run test:long` loads exactly the files that declare longer runs', async () => {
  const { scripts } = JSON.parse(textOf('package.json')) as { scripts: Record<'test:live' | 'test:long', string> };
  const listing = scripts['test:live'].replace('vitest run', 'node node_modules/vitest/vitest.mjs list --filesOnly');
  const command = scripts['test:long'].replace('npm run test:live --', listing);
  expect(command).toContain('--filesOnly');
  const { stdout } = await execa(command, { cwd: ROOT, shell: true });

  const declaring = sourceFiles().filter((name) => name.endsWith('.ts') && /\/long-runs\.js';$/m.test(textOf(name)));
  expect(stdout.match(/[\w./-]+\.test\.ts/g)?.sort()).toEqual(declaring.sort());
});
