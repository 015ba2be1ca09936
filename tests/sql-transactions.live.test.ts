import { mkdtempSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished, vi } from 'vitest';
import { composeImages, composeObstacle } from '../clusters/docker/testing/compose-images.js';
import { freePorts } from '../systems/shared/testing/free-ports.js';
import { BIN, scratchFolder } from './command.js';
import { longerRuns } from './long-runs.js';

const { folder } = scratchFolder();
const EXAMPLE = join(import.meta.dirname, '../examples/compose/postgres/compose.yaml');
/** Debian has no MySQL, and its `mysqld` is MariaDB. */
const MYSQLD = process.env['TEST_MYSQLD'];

async function faultline(argv: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const { exitCode, all } = await execa(process.execPath, [BIN, ...argv], {
    cwd: folder,
    env,
    reject: false,
    all: true,
  });
  return { exitCode, output: all.replace(/\s+/g, ' ') };
}

longerRuns(await composeObstacle(), () => {
  const test = async (flags: string) =>
    faultline(['test', '--compose', EXAMPLE, '--workload', 'list-append', ...flags.split(' ')], await composeImages());
  const SNAPSHOTS = '--nemesis none -o isolation=repeatable-read';

  it('PostgreSQL shows a long fork between its primary and its standby', { timeout: 1_800_000 }, async () => {
    // Only about one transaction in 1,000 is part of one.
    const { exitCode, output } = await test(`${SNAPSHOTS} --time 180s`);
    expect(exitCode, output).toBe(1);
    expect(output).toContain('(G-nonadjacent)');
    expect(output).toContain('Read only at the primary (-o reads=primary)');
  });

  it('PostgreSQL keeps snapshot isolation with all reads at the primary', async () => {
    const { exitCode, output } = await test(`${SNAPSHOTS} -o reads=primary -o asyncCommits=true`);
    expect(exitCode, output).toBe(0);
    expect(output).toContain('all at the primary. That promises snapshot-isolation.');
  });
});

/** Starts a server for one test, and returns its address. */
async function startMysql(mysqld: string): Promise<string> {
  const data = mkdtempSync(join(folder, 'mysql-'));
  const flags = ['--no-defaults', `--user=${userInfo().username}`, `--datadir=${data}`];
  await execa(mysqld, [...flags, '--initialize-insecure']);
  const [port] = await freePorts(1);
  const where = ['--bind-address=127.0.0.1', `--port=${port}`, '--socket=mysql.sock', '--mysqlx=OFF'];
  const server = execa(mysqld, [...flags, ...where], { reject: false });
  onTestFinished(async () => void (server.kill('SIGKILL'), await server));
  let log = '';
  server.stderr.on('data', (text) => (log += String(text)));
  await vi.waitFor(() => expect(log).toContain('ready for connections'), 120_000);
  return `127.0.0.1:${port}`;
}

longerRuns(MYSQLD === undefined ? "TEST_MYSQLD does not name the path of MySQL's mysqld" : undefined, () => {
  it('MySQL loses updates at its default level, and none at the level that the finding names', async () => {
    const test = ['test', '--at', await startMysql(MYSQLD ?? ''), '--workload', 'list-append'];
    const usual = await faultline(test);
    expect(usual.exitCode, usual.output).toBe(1);
    expect(usual.output).toContain("REPEATABLE READ (the server's default). That promises snapshot-isolation.");
    expect(usual.output).toContain('INVALID Lost update');
    expect(usual.output).toContain('(-o isolation=serializable)');
    const cured = await faultline([...test, '-o', 'isolation=serializable']);
    expect(cured.exitCode, cured.output).toBe(0);
  });
});
