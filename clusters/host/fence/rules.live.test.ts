import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type ListenOptions } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Deployment } from '../../../src/index.js';
import { freePort } from '../sockets.js';
import { UsersEngine } from './engine.js';
import { Permissions } from './permissions.js';
import type { Place } from './places.js';
import { Rules, type Bounds } from './rules.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'rules-')));
afterAll(() => rmSync(folder, { recursive: true }));
const NO_BOUNDS: Bounds = { closed: { local: [], remote: [] }, relays: [], published: [], paths: [] };
const WEB = 'HTTP/1.1 404 Not Found\r\n\r\n';
const ENGINE = 'HTTP/1.0 200 OK\r\nApi-Version: 1.41\r\nDocker-Experimental: false\r\n\r\n';
const SQLITE = 'SQLite format 3\0';

interface Variant {
  /** Null stands for a run without a copy. */
  readonly bounds?: Partial<Bounds> | null;
  readonly deployment?: Deployment;
  /** Whether what the test has made belongs to the run, and not to the user. */
  readonly isOurs?: boolean;
}

async function rule(attempt: Place, { bounds, deployment = {}, isOurs = false }: Variant = {}) {
  const origin = vi.spyOn(performance, 'timeOrigin', 'get').mockReturnValue(isOurs ? 1 : Infinity);
  const rules = new Rules({
    engine: await UsersEngine.find(),
    permissions: new Permissions(deployment, folder),
    ours: () => (isOurs ? [process.pid] : []),
    bounds: bounds === null ? undefined : { ...NO_BOUNDS, ...bounds },
  });
  return rules.rule(attempt).finally(() => origin.mockRestore());
}

async function serve(answer: string, options: ListenOptions = { host: '127.0.0.1', port: 0 }) {
  const seen = { connections: 0 };
  const server = createServer((socket) => {
    seen.connections++;
    socket.on('error', () => undefined).resume();
    socket.end(answer);
  });
  await once(server.listen(options), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return { seen, port, attempt: { kind: 'tcp', host: '127.0.0.1', port } as const };
}

function file(name: string, content = ''): Place {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return { kind: 'file', path };
}

describe('a connection to a port of this machine', () => {
  it.each([
    [WEB, 'outside'],
    ['220 mail ESMTP\r\n', 'outside'],
    [ENGINE, 'engine'],
    ['-ERR unknown command\r\n', 'withheld'],
    ['', 'withheld'],
  ])('whose server answers %j is ruled %s', async (answer, expected) => {
    expect(await rule((await serve(answer)).attempt)).toBe(expected);
  });

  it('does not touch the original, whatever it speaks', async () => {
    const { attempt, port, seen } = await serve(WEB, { host: '0.0.0.0', port: 0 });
    for (const host of [attempt.host, '127.0.0.2', '0.0.0.0'])
      expect(await rule({ ...attempt, host }, { bounds: { published: [port] } })).toBe('original');
    expect(seen.connections).toBe(0);
  });

  it('may go to a server of the run, but not to another one on the same port', async () => {
    const { attempt, port } = await serve('');
    const script = `require('net').createServer().listen(${port}, '127.0.0.2', () => console.log('up'))`;
    const original = spawn(process.execPath, ['-e', script]);
    onTestFinished(() => void original.kill());
    await once(original.stdout, 'data');
    const variant = { bounds: { published: [port] }, isOurs: true };
    expect(await rule(attempt, variant)).toBe('allowed');
    expect(await rule({ ...attempt, host: '127.0.0.2' }, variant)).toBe('original');
  });

  it('is no breach while nothing listens', async () => {
    const port = await freePort();
    expect(await rule({ kind: 'tcp', host: '127.0.0.1', port }, { bounds: { published: [port] } })).toBe('absent');
  });

  it('is allowed by mayReach, and without a copy', async () => {
    const { attempt, port, seen } = await serve('');
    expect(await rule(attempt, { deployment: { mayReach: [`localhost:${port}`] } })).toBe('allowed');
    expect(await rule(attempt, { bounds: null })).toBe('allowed');
    expect(seen.connections).toBe(0);
  });
});

describe.each([join(folder, 'socket'), `@faultline-${process.pid}`])('a connection to the socket %s', (path) => {
  const attempt = { kind: 'socket', path } as const;
  const listen = (answer: string) => serve(answer, { path: path.replace('@', '\0') });

  it('is allowed only if the run has made it, or the test file names it', async () => {
    const { seen } = await listen('');
    expect(await rule(attempt)).toBe('withheld');
    expect(await rule(attempt, { isOurs: true })).toBe('allowed');
    expect(await rule(attempt, { deployment: { mayReach: [path] } })).toBe('allowed');
    expect(seen.connections).toBe(0);
  });

  it.each([
    [ENGINE, 'engine'],
    ['', 'allowed'],
  ])('without a copy, if it answers %j, is ruled %s', async (answer, expected) => {
    await listen(answer);
    expect(await rule(attempt, { bounds: null })).toBe(expected);
  });
});

describe('a change of a file', () => {
  it('is withheld from a database and its journal, whatever their names', async () => {
    expect(await rule(file('shop', SQLITE))).toBe('withheld');
    expect(await rule(file('shop-wal'))).toBe('withheld');
  });

  it('is withheld from what a setting names', async () => {
    const bounds = { paths: [join(folder, 'level')] };
    expect(await rule(file('level/000001.log'), { bounds })).toBe('withheld');
    expect(await rule({ kind: 'file', path: folder }, { bounds })).toBe('withheld');
    expect(await rule(file('levels.log'), { bounds })).toBe('allowed');
  });

  it("is allowed for a tool's cache", async () => {
    expect(await rule(file('.cargo/.global-cache', SQLITE))).toBe('allowed');
  });

  it('is allowed for a database that the run has made, and without a copy', async () => {
    expect(await rule(file('new.db', SQLITE), { isOurs: true })).toBe('allowed');
    expect(await rule(file('new.db', SQLITE), { bounds: null })).toBe('allowed');
  });

  it.each<Deployment>([
    { mayReach: ['tests'] },
    { mayReach: ['./tests/own.db'] },
    { startEnv: { DB: 'tests/own.db' } },
    { startEnv: { DB: 'file:./tests/own.db?timeout=1' } },
    { startEnv: { DB: 'sqlite:///tests/own.db' } },
    { startEnv: { DB: `sqlite:///${folder}/tests/own.db` } },
  ])('is allowed by %j', async (deployment) => {
    expect(await rule(file('tests/own.db', SQLITE), { deployment })).toBe('allowed');
    expect(await rule(file('tests/own.db-journal'), { deployment })).toBe('allowed');
    expect(await rule(file('own.db', SQLITE), { deployment })).toBe('withheld');
  });
});
