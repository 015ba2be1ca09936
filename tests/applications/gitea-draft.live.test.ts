// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { BIN } from '../support/command.js';
import { giteaObstacle, installGitea } from '../support/gitea.js';
import { eventually, newFolder } from '../running-system/in-use/programs.js';

const obstacle = await giteaObstacle('PostgreSQL');

/** Returns the address of a new server, and the token of a user who is no administrator. */
async function startGitea(): Promise<{ at: string; token: string }> {
  const { at, program } = await installGitea('PostgreSQL');
  const gitea = execa({ cwd: newFolder() });
  const user = '--username alice --password example-password --email alice@example.invalid'.split(' ');
  await gitea`${program} admin user create ${user} --admin=false --must-change-password=false`;
  const { stdout } = await gitea`${program} admin user generate-access-token --username alice --scopes all --raw`;
  const server = gitea({ reject: false, stdio: 'ignore', killSignal: 'SIGKILL' })`${program} web`;
  onTestFinished(async () => {
    server.kill();
    await server;
  });
  await eventually(() => fetch(`${at}/api/v1/version`));
  return { at, token: stdout.trim().split('\n').at(-1) ?? '' };
}

function findingOf(test: string, output: string): string {
  return new RegExp(`✗ ${test} [^✗✓]*`).exec(output)?.[0] ?? '';
}

it.skipIf(obstacle !== undefined)(
  `a draft from its OpenAPI document finds four wrong states in Gitea (${obstacle ?? 'from conda-forge'})`,
  { timeout: 1_800_000 },
  async () => {
    const { at, token } = await startGitea();
    const cwd = newFolder();
    const faultline = execa({ cwd, env: { GITEA_TOKEN: token }, reject: false, all: true });
    const header = `Authorization: token ${token}`;

    const options = ['--at', at, '--header', header, '--yes-harm-it'];
    const draft = await faultline`${process.execPath} ${BIN} init app --openapi /swagger.v1.json ${options}`;
    expect(draft.exitCode, draft.all).toBe(EXIT.valid);
    expect(Number(/covers (\d+) of/.exec(draft.all)?.[1]), draft.all).toBeGreaterThanOrEqual(50);
    expect(readFileSync(join(cwd, 'app.faultline.mjs'), 'utf8')).not.toContain(token);

    const test = async (...argv: string[]): Promise<string> => {
      const command = ['test', '--at', at, '--app', 'app.faultline.mjs', '--yes-harm-it', ...argv];
      const { exitCode, all } = await faultline`${process.execPath} ${BIN} ${command}`;
      expect(exitCode, all).toBe(EXIT.invalid);
      return all;
    };
    const whole = await test();
    expect(findingOf('(labels|repoLabels)', whole), whole).toMatch(/set\w+ and set\w+/);
    expect(findingOf('milestones', whole), whole).toMatch(/set\w+ and set\w+/);

    // These races are narrower, and a run of all the tests gives each scenario only a few tries.
    const focused = await test('--tests', 'issues,commentsOfIssue');
    expect(findingOf('issues', focused), focused).toContain('assignees');
    expect(findingOf('commentsOfIssue', focused), focused).toContain('issue.comments');
  },
);
