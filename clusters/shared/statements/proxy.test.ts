import { X509Certificate } from 'node:crypto';
import { on, once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Endpoint, Statement, StatementGate } from '../../../src/internal.js';
import { freePorts } from '../../../systems/shared/testing/free-ports.js';
import { throwawayCertificate } from './certificate.js';
import { StatementProxy, type ProxiedDatabase } from './proxy.js';
import { ignore } from './sockets.js';
import * as pg from './testing/postgres.js';
import { command } from './testing/redis.js';
import { acceptTls, connectTls } from './tls.js';

const HOST = '127.0.0.1';
const GET = command('GET', 'k');
const CUTS: StatementGate = { sent: async () => {}, answered: async () => 'cut' };

/** A database whose connections the test answers itself. */
async function listen(port = 0) {
  const server = createServer({ allowHalfOpen: true }, own);
  const sockets = on(server, 'connection');
  onTestFinished(() => void server.close());
  await once(server.listen(port, HOST), 'listening');
  const next = async (): Promise<Socket> => ((await sockets.next()).value as [Socket])[0];
  return { target: { host: HOST, port: (server.address() as AddressInfo).port }, next };
}

function own(socket: Socket): Socket {
  onTestFinished(() => void socket.destroy());
  return socket.on('error', ignore);
}

const dial = (address: Endpoint): Socket => own(connect({ ...address, allowHalfOpen: true }));
const received = async (socket: Socket): Promise<unknown> => (await once(socket, 'data'))[0];
const failure = async (socket: Socket) => ((await once(socket.resume(), 'error'))[0] as NodeJS.ErrnoException).code;
const attempt = (address: Endpoint) =>
  once(dial(address), 'connect').then(
    () => 'connected',
    ({ code }: NodeJS.ErrnoException) => code,
  );

async function open(target: Endpoint, options: Partial<ProxiedDatabase> = {}) {
  const proxy = new StatementProxy({ idPrefix: 'n1-' });
  onTestFinished(() => proxy[Symbol.asyncDispose]());
  const listen = { host: HOST, port: 0 };
  const address = await proxy.open({ database: 'db', protocol: 'redis', listen, target, endsTls: true, ...options });
  return { proxy, address };
}

async function connected(options: Partial<ProxiedDatabase> = {}) {
  const { target, next } = await listen();
  const { proxy, address } = await open(target, options);
  return { proxy, address, next, client: dial(address), server: await next() };
}

describe('the proxy', () => {
  it('says who sent a statement', async () => {
    const { proxy, client } = await connected({ nodeOf: (address) => (address === HOST ? 'n2' : undefined) });
    const seen: Statement[] = [];
    await proxy.watch({ ...CUTS, sent: async (statement) => void seen.push(statement) });
    client.write(GET);
    const origin = { id: 'n1-1', connection: 'n1-1', database: 'db', protocol: 'redis', node: 'n2' };
    await expect.poll(() => seen).toEqual([{ ...origin, text: 'GET', values: ['k'] }]);
  });

  it('passes on a half-close after an unfinished message', async () => {
    const { proxy, client, server } = await connected();
    await proxy.watch(CUTS);
    client.end('*1');
    expect(String(await received(server))).toBe('*1');
    await expect.poll(() => server.readableEnded).toBe(true);
    server.end('-ERR');
    expect(await text(client)).toBe('-ERR');
  });

  it.for(['client', 'server'] as const)('passes on a reset by the %s', async (side) => {
    const sockets = await connected();
    sockets.client.write(GET);
    await received(sockets.server);
    sockets[side].resetAndDestroy();
    expect(await failure(sockets[side === 'client' ? 'server' : 'client'])).toBe('ECONNRESET');
  });

  it('resets both sides at a cut', async () => {
    const { proxy, client, server } = await connected();
    await proxy.watch(CUTS);
    client.write(GET);
    await received(server);
    server.write('+1\r\n');
    expect(await Promise.all([failure(client), failure(server)])).toEqual(['ECONNRESET', 'ECONNRESET']);
    expect(client.bytesRead).toBe(0);
  });

  it('ends TLS if the database accepts a plain login, and resets under TLS too', async () => {
    const { proxy, client, server, next } = await connected({ protocol: 'postgres' });
    await proxy.watch(CUTS);
    client.write(pg.TLS_REQUEST);
    await received(server);
    server.write('S');
    const firstEnded = once(acceptTls(server).resume(), 'end');
    await received(client);
    const secured = connectTls(client).on('error', ignore);
    secured.write(Buffer.concat([pg.STARTUP, pg.query('COMMIT')]));
    const probe = await next();
    probe.write(pg.LOGGED_IN);
    const plain = await next();
    await Promise.all([firstEnded, received(plain)]);
    plain.write(Buffer.concat([pg.LOGGED_IN, pg.ready()]));
    await received(secured);
    plain.write(Buffer.concat([pg.complete('COMMIT'), pg.ready()]));
    expect(await failure(secured)).toBe('ECONNRESET');
    expect(await proxy.obstacles()).toEqual([]);
  });

  it('passes on a half-close that comes before it has decided to end TLS', async () => {
    const { client, server, next } = await connected({ protocol: 'postgres' });
    client.write(pg.TLS_REQUEST);
    await received(server);
    server.write('S');
    await received(client);
    await once(client.end(), 'finish');
    const probe = await next();
    await received(probe);
    probe.write(pg.LOGGED_IN);
    const plain = (await next()).resume();
    await expect.poll(() => plain.readableEnded).toBe(true);
    plain.end();
    await expect.poll(() => client.resume().readableEnded).toBe(true);
  });

  it('stops reading behind a held statement, and loses nothing', async () => {
    const { proxy, client, server } = await connected();
    let reported = 0;
    const watching = await proxy.watch({ ...CUTS, sent: () => new Promise(() => reported++) });
    const megabyte = command('SET', 'k', 'x'.repeat(1_000_000));
    for (let i = 0; i < 40; i++) client.write(megabyte);
    await expect.poll(() => reported).toBe(4);
    // This takes many turns of the event loop, in which the proxy could read on.
    for (let i = 0; i < 20; i++) await connected();
    expect(reported).toBe(4);
    await watching[Symbol.asyncDispose]();
    server.resume();
    await expect.poll(() => server.bytesRead).toBe(40 * megabyte.length);
  });

  it('refuses connections as long as the database does', async () => {
    const [port = 0, entrance = 0] = await freePorts(2);
    const { address } = await open({ host: HOST, port }, { listen: { host: HOST, port: entrance } });
    expect(await failure(dial(address))).toBe('ECONNRESET');
    expect(await attempt(address)).toBe('ECONNREFUSED');
    await listen(port);
    await expect.poll(() => attempt(address)).toBe('connected');
  });

  it('can refuse connections from the beginning', async () => {
    const [port = 0, entrance = 0] = await freePorts(2);
    const { address } = await open(
      { host: HOST, port },
      { listen: { host: HOST, port: entrance }, waitsForTarget: true },
    );
    expect(await attempt(address)).toBe('ECONNREFUSED');
    await listen(port);
    await expect.poll(() => attempt(address)).toBe('connected');
  });

  it('closes its port and its connections when it is disposed', async () => {
    const { proxy, address, client, server } = await connected();
    client.write(GET);
    await received(server);
    const failed = failure(client);
    await proxy[Symbol.asyncDispose]();
    expect([await failed, await attempt(address)]).toEqual(['ECONNRESET', 'ECONNREFUSED']);
  });

  it('makes a certificate that has signed itself', () => {
    const certificate = new X509Certificate(throwawayCertificate().cert);
    expect(certificate.verify(certificate.publicKey)).toBe(true);
  });
});
