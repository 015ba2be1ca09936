import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { within, type Endpoint, type KnownDatabase } from '../../src/internal.js';
import { identify, isServing } from './handshakes.js';

async function serve(onSocket: (socket: Socket) => void): Promise<Endpoint> {
  const server = createServer((socket) => onSocket(socket.on('error', () => undefined))).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

const answering = (text: string) => (socket: Socket) => void socket.on('data', () => socket.end(text));

/** Time passes only while a server is silent. */
function silent(socket: Socket): void {
  socket.resume();
  vi.advanceTimersByTime(1000);
}

function inTurn(...reactions: ((socket: Socket) => void)[]) {
  return (socket: Socket) => reactions.shift()?.(socket);
}

it.each<[string, boolean, (socket: Socket) => void]>([
  ['answers', true, answering('HTTP/1.0 200 OK\r\n\r\n')],
  ['hangs up on a foreign request', true, inTurn(answering(''), silent)],
  ['hangs up on everyone', false, (socket) => socket.destroy()],
  ['has no server to forward to', false, answering('HTTP/1.1 503 Service Unavailable\r\n\r\n')],
  ['reads nothing yet', false, silent],
])('a server that %s is serving: %s', async (_, expected, onSocket) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  expect(await isServing(await serve(onSocket), within(1000))).toBe(expected);
});

it('tries the next handshake while one is unanswered, and none after the right one', async () => {
  const tried: string[] = [];
  let answer: (isIt: boolean) => void = () => undefined;
  const candidate = (name: string, recognizes: () => Promise<boolean>) =>
    ({ names: [name], recognizes: () => (tried.push(name), recognizes()) }) as unknown as KnownDatabase;
  const slow = candidate('slow', () => new Promise((resolve) => (answer = resolve)));
  const next = candidate('next', () => (answer(true), new Promise(() => undefined)));
  const last = candidate('last', async () => true);
  expect(await identify(await serve(answering('')), [slow, next, last], within(60_000))).toBe(slow);
  expect(tried).toEqual(['slow', 'next']);
});
