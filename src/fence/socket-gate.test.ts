// @module-tag own-process
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { connect, Socket, type AddressInfo } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import type { Connection } from './places.js';
import { gateSockets } from './socket-gate.js';

/** A server on loopback behind a gate, which allows or refuses every connection. */
async function gatedServer(isOpen: boolean) {
  const server = createServer((_, response) => response.end('hello')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const seen = { port, connections: 0, asked: [] as Connection[] };
  server.on('connection', () => seen.connections++);
  const gate = gateSockets(() => (candidates) => {
    seen.asked.push(...candidates);
    if (!isOpen) throw new Error('closed');
    return candidates;
  });
  onTestFinished(() => {
    gate[Symbol.dispose]();
    server.close().closeAllConnections();
  });
  return seen;
}

it.each(['127.0.0.1', 'localhost', '127.1', '::ffff:7f00:1'])('stops a connection to %s', async (name) => {
  const seen = await gatedServer(false);
  await expect(once(connect(seen.port, name), 'connect')).rejects.toThrow('closed');
  expect(seen.asked).toContainEqual({ kind: 'tcp', host: '127.0.0.1', port: seen.port, name });
  expect(seen.connections).toBe(0);
});

it.each([
  ['a bare socket', (port: number) => new Socket().connect(port)],
  ['a socket that is written to at once', (port: number) => connect(port, '127.0.0.1').end('DROP')],
  ['a Unix socket', () => connect('/no/such.sock')],
  ['TLS', (port: number) => connectTls({ host: '127.0.0.1', port })],
  ['HTTP/2', (port: number) => connectHttp2(`http://127.0.0.1:${port}`)],
])('stops %s', async (_, open) => {
  const seen = await gatedServer(false);
  await expect(once(open(seen.port), 'connect')).rejects.toThrow('closed');
  expect(seen.connections).toBe(0);
});

it.each(['127.0.0.1', 'localhost'])('lets a request to %s go on once it is allowed', async (host) => {
  const seen = await gatedServer(true);
  const response = await fetch(`http://${host}:${seen.port}/`);
  expect(await response.text()).toBe('hello');
  expect(seen.asked).not.toEqual([]);
});
