import { execa } from 'execa';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { postgresDialect, postgresTable } from '../../systems/postgres/dialect.js';
import { postgresSystem } from '../../systems/postgres/index.js';
import { freePorts } from '../../systems/shared/testing/free-ports.js';
import { sqlClients } from '../../systems/sql/client.js';
import { SqlSession, type Driver } from '../../systems/sql/session.js';
import { within, type Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { repeatIfUnknown } from '../support/repeat.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-postgres-'));
afterAll(() => rmSync(results, { recursive: true, force: true }));

/** The reason for skipping the tests, if any. */
function obstacleOf(): string | undefined {
  if (!existsSync('/usr/lib/postgresql') && spawnSync('postgres', ['--version']).status !== 0)
    return 'there is no PostgreSQL; on Debian: apt-get install postgresql';
  if (process.getuid?.() === 0 && spawnSync('unshare', ['--user', '--map-user=1000', 'true']).status !== 0)
    return 'root may not make a user namespace, and PostgreSQL refuses to run as root';
  return undefined;
}

const obstacle = obstacleOf();

/** Starts the bundled server for one test. */
async function startServer() {
  const [port = 0] = await freePorts(1);
  const endpoint = { host: '127.0.0.1', port };
  const node = {
    name: 'n1',
    dataDir: mkdtempSync(join(results, 'data-')),
    listen: () => endpoint,
    endpoint: () => endpoint,
    exec: ([command = '', ...args]: readonly string[], { input = '' }) => execa(command, args, { input }),
    start: ({ argv: [command = '', ...args] }: { readonly argv: readonly string[] }) => {
      const server = execa(command, args, { reject: false });
      onTestFinished(async () => void (server.kill('SIGINT'), await server));
    },
  } as unknown as Node;
  const system = { system: postgresSystem, systemOptions: postgresSystem.options.parse({}) };
  const run = testRun({ id: 'fl-1', cluster: { nodes: [node] }, ...system });
  await postgresSystem.install?.(node, run);
  await postgresSystem.start(node, run);
  await postgresSystem.ready(node, run, within(60_000));
  return { node, run, login: { ...endpoint, user: 'faultline', password: 'faultline', database: 'faultline' } };
}

describe.skipIf(obstacle !== undefined)(
  `PostgreSQL${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  { timeout: 300_000 },
  () => {
    const run = (...argv: readonly string[]) =>
      execa(
        process.execPath,
        [
          'bin/faultline.js',
          'test',
          '--system',
          'postgres',
          '--workload',
          'counter',
          '--results',
          results,
          '--seed',
          '1',
          ...argv,
        ],
        { cwd: ROOT, reject: false, timeout: 90_000, killSignal: 'SIGKILL', all: true },
      );

    it('counts correctly under faults, and loses updates in careless transactions', { tags: 'long' }, async () => {
      const right = await repeatIfUnknown(6, (time) => run('--nemesis', 'kill,pause', '--time', time));
      expect(right.exitCode, right.all).toBe(0);
      // Without --time, the run ends at the first violation, which takes longer on a slow machine.
      const careless = await run('--nemesis', 'none', '--concurrency', '8', '-o', 'careless=true');
      expect([careless.exitCode, careless.all]).toEqual([1, expect.stringContaining('total too low')]);
    });

    it('applies nothing of a transaction whose connection it ends between two statements', async () => {
      const { node, run, login } = await startServer();
      const signal = within(60_000);
      using operator = new SqlSession(postgresDialect.driver, () => login);
      let endsAfter: string | undefined;
      const driver: Driver = async (socket) => {
        const sql = await (await postgresDialect.driver())(socket, login);
        const pid = Number((await sql('SELECT pg_backend_pid() AS pid')).rows[0]?.['pid']);
        return async (statement, ...values) => {
          const result = await sql(statement, ...values);
          if (statement.split(' ')[0] !== endsAfter) return result;
          const closed = new Promise((resolve) => socket.once('close', resolve));
          await Promise.all([closed, operator.until(signal)('SELECT pg_terminate_backend($1)', pid)]);
          return result;
        };
      };
      const dialect = { ...postgresDialect, driver: async () => driver };
      const adapter = sqlClients({ dialect, loginAt: () => login, table: (name) => postgresTable(name, true) });
      await adapter.setup?.(run, signal);
      await using client = await adapter.open({ node, process: 0, thread: 0 }, run, signal);
      const call = (f: string, value: number | null) => client.invoke({ f, key: 'k', value }, signal);
      for (endsAfter of ['BEGIN', 'SELECT', 'INSERT'])
        expect(await call('add', 1), endsAfter).toMatchObject({ type: 'fail', error: { code: 'connection-lost' } });
      endsAfter = undefined;
      expect(await call('add', 10)).toMatchObject({ type: 'ok' });
      expect(await call('read', null)).toMatchObject({ type: 'ok', value: 10 });
    });

    it('is replaced by the example adapter of the same name', async () => {
      const { exitCode, all } = await run('--plugin', 'examples/postgres/adapter.mjs', '--dry-run');
      expect([exitCode, all]).toEqual([0, expect.stringContaining('replaces the built-in one')]);
    });
  },
);
