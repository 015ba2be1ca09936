import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { freePort } from '../../clusters/host/sockets.js';
import { findProcess } from '../../clusters/shared/programs/process-table.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();
const COUNTER = `node ${join(import.meta.dirname, '../fixtures/started/counter.mjs')}`;
const TESTS = `export const tests = {
  votes: {
    actions: { vote: (api, id) => api.post('/' + id) },
    read: (api, id) => api.get('/' + id),
    always: (count, calls) => count >= calls.filter((call) => call.ok).length,
  },
};
// The tests read the files that the application writes there.
export const mayReach = ['.'];\n`;
const PASSWORD = 'vK7-mushroom-41';
const LONG = { tags: 'long' };
let projects = 0;

function project(files: Record<string, string> = {}) {
  const cwd = join(folder, `${++projects}`);
  mkdirSync(cwd);
  for (const [name, text] of Object.entries({ 'app.mjs': TESTS, ...files })) writeFileSync(join(cwd, name), text);
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const pids = (): number[] => (existsSync(join(cwd, 'pids')) ? read('pids').trim().split('\n').map(Number) : []);
  return {
    cwd,
    read,
    pids,
    survivors: () => pids().filter((pid) => (findProcess(pid)?.state ?? 'dead') !== 'dead'),
    results: () => JSON.parse(read('results/latest/results.json')) as StoredResults,
    run: (argv: readonly string[], env: Record<string, string> = {}, from = cwd) =>
      execa({ cwd: from, env: { FAULTLINE_PULL: 'never', ...env }, reject: false, all: true })`node ${BIN} ${argv}`,
  };
}

/** Stands for a server of the user's own. */
async function ownServer() {
  const server = { port: 0, connections: 0 };
  const listener = createServer((socket) => {
    server.connections++;
    socket.on('error', () => undefined).resume();
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void listener.close());
  server.port = (listener.address() as AddressInfo).port;
  return server;
}

describe('--start with --at', { timeout: 120_000 }, () => {
  async function argvFor(start: string, options = '--seed 1', port?: number): Promise<string[]> {
    const at = `http://127.0.0.1:${port ?? (await freePort())}`;
    return ['test', '--at', at, '--app', 'app.mjs', '--start', start, ...options.split(' ')];
  }

  it('kills and pauses a correct application, stores its log, and leaves no process', async () => {
    const { run, read, results, survivors } = project();
    const { exitCode, all } = await run(await argvFor(`STORE=file ${COUNTER}`));
    expect(exitCode, all).toBe(EXIT.valid);
    expect(results().faults.map(({ nemesis }) => nemesis)).toEqual(expect.arrayContaining(['kill', 'pause']));
    expect(read('results/latest/nodes/n1/log/app.log')).toContain('Counting votes.');
    expect(survivors()).toEqual([]);
  });

  it('finds the death of a worker beside the server', async () => {
    const worker = "import os, time\nwhile not os.path.exists('votes'): time.sleep(0.05)\n{}['job']\n";
    const { run } = project({ 'worker.py': worker });
    const { exitCode, all } = await run(await argvFor(`python3 worker.py & STORE=file ${COUNTER}`, '--nemesis none'));
    expect(all).toMatch(/app crashed.*KeyError: 'job'/);
    expect(exitCode).toBe(EXIT.invalid);
  });

  it('finds writes that are saved late, and replays that from another folder', LONG, async () => {
    const { run, cwd, pids } = project();
    const { exitCode, all } = await run(await argvFor(`STORE=late ${COUNTER}`));
    expect(exitCode, all).toBe(EXIT.invalid);
    const before = pids().length;
    const replay = await run(['replay', join(cwd, 'results/latest')], {}, folder);
    expect(replay.all).toContain(`is started in ${cwd}`);
    expect(pids().length).toBeGreaterThan(before);
  });

  it('does not kill an application that keeps its data in memory', LONG, async () => {
    const { exitCode, all } = await project().run(await argvFor(`STORE=memory ${COUNTER}`));
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).toMatch(/app was never killed/);
  });

  it('is INVALID if an application exits without a fault, unless its file declares that', async () => {
    const server = `node ${join(import.meta.dirname, '../fixtures/started/exits-late.mjs')}`;
    const test = async (more: string) => {
      const { run } = project({ 'app.mjs': `${TESTS} export const neverKill = ['app'], settleMs = 10_000${more};` });
      return await run(await argvFor(server, '--nemesis none --time 1s --seed 1'));
    };
    expect((await test('')).all).toMatch(/INVALID +app exited with exit code 1/);
    const { exitCode, all } = await test(", ignoredLogPatterns = ['exit code 1']");
    expect(all).toContain('app exited during the run');
    expect(exitCode, all).toBe(EXIT.valid);
  });

  async function expectNoProcessAfter(signal: NodeJS.Signals): Promise<void> {
    const { run, pids, survivors } = project();
    const running = run(await argvFor(`STORE=file ${COUNTER}`, '--nemesis none'));
    await expect.poll(pids, { timeout: 60_000 }).toHaveLength(2);
    running.kill(signal);
    await running;
    await expect.poll(survivors, { timeout: 20_000 }).toEqual([]);
  }

  it('leaves no process if faultline is killed', () => expectNoProcessAfter('SIGKILL'));
  it('leaves no process after Ctrl-C', LONG, () => expectNoProcessAfter('SIGINT'));

  it('starts nothing if the address is taken', async () => {
    const { run, pids } = project();
    const { exitCode, all } = await run(await argvFor(`STORE=file ${COUNTER}`, '--seed 1', (await ownServer()).port));
    expect(exitCode, all).toBe(EXIT.usage);
    expect(all).toContain('something already answers');
    expect(pids()).toEqual([]);
  });

  it.each([
    ['exits', `node -e 'throw new Error("no " + "config")'`, '', /exited with exit code 1[^]*Error: no config/],
    ['stays silent', 'echo compiling; sleep 60', 'export const startMs = 1000;', /did not answer[^]*compiling/],
    ['is not prepared', 'sleep 60', "export const prepare = 'echo no-table; exit 3';", /prepare: .* exit code 3/],
  ])('quotes the log of a command that %s', async (_, start, exports, message) => {
    const { exitCode, all } = await project({ 'app.mjs': TESTS + exports }).run(await argvFor(start));
    expect(exitCode, all).toBe(EXIT.usage);
    expect(all).toMatch(message);
  });
});

describe.skipIf(obstacle !== undefined)(`--start with --compose${skipped}`, { timeout: 300_000 }, () => {
  const PREPARED = `${TESTS}export const prepare = 'MIGRATES=1 ${COUNTER} --migrate';`;
  const urlAt = (port: number): string => `postgres://postgres:${PASSWORD}@localhost:${port}/postgres`;

  interface Variant {
    readonly env?: Record<string, string>;
    /** The addresses that the application has in its code. */
    readonly fixed?: { readonly url: string; readonly port?: number };
    readonly options?: string;
  }

  async function test(port: number, tests: string, { env, fixed, options = '--time 5s --nemesis none' }: Variant) {
    const images = await composeImages();
    const db = { image: images['POSTGRES_IMAGE'], environment: { POSTGRES_PASSWORD: PASSWORD } };
    const made = project({
      'compose.yaml': JSON.stringify({ services: { db: { ...db, ports: [`127.0.0.1:${port}:5432`] } } }),
      '.env': `DATABASE_URL=${urlAt(port)}\n`,
      'app.mjs': tests,
      'fixed.json': JSON.stringify(fixed ?? {}),
    });
    const argv = ['test', '--compose', 'compose.yaml', '--app', 'app.mjs', '--start', COUNTER, ...options.split(' ')];
    return { ...made, ...(await made.run(argv, { STORE: 'postgres', ...env })) };
  }

  it("leads the application past the user's server to the copy, and injects faults between them", async () => {
    const own = await ownServer();
    const { exitCode, all, results, survivors } = await test(own.port, PREPARED, { options: '--time 12s --seed 1' });
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).toContain('DATABASE_URL → {db}');
    expect(all).not.toContain(PASSWORD);
    expect(results().faults.map(({ nemesis }) => nemesis)).toContain('request');
    expect(own.connections).toBe(0);
    expect(survivors()).toEqual([]);
  });

  const UNENFORCED = `${TESTS}export const needsPrivileges = true;`;

  it("stops a migration that has the address of the user's server in its code", async () => {
    const own = await ownServer();
    const { exitCode, all } = await test(own.port, TESTS, { fixed: { url: urlAt(own.port) }, env: { MIGRATES: '1' } });
    expect(exitCode, all).toBe(EXIT.usage);
    expect(all).toContain(`has tried to connect to localhost:${own.port}`);
    expect(own.connections).toBe(0);
  });

  it("runs no migration that it cannot keep from the user's server", async () => {
    const tests = `${UNENFORCED} export const prepare = 'touch migrated';`;
    const { exitCode, all, cwd } = await test((await ownServer()).port, tests, {});
    expect(exitCode, all).toBe(EXIT.usage);
    expect(all).toContain('cannot keep prepare from writing there');
    expect(existsSync(join(cwd, 'migrated'))).toBe(false);
  });

  it('finds a race of an application that has both its ports in its code', LONG, async () => {
    const port = await freePort();
    const fixed = { url: urlAt(port), port: await freePort() };
    const { exitCode, all } = await test(port, PREPARED, { fixed, env: { IS_RACY: '1' } });
    expect(exitCode, all).toBe(EXIT.invalid);
  });

  it('refuses an application that does not use the copy, before its first write', LONG, async () => {
    const { exitCode, all, cwd } = await test(await freePort(), TESTS, { env: { STORE: 'file' } });
    expect(exitCode, all).toBe(EXIT.usage);
    expect(all).toContain('without connecting to the copy of db');
    expect(existsSync(join(cwd, 'votes'))).toBe(false);
  });
});
