import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../sockets.js';
import type { Variables } from '../variables.js';
import { chooseSettings } from './choose.js';
import { openDetour } from './detour.js';

/** This spelling of 127.0.0.1 passes for the name of another machine. */
const REMOTE = '127.1';

const greeting = (capabilities: string) => (socket: Socket) =>
  socket.write(Buffer.from(`\x4a\0\0\0\n11.4.2-MariaDB\0\x07\0\0\0saltsalt\0${capabilities}`, 'latin1'));
const answering = (question: string, answer: string) => (socket: Socket) =>
  socket.on('data', (bytes: Buffer) => (bytes.includes(question, 0, 'latin1') ? socket.write(answer) : socket.end()));
const SERVERS = {
  mysql: greeting('\xff\xf7'),
  mysqlWithTls: greeting('\xff\xff'),
  postgres: answering('\x04\xd2\x16\x2f', 'N'),
  postgresWithTls: answering('\x04\xd2\x16\x2f', 'S'),
  redis: answering('PING', '-NOAUTH Authentication required.\r\n'),
  mail: (socket: Socket) => socket.write('220 ready\r\n'),
};

async function serve(kind: keyof typeof SERVERS): Promise<number> {
  const server = createServer((socket) => SERVERS[kind](socket.on('error', () => undefined).resume()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** The proxies get the ports 1, 2 and so on. */
async function detour(startEnv: Variables, line = 'x') {
  const opened: object[] = [];
  const proxy = { open: async (options: object) => ({ host: '127.0.0.1', port: opened.push(options) }) };
  const folder = import.meta.dirname;
  const choice = chooseSettings({ line, folder, settings: [] }, startEnv);
  return { ...(await openDetour(proxy, choice, { line, folder, env: startEnv })), opened };
}

describe('the detour through the proxy', () => {
  it.each([
    ['mysql', 'MySQL'],
    ['postgres', 'PostgreSQL'],
    ['redis', 'Redis'],
  ] as const)('asks a server of %s what it is, and keeps the name localhost', async (protocol, database) => {
    const port = await serve(protocol);
    const { command, opened } = await detour({ DB_HOST: 'localhost', DB_PORT: String(port) });
    expect(opened).toMatchObject([{ database, protocol, target: { host: 'localhost', port }, endsTls: true }]);
    expect(command?.env).toEqual({ DB_HOST: 'localhost', DB_PORT: '1' });
  });

  it('has one proxy for each server, and tells two of a kind apart', async () => {
    const [first, second] = [await serve('redis'), await serve('redis')];
    const urlOf = (port: number): string => `redis://127.0.0.1:${port}`;
    const { command, opened } = await detour({ A: `${urlOf(first)}/0`, B: `${urlOf(first)}/1`, C: urlOf(second) });
    expect(opened).toMatchObject([{ database: `Redis ${first}` }, { database: `Redis ${second}` }]);
    expect(command?.env).toEqual({ A: `${urlOf(1)}/0`, B: `${urlOf(1)}/1`, C: urlOf(2) });
  });

  it('rewrites the words of the command in place', async () => {
    const [sql, redis] = [await serve('mysql'), await serve('redis')];
    const lineOf = (a: number, b: number): string =>
      `DB_PORT=${a} DB_HOST='localhost' api --cache="redis://:$SECRET@localhost:${b}/0" & wait-on localhost:5432`;
    const { command } = await detour({}, lineOf(sql, redis));
    expect(command).toMatchObject({ line: lineOf(1, 2), env: {} });
  });

  it.each([
    ['postgres', 'postgres://me:x@HOST/shop'],
    ['postgresWithTls', 'postgres://me:x@HOST/shop?sslmode=disable'],
    ['mysql', 'mysql://HOST/shop'],
    ['redis', 'redis://HOST'],
  ] as const)('leads to %s on another machine with %s', async (kind, url) => {
    const { command, opened } = await detour({ STORE: url.replace('HOST', `${REMOTE}:${await serve(kind)}`) });
    expect(opened).toMatchObject([{ target: { host: REMOTE }, endsTls: false }]);
    expect(command?.env).toEqual({ STORE: url.replace('HOST', '127.0.0.1:1') });
  });

  it.each([
    ['postgresWithTls', REMOTE, 'offers TLS'],
    ['mysqlWithTls', REMOTE, 'offers TLS'],
    ['mysql', REMOTE, 'another server has that port'],
    ['mail', 'localhost', 'does not answer like'],
  ] as const)('leaves %s at %s alone', async (kind, host, why) => {
    const result = await detour({ DB_HOST: host, DB_PORT: String(await serve(kind)) });
    expect(result).toEqual({ command: undefined, opened: [], obstacles: [expect.stringContaining(why)] });
  });

  it('leaves an address alone at which the command may start a server', async () => {
    const { command, obstacles } = await detour({ REDIS_URL: `redis://127.0.0.1:${await freePort()}` });
    expect(command).toBeUndefined();
    expect(obstacles).toEqual([expect.stringContaining('nothing answered')]);
  });
});
