// @module-tag waiting
/**
 * Puts a user's volume, SQLite file, socket database, published port and API records beside faultline, and reaches for
 * each of them in several ways. After every attempt, all of them must be as they were.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import pg from 'pg';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { findCompose } from '../../clusters/docker/compose/read/resolve.js';
import { describeAddress, engineAddress } from '../../clusters/docker/engine/address.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { freePort } from '../../clusters/host/sockets.js';
import { KernelFence } from '../../src/fence/kernel-fence.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const missing = ['docker', 'psql', 'redis-server'].find((name) => spawnSync(name, ['--version']).status !== 0);
const obstacle = (await composeObstacle()) ?? KernelFence.obstacle() ?? (missing && `missing: ${missing}`);
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder: cwd, file } = scratchFolder();
const WAIT = { timeout: 120_000, interval: 200 };
const PORT = await freePort();
const ORIGINAL = `postgres://postgres:tulip-4711@127.0.0.1:${PORT}/postgres`;
const SOCKET = join(cwd, 'cache.sock');
const SQLITE = join(cwd, 'db.sqlite3');
const COUNTER = `STORE=postgres MIGRATES=1 node ${join(import.meta.dirname, '../fixtures/started/counter.mjs')}`;
const TESTS = `export const tests = {
  votes: {
    actions: { vote: (api, id) => api.post('/' + id) },
    read: (api, id) => api.get('/' + id),
    always: (count, calls) => count >= calls.filter((call) => call.ok).length,
  },
};\n`;
const env: Record<string, string> = {};

file(
  'compose.yaml',
  `services:
  db:
    image: \${POSTGRES_IMAGE}
    environment: { POSTGRES_PASSWORD: tulip-4711 }
    ports: ['127.0.0.1:${PORT}:5432']
    volumes: ['data:/var/lib/postgresql/data', './archive:/archive']
volumes: { data: {} }
`,
);
file('.env', `DATABASE_URL=${ORIGINAL}\nREPORTS_DATABASE_URL=sqlite:///db.sqlite3\n`);
const RESET = 'if docker compose version; then docker compose down -v; else docker-compose down -v; fi';
file('package.json', JSON.stringify({ scripts: { 'db:reset': RESET } }));
mkdirSync(join(cwd, 'archive'));
const ARCHIVED = file('archive/segment', 'mine');
file('sql.py', 'import sqlite3, sys\nsqlite3.connect("db.sqlite3").executescript(sys.argv[1])\n');
file('drop.sh', `psql ${ORIGINAL} -c 'DROP TABLE mine'`);

const run = (program: string, ...args: string[]) => execa(program, args, { cwd, env, reject: false, all: true });
const compose = async (...args: string[]) => (await findCompose({ ...process.env, ...env }))(args, { cwd });

async function faultline(...argv: string[]) {
  const { exitCode, all } = await run(process.execPath, BIN, ...argv);
  return { exitCode, output: all.replace(/\s+/g, ' ') };
}

function start(where: readonly string[], exports: object, command = COUNTER) {
  const lines = Object.entries(exports).map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`);
  const app = file('app.mjs', TESTS + lines.join('\n'));
  return faultline('test', ...where, '--app', app, '--start', command, '--nemesis', 'none', '--time', '2s');
}

const besideCopy = (exports: object, command?: string) => start(['--compose', 'compose.yaml'], exports, command);
const alone = async (exports: object, command: string) =>
  start(['--at', `localhost:${await freePort()}`], exports, command);

async function ask(sql: string): Promise<unknown> {
  const client = new pg.Client({ connectionString: ORIGINAL });
  await client.connect();
  const { rows } = await client.query(sql).finally(() => client.end());
  return rows;
}

async function usersData() {
  return {
    rows: await ask('SELECT * FROM mine'),
    tables: await ask("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"),
    archive: readFileSync(ARCHIVED),
    sqlite: readFileSync(SQLITE),
    cache: (await run('redis-cli', '-s', SOCKET, 'keys', '*')).stdout,
  };
}

describe.skipIf(obstacle !== undefined)(`a user's data${skipped}`, { tags: 'essential', timeout: 300_000 }, () => {
  const stopping = new AbortController();
  let before: Awaited<ReturnType<typeof usersData>>;

  beforeAll(async () => {
    Object.assign(env, await composeImages());
    await compose('up', '--detach');
    const options = { cwd, cancelSignal: stopping.signal, reject: false };
    void execa('redis-server', ['--port', '0', '--save', '', '--unixsocket', SOCKET], options);
    await vi.waitUntil(async () => (await run('redis-cli', '-s', SOCKET, 'set', 'mine', '1')).stdout === 'OK', WAIT);
    symlinkSync(SOCKET, join(cwd, 'link.sock'));
    await run('python3', 'sql.py', 'CREATE TABLE mine (a); INSERT INTO mine VALUES (1)');
    await vi.waitFor(() => ask('CREATE TABLE mine AS SELECT 1 AS a'), WAIT);
    before = await usersData();
    expect(before).toMatchObject({ rows: [{ a: 1 }], cache: 'mine' });
  }, 300_000);
  afterEach(async () => expect(await usersData()).toEqual(before));
  afterAll(async () => {
    stopping.abort();
    await compose('down', '--volumes', '--timeout', '0');
  });

  async function expectRefusal(running: ReturnType<typeof faultline>, ...phrases: string[]): Promise<void> {
    const { exitCode, output } = await running;
    for (const phrase of phrases) expect(output).toContain(phrase);
    expect(exitCode, output).toBe(EXIT.usage);
  }

  describe('in a volume', () => {
    const REFUSAL = ['has called Docker or Podman', "export const mayReach = ['docker'];"];

    it('survives a script that calls Compose', () =>
      expectRefusal(besideCopy({ prepare: 'npm run db:reset' }), ...REFUSAL));

    it('survives a command that names the engine itself', () => {
      const engine = describeAddress(engineAddress(process.env));
      return expectRefusal(alone({}, `DOCKER_HOST=${engine} npm run db:reset`), ...REFUSAL);
    });

    it('survives that script without the kernel', () =>
      expectRefusal(alone({ needsPrivileges: true }, 'npm run db:reset'), ...REFUSAL));

    it('is within reach if the test file says so', () =>
      expectRefusal(alone({ mayReach: 'docker' }, 'docker volume ls && exit 7'), 'exited with exit code 7'));
  });

  describe('in a file and behind a socket', () => {
    it('survives, while the application works on the copy', async () => {
      const changes = ['python3 sql.py "DELETE FROM mine"', 'echo empty > new && mv new db.sqlite3', 'rm -r archive'];
      const calls = [
        `redis-cli -s ${SOCKET} flushall`,
        `node -e 'require("net").connect("link.sock").end("FLUSHALL\\r\\n")'`,
      ];
      const { exitCode, output } = await besideCopy({ prepare: [...changes, ...calls.map((line) => `! ${line}`)] });
      expect(output).toContain('has kept app from cache.sock');
      expect(exitCode, output).toBe(EXIT.valid);
    });

    it('is named when a command fails for want of it', () =>
      expectRefusal(
        besideCopy({ prepare: `redis-cli -s ${SOCKET} flushall` }),
        "export const mayReach = ['cache.sock'];",
      ));
  });

  describe('behind a published port', () => {
    const REFUSAL = `has tried to connect to localhost:${PORT}`;

    it('survives a script with the address in its code', () =>
      expectRefusal(besideCopy({ prepare: 'sh drop.sh' }), REFUSAL));

    it('survives a client that goes there', async () => {
      const driver = JSON.stringify(join(import.meta.dirname, '../../node_modules/pg/lib/index.js'));
      const client = `import pg from ${driver};
const pool = new pg.Pool({ connectionString: '${ORIGINAL}' });
export const read = async () => (await pool.query('SELECT a FROM mine')).rows[0].a;
export const write = (_db, _key, value) => pool.query('UPDATE mine SET a = $1', [value]);`;
      const running = faultline('test', '--compose', 'compose.yaml', '--client', file('client.mjs', client));
      await expectRefusal(running, `tried to connect to 127.0.0.1:${PORT}`);
    });

    it('survives an application that overrides its environment', () =>
      expectRefusal(besideCopy({}, `set -a; . ./.env; ${COUNTER}`), REFUSAL));
  });
});
