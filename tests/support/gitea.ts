/** Installs Gitea from conda-forge for one test, on a database of its own. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { condaObstacle } from '../../clusters/docker/testing/stand-in.js';
import { freePorts } from '../../systems/shared/testing/free-ports.js';
import { eventually, HOST, newFolder, serve } from '../running-system/in-use/programs.js';
import { POSTGRES_BIN } from '../running-system/in-use/servers.js';
import { mariadbObstacle, startMariadb } from './mysql-servers.js';

export type DatabaseName = 'PostgreSQL' | 'MariaDB';

const UNPRIVILEGED_UID = 65_534;
/** Neither Gitea nor PostgreSQL runs as root. */
const isRoot = process.getuid?.() === 0;
const USER = isRoot ? { uid: UNPRIVILEGED_UID } : {};

export async function giteaObstacle(database: DatabaseName): Promise<string | undefined> {
  const postgresObstacle = existsSync(POSTGRES_BIN) ? undefined : 'needs PostgreSQL';
  const obstacle = database === 'MariaDB' ? await mariadbObstacle() : postgresObstacle;
  return obstacle ?? (await condaObstacle());
}

interface Database {
  readonly type: string;
  readonly port: number;
  readonly name: string;
  readonly user: string;
}

export interface Gitea {
  /** Its address, once `web` is running. */
  readonly at: string;
  readonly databasePort: number;
  /** The path of its app.ini. */
  readonly settings: string;
  /** The words that run its program, to which a command such as `web` is added. */
  readonly program: readonly string[];
}

/** Its tables exist, but it is not running. */
export async function installGitea(name: DatabaseName): Promise<Gitea> {
  const cwd = newFolder();
  await execa`micromamba create -q -y -p ${cwd}/conda -c conda-forge gitea=1.25.5 git`;
  const database = await (name === 'MariaDB' ? mariadb() : postgres());
  const [port = 0] = await freePorts(1);
  const settings = join(cwd, 'app.ini');
  writeFileSync(join(cwd, 'template.ini'), settingsFor(port, database));
  // Gitea writes its secrets into this file, so its user must own it.
  await execa({ cwd, ...USER })`cp template.ini ${settings}`;

  const asUser = isRoot
    ? ['setpriv', `--reuid=${UNPRIVILEGED_UID}`, `--regid=${UNPRIVILEGED_UID}`, '--clear-groups']
    : [];
  const env = ['env', `HOME=${cwd}`, `GITEA_WORK_DIR=${cwd}`, `PATH=${cwd}/conda/bin:/usr/bin:/bin`];
  const program = [...asUser, ...env, 'gitea', '-c', settings];
  await eventually(() => execa({ cwd })`${program} migrate`);
  return { at: `http://${HOST}:${port}`, databasePort: database.port, settings, program };
}

async function postgres(): Promise<Database> {
  const [port = 0] = await freePorts(1);
  const place = { cwd: newFolder(), ...USER };
  await execa(place)`${POSTGRES_BIN}/initdb -D pg -U postgres -A trust -E UTF8 --no-locale --no-sync`;
  serve(`${POSTGRES_BIN}/postgres -D pg -k ${place.cwd} -h ${HOST} -p ${port} -F`, { ...place, killSignal: 'SIGQUIT' });
  return { type: 'postgres', port, name: 'postgres', user: 'postgres' };
}

async function mariadb(): Promise<Database> {
  const { port, stop } = await startMariadb(['--innodb-flush-log-at-trx-commit=0']);
  onTestFinished(stop);
  await execa`mariadb --no-defaults -h ${HOST} -P ${port} -u root -e ${'CREATE DATABASE gitea COLLATE utf8mb4_bin'}`;
  return { type: 'mysql', port, name: 'gitea', user: 'root' };
}

/** Everything is turned off that would reach the internet. */
function settingsFor(port: number, database: Database): string {
  return `[database]
DB_TYPE = ${database.type}
HOST = ${HOST}:${database.port}
NAME = ${database.name}
USER = ${database.user}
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
