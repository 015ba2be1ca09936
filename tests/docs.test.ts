import { execa } from 'execa';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { engineObstacle } from '../clusters/docker/testing/engine.js';
import { run } from './command.js';
import { readPage, strayCommands, type DocCommand, type DocFile } from './doc-commands.js';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const COMMAND_TIMEOUT_MS = 90_000;
const IMAGE_TIMEOUT_MS = 600_000;

/** install.test.ts covers install.md, which needs the real npm. */
const PAGES = ['docs/use', 'docs/start']
  .flatMap((section) => readdirSync(join(ROOT, section)).map((name) => `${section}/${name}`))
  .filter((page) => page.endsWith('.md') && page !== 'docs/start/install.md')
  .concat('README.md');

/** Options that name the reader's own system. Other tests run them on systems that they start. */
const READERS_SYSTEM = / --(compose|attach|at|client) /;

/** Stand-ins on the PATH. Everything is already installed, and a real `npm test` would recurse. */
const PROGRAMS = {
  faultline: `exec "${process.execPath}" "${join(ROOT, 'bin/faultline.js')}" "$@"`,
  npx: 'exec "$@"',
  npm: 'case "$*" in ci|test) exit 0;; *) echo "npm $* has no stub" >&2; exit 1;; esac',
};

const folder = mkdtempSync(join(tmpdir(), 'faultline-docs-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
for (const [name, script] of Object.entries(PROGRAMS))
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

const noEngine = await engineObstacle();

/** Creates a project that has faultline installed and contains the files that the page shows. */
function createProject(page: string, files: readonly DocFile[]): string {
  const project = join(folder, page.replaceAll('/', '-'));
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  symlinkSync(ROOT, join(project, 'node_modules/faultline'));
  for (const { name, text } of files) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
  return project;
}

function shell(command: string, cwd: string, env: NodeJS.ProcessEnv = {}, timeout = COMMAND_TIMEOUT_MS) {
  const PATH = `${folder}${delimiter}${process.env['PATH'] ?? ''}`;
  return execa(command, {
    cwd,
    shell: '/bin/sh',
    reject: false,
    timeout,
    killSignal: 'SIGKILL',
    env: { FAULTLINE_DEBUG: '', GITHUB_ACTIONS: '', GITLAB_CI: '', PATH, ...env },
    all: true,
  });
}

/** Defaults that keep runs short. They override a suite file, but not the options of a command. */
function quickDefaults(command: string, isSimulated: boolean): NodeJS.ProcessEnv {
  if (!command.includes('faultline test')) return {};
  return {
    FAULTLINE_SEED: '7',
    FAULTLINE_TIME: '2s',
    ...(isSimulated && { FAULTLINE_CLUSTER: 'sim' }),
    ...(command.includes('--suite') && { FAULTLINE_RUNS: '1', FAULTLINE_SHARD: '1/3' }),
  };
}

/** Shortens a run that should pass. Such a run may then test too little, so exit code 2 is accepted too. */
function shortened({ command, exitCode }: DocCommand): { command: string; exitCodes: number[] } {
  if (exitCode !== 0 || !/faultline (test|collect)/.test(command) || command.includes('--seed'))
    return { command, exitCodes: [exitCode] };
  const seconds = (_: string, shown: string): string => `--time ${Math.min(3, Number(shown))}s`;
  return { command: command.replace(/--time (\d+)s/, seconds).replace(/--runs \d+/, '--runs 2'), exitCodes: [0, 2] };
}

/** Starts `faultline serve` on a free port, loads its first page, and stops it as Ctrl-C would. */
async function visit(command: string, project: string) {
  const server = shell(`exec ${command} --port 0`, project);
  let status: number | undefined;
  try {
    for await (const url of server) {
      status = (await fetch(url)).status;
      server.kill('SIGINT');
    }
  } finally {
    server.kill('SIGKILL');
  }
  const { exitCode, all } = await server;
  return { status, exitCode, all };
}

// Pages run concurrently, each in its own project. The commands of a page run in order.
describe.concurrent.each(PAGES)('%s', (page) => {
  const markdown = readFileSync(join(ROOT, page), 'utf8');
  const { commands, files } = readPage(markdown);
  const project = createProject(page, files);
  // Only the bundled service can be simulated.
  const isSimulated = !commands.some(({ command }) => /init adapter|--system (?!paxos)/.test(command));

  it('has all its commands in sh blocks', { concurrent: false }, () => {
    expect(strayCommands(markdown)).toEqual([]);
  });

  for (const shown of commands) {
    const options = { concurrent: false, timeout: IMAGE_TIMEOUT_MS + COMMAND_TIMEOUT_MS };
    it(`line ${shown.line}: ${shown.command}`, options, async ({ skip }) => {
      const { command, exitCodes } = shortened(shown);
      if (READERS_SYSTEM.test(command)) {
        const { out } = await run(['help', /faultline (\w+)/.exec(command)?.[1] ?? '']);
        expect(out.match(/--[\w-]+/g)).toEqual(expect.arrayContaining(command.match(/--[\w-]+/g) ?? []));
        return;
      }
      if (command.includes('--cluster docker')) {
        skip(noEngine !== undefined, `needs a Docker engine: ${noEngine ?? ''}`);
        const image = await shell('faultline image build --offline', project, {}, IMAGE_TIMEOUT_MS);
        expect(image.exitCode, image.all).toBe(0);
      }
      if (command.includes('faultline serve')) {
        const { all, ...outcome } = await visit(command, project);
        expect(outcome, all).toEqual({ status: 200, exitCode: 130 });
        return;
      }
      const { exitCode, all } = await shell(command, project, quickDefaults(command, isSimulated));
      expect(exitCodes, all).toContain(exitCode);
    });
  }
});

describe('strayCommands', () => {
  it.each([
    '    faultline test',
    '    $ npx faultline test',
    '    zcat a.gz | faultline check -',
    '```\nnpm ci\n```',
    '```bash\nls\n```',
    '- Run:\n  ```sh\n  ls\n  ```',
  ])('finds the command in %j', (markdown) => {
    expect(strayCommands(markdown)).toHaveLength(1);
  });

  it('ignores prose, output and sh blocks', () => {
    const page = 'faultline runs.\n\n    faultline: error\n\n```text\n    faultline init\n```\n\n```sh\nnpm ci\n```\n';
    expect(strayCommands(page)).toEqual([]);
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
