import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { ROOT, sourceFiles } from '../support/source-files.js';

const SCRIPTS = ['clusters', 'systems']
  .flatMap((folder) => sourceFiles(folder))
  .filter((name) => /\.(sh|pl)$/.test(name) && !name.includes('/testing/'));

it.each(SCRIPTS)('%s has valid syntax', (name) => {
  const [program, option] = name.endsWith('.pl') ? ['perl', '-c'] : ['sh', '-n'];
  const { status, stderr } = spawnSync(program, [option, name], { cwd: ROOT, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
});
