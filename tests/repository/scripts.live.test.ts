import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { ROOT, sourceFiles } from '../support/source-files.js';

const SCRIPTS = ['clusters', 'systems']
  .flatMap((folder) => sourceFiles(folder))
  .filter((name) => /\.(sh|pl)$/.test(name) && !name.includes('/testing/'));

it.each(SCRIPTS)('%s has valid syntax', (name) => {
  const [program, option] = name.endsWith('.pl') ? ['perl', '-c'] : ['sh', '-n'];
  const { status, stderr } = spawnSync(program, [option, name], { cwd: ROOT, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
});

const TEST_PROGRAMS = sourceFiles().filter((name) => /^tests\/|\/testing\//.test(name));
const LINTERS = [
  ['.py', 'flake8', '--isolated', '--jobs=1', '--max-line-length=120'],
  ['.py', 'black', '--check', '--quiet', '--diff', '--line-length=120'],
  // SC1007 objects to an empty variable before a command.
  ['.sh', 'shellcheck', '--severity=warning', '--exclude=SC1007'],
  ['.c', 'cc', '-fsyntax-only', '-Wall', '-Wextra', '-Werror'],
] as const;

for (const [ending, linter, ...options] of LINTERS) {
  const obstacle = spawnSync(linter, ['--version']).status === 0 ? undefined : `missing: ${linter}`;

  it.skipIf(obstacle)(titled(`the ${ending} files of the tests pass ${linter}`, obstacle), () => {
    const files = TEST_PROGRAMS.filter((name) => name.endsWith(ending));
    expect(files).not.toEqual([]);
    const { status, stdout, stderr } = spawnSync(linter, [...options, ...files], { cwd: ROOT, encoding: 'utf8' });
    expect(status, stdout + stderr).toBe(0);
  });
}
