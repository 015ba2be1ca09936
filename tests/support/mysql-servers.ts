/** Starts MariaDB or MySQL on loopback, with a user `root` who has no password. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { createConnection } from 'mysql2/promise';
import { freePorts } from '../../systems/shared/testing/free-ports.js';
import { eventually, HOST, isInstalled } from '../running-system/in-use/programs.js';

/** Debian has no MySQL, and its `mysqld` is MariaDB. */
const MYSQLD = process.env['TEST_MYSQLD'];
export const mysqlObstacle = MYSQLD === undefined ? "TEST_MYSQLD does not name the path of MySQL's mysqld" : undefined;

export async function mariadbObstacle(): Promise<string | undefined> {
  return (await isInstalled('mariadbd')) ? undefined : 'needs mariadbd';
}

export interface MysqlServer {
  readonly port: number;
  /** Also removes its data. */
  readonly stop: () => Promise<void>;
}

export async function startMariadb(settings: readonly string[] = []): Promise<MysqlServer> {
  const folder = newDataFolder();
  const flags = [...flagsFor(folder), '--innodb-log-file-size=8M'];
  await execa`mariadb-install-db ${flags} --auth-root-authentication-method=normal --skip-test-db`;
  return start('mariadbd', [...flags, ...settings], folder);
}

export async function startMysql(): Promise<MysqlServer> {
  const mysqld = MYSQLD ?? 'mysqld';
  const folder = newDataFolder();
  await execa`${mysqld} ${flagsFor(folder)} --initialize-insecure`;
  return start(mysqld, [...flagsFor(folder), '--mysqlx=OFF'], folder);
}

function newDataFolder(): string {
  return mkdtempSync(join(tmpdir(), 'faultline-mysql-'));
}

function flagsFor(folder: string): readonly string[] {
  return ['--no-defaults', `--user=${userInfo().username}`, `--datadir=${folder}`];
}

async function start(program: string, flags: readonly string[], folder: string): Promise<MysqlServer> {
  const [port = 0] = await freePorts(1);
  const where = [`--bind-address=${HOST}`, `--port=${port}`, `--socket=${folder}/socket`];
  const server = execa(program, [...flags, ...where], { stdio: 'ignore', reject: false });
  const stop = async (): Promise<void> => {
    server.kill('SIGKILL');
    await server;
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  try {
    const connection = await eventually(() => createConnection({ host: HOST, port, user: 'root' }));
    await connection.end();
  } catch (error) {
    await stop();
    throw error;
  }
  return { port, stop };
}
