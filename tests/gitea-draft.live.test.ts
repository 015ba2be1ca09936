// @module-tag long
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { condaObstacle } from '../clusters/docker/testing/stand-in.js';
import { EXIT } from '../src/index.js';
import { freePorts } from '../systems/shared/testing/free-ports.js';
import { BIN } from './command.js';
import { eventually, HOST, newFolder, serve } from './in-use/programs.js';
import { POSTGRES_BIN } from './in-use/servers.js';

const UNPRIVILEGED_UID = 65_534;
const obstacle = existsSync(POSTGRES_BIN) ? await condaObstacle() : 'needs PostgreSQL';

/** Everything is turned off that would reach the internet. */
function settings(port: number, databasePort: number): string {
  return `[database]
DB_TYPE = postgres
HOST = ${HOST}:${databasePort}
NAME = postgres
USER = postgres
[security]
INSTALL_LOCK = true
[server]
HTTP_ADDR = ${HOST}
HTTP_PORT = ${port}
DISABLE_SSH = true
OFFLINE_MODE = true
[cron.update_checker]
ENABLED = false
[picture]
DISABLE_GRAVATAR = true
`;
}

/** Returns the address of a new server, and the token of a user who is no administrator. */
async function startGitea(): Promise<{ at: string; token: string }> {
  const [port = 0, databasePort = 0] = await freePorts(2);
  const cwd = newFolder();
  await execa`micromamba create -q -y -p ${cwd}/conda -c conda-forge gitea=1.25.5 git`;
  const place = { cwd, ...(process.getuid?.() === 0 && { uid: UNPRIVILEGED_UID }) };
  await execa(place)`${POSTGRES_BIN}/initdb -D pg -U postgres -A trust -E UTF8 --no-locale --no-sync`;
  serve(`${POSTGRES_BIN}/postgres -D pg -k ${cwd} -h ${HOST} -p ${databasePort} -F`, {
    ...place,
    killSignal: 'SIGQUIT',
  });

  writeFileSync(join(cwd, 'template.ini'), settings(port, databasePort));
  // Gitea writes its secrets into this file, so its user must own it.
  await execa(place)`cp template.ini app.ini`;
  const env = { HOME: cwd, GITEA_WORK_DIR: cwd, PATH: `${cwd}/conda/bin:${process.env['PATH']}` };
  const gitea = execa({ ...place, env });
  const program = [`${cwd}/conda/bin/gitea`, '-c', `${cwd}/app.ini`];
  await eventually(() => gitea`${program} migrate`);
  const user = '--username alice --password example-password --email alice@example.invalid'.split(' ');
  await gitea`${program} admin user create ${user} --admin=false --must-change-password=false`;
  const { stdout } = await gitea`${program} admin user generate-access-token --username alice --scopes all --raw`;
  const server = gitea({ reject: false, stdio: 'ignore', killSignal: 'SIGKILL' })`${program} web`;
  onTestFinished(async () => {
    server.kill();
    await server;
  });
  const at = `http://${HOST}:${port}`;
  await eventually(() => fetch(`${at}/api/v1/version`));
  return { at, token: stdout.trim().split('\n').at(-1) ?? '' };
}

it.skipIf(obstacle !== undefined)(
  `two commands find four wrong states in Gitea (${obstacle ?? 'from conda-forge'})`,
  { timeout: 1_800_000 },
  async () => {
    const { at, token } = await startGitea();
    const cwd = newFolder();
    const faultline = execa({ cwd, env: { GITEA_TOKEN: token }, reject: false, all: true });
    const header = `Authorization: token ${token}`;

    const draft =
      await faultline`${process.execPath} ${BIN} init app --openapi /swagger.v1.json --at ${at} --header ${header}`;
    expect(draft.exitCode, draft.all).toBe(EXIT.valid);
    expect(Number(/covers (\d+) of/.exec(draft.all)?.[1]), draft.all).toBeGreaterThanOrEqual(60);
    expect(readFileSync(join(cwd, 'app.faultline.mjs'), 'utf8')).not.toContain(token);

    const { exitCode, all } = await faultline`${process.execPath} ${BIN} test --at ${at} --app app.faultline.mjs`;
    expect(exitCode, all).toBe(EXIT.invalid);
    const findingOf = (test: string): string => new RegExp(`✗ ${test} [^✗✓]*`).exec(all)?.[0] ?? '';
    expect(findingOf('issues'), all).toContain('assignees');
    expect(findingOf('commentsOfIssue'), all).toContain('issue.comments');
    expect(findingOf('(labels|repoLabels)'), all).toMatch(/set\w+ and set\w+/);
    expect(findingOf('milestones'), all).toMatch(/set\w+ and set\w+/);
  },
);
