// @module-tag long
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { condaObstacle } from '../../clusters/docker/testing/stand-in.js';
import { lines, scratchFolder } from '../support/command.js';
import { readPage, sectionOf } from '../support/doc-commands.js';
import { longerRuns } from '../support/long-runs.js';
import { ROOT } from '../support/source-files.js';
import { userShell } from '../support/user-shell.js';
import { installNode } from './conda-node.js';

const { folder } = scratchFolder();
symlinkSync(ROOT, join(folder, 'faultline'));

const MANAGERS = [
  { name: 'pnpm', project: {}, program: 'pnpm exec faultline', add: 'pnpm add' },
  { name: 'Yarn', project: { 'yarn.lock': '' }, program: 'yarn faultline', add: 'yarn add' },
];

let env: Record<string, string>;

async function succeed(command: string, cwd: string, exitCode = 0): Promise<string> {
  const ran = await userShell(command, cwd, env);
  expect(ran.exitCode, `${command}\n${ran.all}`).toBe(exitCode);
  return ran.all;
}

longerRuns(await condaObstacle(), () => {
  beforeAll(async () => {
    const tools = join(folder, 'tools');
    mkdirSync(tools);
    // pnpm needs a newer Node.js than faultline does.
    const bins = [join(tools, 'node_modules/.bin'), join(await installNode(26, folder), 'bin'), process.env['PATH']];
    const { stdout: registry } = await execa('npm', ['config', 'get', 'registry']);
    env = {
      PATH: bins.join(delimiter),
      pnpm_config_store_dir: join(folder, 'pnpm-store'),
      pnpm_config_registry: registry,
      YARN_GLOBAL_FOLDER: join(folder, 'yarn-cache'),
      YARN_NPM_REGISTRY_SERVER: registry,
      YARN_ENABLE_TELEMETRY: 'false',
      CI: '',
    };
    await succeed('npm init -y && npm install pnpm@12 @yarnpkg/cli-dist@4', tools);
  }, 600_000);

  describe.each(MANAGERS)('$name', ({ name, project, program, add }) => {
    const cwd = join(folder, name);

    beforeAll(async () => {
      mkdirSync(cwd);
      for (const [path, text] of Object.entries({ ...project, 'package.json': '{ "name": "shop" }' }))
        writeFileSync(join(cwd, path), text);
      const { commands } = readPage(sectionOf('docs/guide/getting-started.md', `With ${name}`));
      expect(commands).not.toEqual([]);
      for (const { command } of commands) await succeed(command, cwd);
    }, 600_000);

    it('runs local nodes, and prints a command that repeats the run', async () => {
      const printed = await succeed(`${program} test --nodes 3 --nemesis none --time 2s`, cwd);
      expect(printed).not.toMatch(/\(node:\d+\)/);
      const repeat = /^ {2}repeat +((?:.*\\\n)*.*)/m.exec(printed)?.[1] ?? '';
      expect(repeat).toMatch(new RegExp(`^${program} test`));
      await succeed(repeat, cwd);
    });

    it('passes on the exit code of a finding', async () => {
      expect(await succeed(`${program} test --cluster sim --seed 5 --time 3s --bug local-read`, cwd, 1)).toContain(
        'stale read',
      );
    });

    it("lends its packages to a user's file, and says how to add others", async () => {
      const imports = ["import 'pg';", "import 'yaml';", "import 'faultline';"];
      writeFileSync(join(cwd, 'lent.ts'), lines(...imports, "throw new Error('all were found' as string);"));
      writeFileSync(join(cwd, 'lacking.ts'), lines("import 'left-pad';"));
      const tried = (file: string) => succeed(`${program} doctor --at 127.0.0.1:1 --client ${file}`, cwd, 254);
      expect(await tried('lent.ts')).toContain('all were found');
      expect((await tried('lacking.ts')).replace(/\s+/g, ' ')).toContain(`run: ${add} left-pad`);
    });

    it('writes a job that installs and tests in a fresh clone', async () => {
      const suite = lines(
        'name: nightly',
        'entries:',
        '  - { name: simulated, cluster: sim, time: 2s, nemesis: [none] }',
      );
      writeFileSync(join(cwd, 'faultline.suite.yaml'), suite);
      await succeed(`${program} init gitlab`, cwd);
      const clone = `${cwd}-clone`;
      cpSync(cwd, clone, {
        recursive: true,
        filter: (path) => !/\/(node_modules|\.yarn|\.pnp\..*|results)$/.test(path),
      });
      const written = readFileSync(join(clone, '.gitlab/faultline.yml'), 'utf8');
      const { script } = (parse(written) as { faultline: { script: string[] } }).faultline;
      // The first command would install the manager for the whole machine.
      expect(script[0]).toMatch(/^(npm install --global pnpm|corepack enable)$/);
      const job = ['set -e', 'export CI=true GITLAB_CI=true CI_NODE_INDEX=1 CI_NODE_TOTAL=1', ...script.slice(1)];
      expect(await succeed(job.join('\n'), clone)).toMatch(/\bpassed\b/);
    });
  });
});
