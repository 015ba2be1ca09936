import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, expect, it } from 'vitest';
import type { Endpoint } from '../../../src/internal.js';
import { Multiplexer, SOCKET_OPTIONS } from './multiplexer.js';

const servers: Server[] = [];
afterAll(() => servers.forEach((server) => server.close()));

async function serve(onSocket: (socket: Socket) => void): Promise<Endpoint> {
  const server = createServer(SOCKET_OPTIONS, (socket) => onSocket(socket.on('error', () => undefined)));
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

const [there, back] = [new PassThrough(), new PassThrough()];
const near = new Multiplexer(back, there, 'near');
new Multiplexer(there, back, 'far');
const dial = async (target: Endpoint): Promise<Socket> => connect(await serve((socket) => near.open(socket, target)));

it('keeps connections apart, and carries the answer to one that is half closed', async () => {
  const echo = await serve((socket) => socket.pipe(socket));
  const deaf = await dial(await serve(() => undefined));
  deaf.on('error', () => undefined).write(randomBytes(2 ** 23));
  const isEchoed = async (bytes: Buffer): Promise<boolean> =>
    (await buffer((await dial(echo)).end(bytes))).equals(bytes);
  expect(await Promise.all([0, 1, 2 ** 20].map((size) => isEchoed(randomBytes(size))))).toEqual([true, true, true]);
  deaf.destroy();
});

it('passes on a reset', async () => {
  const socket = await dial(await serve((accepted) => accepted.once('data', () => accepted.resetAndDestroy())));
  socket.write('request');
  await expect(buffer(socket)).rejects.toMatchObject({ code: 'ECONNRESET' });
});

it('tells whether the far end can connect', async () => {
  const endpoint = await serve((socket) => socket.destroy());
  expect(await near.probe(endpoint)).toBeUndefined();
  await once((servers.pop() as Server).close(), 'close');
  expect(await near.probe(endpoint)).toContain('ECONNREFUSED');
});

it('ends all that waits, and all that follows, if its input breaks off within a message', async () => {
  const input = new PassThrough();
  const broken = new Multiplexer(input, new PassThrough(), 'near');
  const entrance = await serve((socket) => broken.open(socket, entrance));
  const probing = broken.probe(entrance);
  input.end('[1,"data","aGFsZiBv');
  expect(await probing).toBe('the tunnel has closed');
  expect(await broken.probe(entrance)).toBe('the tunnel has closed');
  await expect(buffer(connect(entrance))).rejects.toMatchObject({ code: 'ECONNRESET' });
});
