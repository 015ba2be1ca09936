import { execa } from 'execa';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { readPage } from './doc-commands.js';

/**
 * Runs become short and simulated by the variables that faultline reads: they count for more than what a suite file
 * says, and for less than an option in a command.
 */
const SHORT = { FAULTLINE_CLUSTER: 'sim', FAULTLINE_TIME: '10s', FAULTLINE_SEED: '7' };

/**
 * Pages whose commands are typed as they stand, one after the other, each page in a folder of its own; with the
 * environment that makes them quick.
 */
const PAGES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'docs/use/ci.md': { FAULTLINE_TIME: '1s', FAULTLINE_SHARD: '1/3' },
  'docs/start/getting-started.md': SHORT,
  'docs/start/reading-a-report.md': SHORT,
  'docs/use/your-own-system.md': {},
  'docs/use/your-own-nemesis.md': {},
  // Every third run of each suite, and no search.
  'docs/use/suites.md': { ...SHORT, FAULTLINE_RUNS: '1', FAULTLINE_SHARD: '1/3' },
};

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'faultline-docs-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** `faultline` and `npx faultline` are this package, and npm has installed everything already. */
function programs(): string {
  const bin = join(folder, 'bin');
  mkdirSync(bin, { recursive: true });
  const program = (name: string, script: string): void => {
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(bin, name), 0o755);
  };
  program('faultline', `exec "${process.execPath}" "${join(ROOT, 'bin/faultline.js')}" "$@"`);
  program('npx', 'exec "$@"');
  program('npm', 'case "$1" in ci|install|pack) exit 0;; *) echo "npm $1 is not known here" >&2; exit 1;; esac');
  return bin;
}

describe.each(Object.entries(PAGES))('%s', (page, environment) => {
  const { commands, files } = readPage(readFileSync(join(ROOT, page), 'utf8'));
  const home = join(folder, page.replaceAll('/', '-'));
  const env = {
    FAULTLINE_DEBUG: '',
    GITHUB_ACTIONS: '',
    GITLAB_CI: '',
    PATH: `${programs()}${delimiter}${process.env['PATH'] ?? ''}`,
    ...environment,
  };
  mkdirSync(home, { recursive: true });
  for (const { name, text } of files) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text);
  }

  it.each(commands.map((shown) => [`line ${shown.line}: ${shown.command}`, shown] as const))(
    '%s',
    async (_, { command, exitCode }) => {
      const ran = await execa(command, {
        cwd: home,
        shell: '/bin/sh',
        reject: false,
        timeout: 90_000,
        killSignal: 'SIGKILL',
        env,
        all: true,
      });
      // So short a run may show too little, which is exit 2: the command did what the page says.
      expect(exitCode === 0 && command.includes('faultline test') ? [0, 2] : [exitCode], ran.all).toContain(
        ran.exitCode,
      );
    },
    100_000,
  );

  it('links only to pages that are there', () => {
    const links = [...readFileSync(join(ROOT, page), 'utf8').matchAll(/\]\((?!https?:|#)([^)#]+)/g)].map(
      (match) => match[1] ?? '',
    );
    expect(links.filter((link) => !existsSync(join(ROOT, dirname(page), link)))).toEqual([]);
  });
});

describe('readPage', () => {
  it('finds commands with their lines and exit codes, and named files', () => {
    const page =
      'Text\n\n```sh\n# first\nfaultline a --b \\\n  c\nfaultline d     # finds it: exit 1\n```\n\n```yaml\n' +
      '# x.yaml\nname: x\n```\n\n```yaml\nname: y\n```\n';
    expect(readPage(page)).toEqual({
      commands: [
        { line: 6, command: 'faultline a --b   c', exitCode: 0 },
        { line: 7, command: 'faultline d', exitCode: 1 },
      ],
      files: [{ name: 'x.yaml', text: '# x.yaml\nname: x\n' }],
    });
  });
});
