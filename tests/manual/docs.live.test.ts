import { execa } from 'execa';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { run } from '../support/command.js';
import { isRun, readPage, ROOT, RUN_GUIDES, textOf, type DocCommand, type DocFile } from '../support/doc-commands.js';
import { excerpt, labelsOf, masked } from '../support/doc-output.js';
import { BOTH_TIERS } from '../support/long-runs.js';

const COMMAND_TIMEOUT_MS = 300_000;
const IMAGE_TIMEOUT_MS = 600_000;

/** `UPDATE_DOCS=1` rewrites outdated output instead of failing. `UPDATE_DOCS=all` rewrites all output. */
const UPDATE = process.env['UPDATE_DOCS'] ?? '';

const RUN_PAGES = RUN_GUIDES.filter((page) => readPage(textOf(page)).commands.length > 0);

/** These pages are slow, and other tests cover their features. */
const LONG_PAGES = ['docker-host', 'after-a-finding', 'faults', 'extending'].map((name) => `docs/guide/${name}.md`);

/** The README's test runs the generated adapter, so the commands of the guides that use it are long too. */
const GENERATED_ADAPTER = '--client mydb/';

/** CI runs the example of a primary and a backup, and tries `doctor` on other plug-ins. */
const SECOND_DOCTOR = 'doctor --plugin ./pair.mjs';

function tagsOf(page: string, command: string): string[] {
  if (LONG_PAGES.includes(page) || [GENERATED_ADAPTER, SECOND_DOCTOR].some((words) => command.includes(words)))
    return ['long'];
  // Later commands need the adapters, in either tier.
  return /init adapter|pair\*\.mjs/.test(command) ? BOTH_TIERS.tags : [];
}

/** The installation needs the real package managers, and has tests of its own. */
const INSTALLS = /^(npm|pnpm|yarn) (init|pack|install|add|approve-builds) /;

const NEEDS_ENGINE = /--cluster docker|faultline image/;

/** Options that name the reader's own system. Other tests run them on systems that they start. */
const READERS_SYSTEM = / --(compose|attach|at|client(?! mydb\/)) /;

/** A stand-in for npx, which starts faster. */
const NPX = `#!/bin/sh
name=$1; shift; exec "${process.execPath}" "node_modules/.bin/$name" "$@"`;

const folder = mkdtempSync(join(tmpdir(), 'faultline-docs-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
writeFileSync(join(folder, 'npx'), NPX, { mode: 0o755 });

const noEngine = await engineObstacle();

/** Creates a project that has faultline installed and contains the files that the page shows. */
function createProject(page: string, files: readonly DocFile[]): string {
  const project = join(folder, page.replaceAll('/', '-'));
  mkdirSync(join(project, 'node_modules/.bin'), { recursive: true });
  symlinkSync(ROOT, join(project, 'node_modules/faultline'));
  symlinkSync('../faultline/bin/faultline.js', join(project, 'node_modules/.bin/faultline'));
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
    env: { FAULTLINE_DEBUG: '', GITHUB_ACTIONS: '', GITLAB_CI: '', FORCE_COLOR: '0', COLUMNS: '100', PATH, ...env },
    all: true,
  });
}

const isSeeded = (command: string): boolean => command.includes('--cluster sim') && command.includes('--seed');

/** Whether a command always prints the same. Only `test` and `doctor` start real nodes or draw a seed. */
const isRepeatable = (command: string): boolean => isSeeded(command) || !/faultline (test|doctor)/.test(command);

/** Defaults that keep runs short. They override a suite file, but not the options of a command. */
function quickDefaults(command: string, isSimulated: boolean): NodeJS.ProcessEnv {
  if (!command.includes('faultline test') || isSeeded(command)) return {};
  return {
    FAULTLINE_SEED: '7',
    FAULTLINE_TIME: '2s',
    ...(isSimulated && { FAULTLINE_CLUSTER: 'sim' }),
    ...(command.includes('--suite') && { FAULTLINE_RUNS: '1', FAULTLINE_SHARD: '1/6' }),
  };
}

/** Shortens a run that should pass. Such a run may then test too little, so exit code 2 is accepted too. */
function shortened({ command, exitCode, output }: DocCommand, isSimulated: boolean) {
  // On a busy machine, the time limit of `shrink` would change its result.
  if (command.includes('faultline shrink')) return { command: `${command} --time-limit 10m`, exitCodes: [exitCode] };
  // A shorter run has no rounds, and would not print their line. Virtual time costs little.
  const keepsLength = command.includes('--seed') || (isSimulated && output !== undefined);
  if (exitCode !== 0 || !command.includes('faultline test') || keepsLength) return { command, exitCodes: [exitCode] };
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

const seededRuns = new Map<string, ReturnType<typeof shell>>();

/** Runs a simulation that several pages show only once. */
function shared(command: string, project: string): ReturnType<typeof shell> {
  const running = seededRuns.get(command) ?? shell(command, project);
  seededRuns.set(command, running);
  return running;
}

/** What must be equal in the output of a command and on its page: the text if it is repeatable, or else the labels. */
function essence(command: string, output: string): string {
  return isRepeatable(command) ? masked(output) : labelsOf(output).join('\n');
}

function rewrite(page: string, before: string, after: string): void {
  const markdown = textOf(page).replace(`text\n${before}`, () => `text\n${after}`);
  writeFileSync(join(ROOT, page), markdown);
}

// Pages run concurrently, each in its own project. The commands of a page run in order.
describe.concurrent.each(RUN_PAGES)('%s', (page) => {
  const { commands: shownCommands, files } = readPage(textOf(page));
  const commands = shownCommands.filter((command) => isRun(page, command));
  const project = createProject(page, files);
  // Only the bundled service can be simulated.
  const isSimulated = !commands.some(({ command }) => /init adapter|--system (?!paxos)/.test(command));
  const readsResults = commands.some(({ command }) => /results\/|faultline serve/.test(command));

  for (const shown of commands.filter(({ command }) => !INSTALLS.test(command))) {
    const tags = tagsOf(page, shown.command);
    const options = { concurrent: false, timeout: IMAGE_TIMEOUT_MS + COMMAND_TIMEOUT_MS, tags };
    it(`line ${shown.line}: ${shown.command}`, options, async ({ skip }) => {
      const { command, exitCodes } = shortened(shown, isSimulated);
      if (READERS_SYSTEM.test(command)) {
        const { out } = await run(['help', /faultline (\w+)/.exec(command)?.[1] ?? '']);
        expect(out.match(/--[\w-]+/g)).toEqual(expect.arrayContaining(command.match(/--[\w-]+/g) ?? []));
        return;
      }
      if (NEEDS_ENGINE.test(command)) {
        skip(noEngine !== undefined, `needs a Docker engine: ${noEngine ?? ''}`);
        const image = await shell('npx faultline image build --offline', project, {}, IMAGE_TIMEOUT_MS);
        expect(image.exitCode, image.all).toBe(0);
      }
      if (command.includes('faultline serve')) {
        const { all, ...outcome } = await visit(command, project);
        expect(outcome, all).toEqual({ status: 200, exitCode: 130 });
        return;
      }
      const { exitCode, all } = await (isSeeded(command) && !readsResults && files.length === 0
        ? shared(command, project)
        : shell(command, project, quickDefaults(command, isSimulated)));
      expect(exitCodes, all).toContain(exitCode);
      if (shown.output === undefined) return;
      const isExact = isRepeatable(command);
      const onPage = essence(command, shown.output);
      const printed = essence(command, excerpt(all, shown.output, isExact));
      if (UPDATE === '') expect(onPage, `${all}\n\nTo update the page, set UPDATE_DOCS=1`).toBe(printed);
      else if (UPDATE === 'all' || onPage !== printed) {
        // The page gets what a reader would see, not the output of a shortened or simulated stand-in.
        const real = isExact ? all : (await shell(shown.command, project)).all;
        rewrite(page, shown.output, excerpt(real, shown.output, isExact));
      }
    });
  }
});
