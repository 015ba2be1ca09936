// @module-tag long
import { existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { bulkTmpdir, scratchFolder } from '../support/command.js';
import { readPage, sectionOf, type DocCommand } from '../support/doc-commands.js';
import { longerRuns } from '../support/long-runs.js';
import { userShell } from '../support/user-shell.js';

const ROOT = resolve(import.meta.dirname, '../..');
const { folder } = scratchFolder(bulkTmpdir());
symlinkSync(ROOT, join(folder, 'faultline'));

/** A repository with the files of the working tree, so that the test does not depend on what is committed. */
const origin = join(folder, 'origin.git');
async function snapshot(): Promise<void> {
  await execa('git', ['init', '--bare', origin]);
  const { stdout: files } = await execa('git', ['ls-files'], { cwd: ROOT });
  const git = [`--git-dir=${origin}`, `--work-tree=${ROOT}`, '-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await execa('git', [...git, 'update-index', '--add', '--remove', '--stdin'], { cwd: ROOT, input: files });
  await execa('git', [...git, 'commit', '--no-gpg-sign', '-m', 'Snapshot'], { cwd: ROOT });
}

const commandsUnder = (heading: string) => readPage(sectionOf('docs/guide/getting-started.md', heading)).commands;
const packed = commandsUnder('Install');
const fromGit = commandsUnder("From a repository's URL");
const check = [...commandsUnder('Run a test'), ...commandsUnder('Find a bug')];

async function installAndRun(name: string, install: readonly DocCommand[]): Promise<void> {
  const cwd = join(folder, name);
  mkdirSync(cwd);
  const imports = `node --input-type=module -e 'import { defineSystem } from "faultline"; import "faultline/checkers"'`;
  for (const { command, exitCode } of [...install, ...check, { command: imports, exitCode: 0 }]) {
    const ran = await userShell(command, cwd, { REPOSITORY: pathToFileURL(origin).href, FAULTLINE_SEED: '7' });
    expect(ran.exitCode, `${command}\n${ran.all}`).toBe(exitCode);
  }
  const installed = realpathSync(join(cwd, 'node_modules/faultline'));
  expect(installed).toContain(realpathSync(cwd));
  expect(['LICENSE', 'docs/index.md'].filter((file) => !existsSync(join(installed, file)))).toEqual([]);
  expect(readFileSync(join(cwd, 'results/latest/report.html'), 'utf8')).toContain('stale read');
}

it('installs from a file as the manual says, and runs there', { timeout: 600_000 }, () =>
  installAndRun('file', packed),
);

longerRuns(undefined, () => {
  it('installs from a repository as the manual says, and runs there', async () => {
    await snapshot();
    await installAndRun('repository', fromGit);
  });
});
