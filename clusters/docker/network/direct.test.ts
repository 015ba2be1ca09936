import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { isDirect } from './direct.js';

it("uses an address that answers only if the route to it leads into the node's bridge", async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const bridgeAt = (address: string) => ({ bridge: [{ address }] as NetworkInterfaceInfo[] });
  expect(await isDirect(endpoint, 'bridge', {})).toBe(false);
  expect(await isDirect(endpoint, 'bridge', bridgeAt('192.0.2.1'))).toBe(false);
  expect(await isDirect(endpoint, 'bridge', bridgeAt('127.0.0.1'))).toBe(true);
});
