// Runs the README's commands as they are written: at their full length, with the real npm, and on the systems it names.
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { RunFolder } from '../../runner/store/run-folder.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { bareEnvironment } from '../support/bare-machine.js';
import { bulkTmpdir, scratchFolder } from '../support/command.js';
import { readPage, ROOT, sectionOf, textOf } from '../support/doc-commands.js';
import { effectiveNemeses } from '../support/effective-nemeses.js';
import { userShell } from '../support/user-shell.js';

/** The rest of a run's output depends on its timing. */
const VERDICT = /^. (IN)?VALID /;

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder(bulkTmpdir());
const project = join(folder, 'project');
const sections = textOf('README.md').split(/^#+ /m);
const headingOf = (section: string): string => section.slice(0, section.indexOf('\n'));

/** Follows a section in a folder. Returns what its last command has printed. */
async function follow(heading: string, cwd: string, variables: NodeJS.ProcessEnv = {}): Promise<string> {
  const { commands } = readPage(sectionOf('README.md', heading));
  expect(commands).not.toEqual([]);
  let printed = '';
  for (const { command, exitCode, output } of commands) {
    // .ci/run itself begins with `npm ci` and `npm test`.
    if (command === 'npm test') continue;
    const ran = await userShell(command.replace(/^npm ci && /, ''), cwd, { FAULTLINE_SEED: '1', ...variables });
    printed = ran.all;
    expect(ran.exitCode, `${command}\n${printed}`).toBe(exitCode);
    if (output !== undefined) expect(printed).toContain(VERDICT.exec(output)?.[0]);
  }
  return printed;
}

/** The variables of a machine that has only Node.js with its npx, and a shell. */
async function bareMachine(): Promise<NodeJS.ProcessEnv> {
  const bare = bareEnvironment(folder);
  for (const name of ['npx', 'sh']) symlinkSync((await execa`which ${name}`).stdout, join(bare.PATH, name));
  return { ...bare, FAULTLINE_RESULTS: join(folder, 'results') };
}

function copyOf(example: string): string {
  const copy = join(project, example);
  cpSync(join(ROOT, example), copy, { recursive: true });
  return copy;
}

// As for a reader, the later sections need the installation and the files of earlier ones.
describe('the README', { tags: 'essential', timeout: 600_000 }, () => {
  it('has commands only in the sections that these tests follow', () => {
    const headings = sections.filter((section) => readPage(section).commands.length > 0).map(headingOf);
    const tests = readFileSync(import.meta.filename, 'utf8');
    expect(headings.filter((heading) => !tests.includes(`follow('${heading}'`))).toEqual([]);
  });

  it('begins with a run in which every nemesis takes effect, with nothing but Node.js', async () => {
    expect(await follow('faultline', ROOT, await bareMachine())).toContain('No stale or lost data');
    const nemeses = effectiveNemeses(join(folder, 'results/latest'));
    expect(nemeses).toEqual(expect.arrayContaining(['partition', 'kill', 'clock']));
    // Whether an election can be steered depends on how busy the machine is.
    const { unreached } = RunFolder.open(join(folder, 'results/latest')).results()?.rounds ?? {};
    expect(unreached?.filter((name) => name !== 'race')).toEqual([]);
  });

  it('finds a bug on such a machine', async () => {
    expect(await follow('2. Read the reports', ROOT, await bareMachine())).toContain('stale read');
  });

  it('installs faultline in a project', async () => {
    mkdirSync(project);
    symlinkSync(ROOT, join(folder, 'faultline'));
    await follow('Use it in your project', project);
    expect(existsSync(join(project, 'node_modules/.bin/faultline'))).toBe(true);
  });

  describe.skipIf(obstacle !== undefined)(`with Docker${skipped}`, () => {
    it('runs a suite in containers', async () => {
      await follow('1. Run a suite on a Docker host', project);
      expect(readFileSync(join(project, 'results/index.html'), 'utf8')).toContain('default run');
    });

    it('finds lost writes in a compose project', async () => {
      const copy = copyOf('examples/cases/redis-sentinel');
      expect(await follow('Or pass a compose file', copy, await composeImages())).toContain('lost write');
    });
  });

  it('tests an adapter, and writes a nightly job for it', async () => {
    await follow('3. Plug in your own system', project);
    await follow('4. Run it every night', project);
    expect(readFileSync(join(project, 'faultline.suite.yaml'), 'utf8')).toContain('mydb');
    expect(readFileSync(join(project, '.github/workflows/faultline.yml'), 'utf8')).toContain('faultline.suite.yaml');
  });
});
