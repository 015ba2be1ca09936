// @module-tag long
import { existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { bulkTmpdir, scratchFolder } from './command.js';
import { readPage, type DocCommand } from './doc-commands.js';
import { longerRuns } from './long-runs.js';

const ROOT = resolve(import.meta.dirname, '..');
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

const sections = readFileSync(join(ROOT, 'docs/start/install.md'), 'utf8').split(/^## /m).slice(1);
const [packed = [], fromGit = [], check = []] = sections.map((text) => readPage(text).commands);

/** The environment of a user's shell, without the traces of `npm test`. npm uses its cache where it can. */
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^npm_(?!config_)|^npm_config_(local_prefix|ignore_scripts)|^GITHUB_|^NODE_ENV/.test(name),
    ),
  ),
  PATH: (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((entry) => !entry.startsWith(ROOT))
    .join(delimiter),
  NODE_EXTRA_CA_CERTS: process.env['REGISTRY_CA_CERTS'] ?? '',
  // npm and the compiler spend less time collecting garbage.
  NODE_OPTIONS: '--max-semi-space-size=64',
  // No compiler is needed: the native add-ons of ssh2 are optional.
  CC: 'false',
  CXX: 'false',
  REPOSITORY: pathToFileURL(origin).href,
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_update_notifier: 'false',
  npm_config_yes: 'false',
};

async function installAndRun(name: string, install: readonly DocCommand[]): Promise<void> {
  const cwd = join(folder, name);
  mkdirSync(cwd);
  const imports = `node --input-type=module -e 'import { defineSystem } from "faultline"; import "faultline/checkers"'`;
  for (const { command, exitCode } of [...install, ...check, { command: imports, exitCode: 0 }]) {
    const ran = await execa(command, { cwd, env, extendEnv: false, shell: true, reject: false, all: true });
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
