import type { NetworkInterfaceInfo } from 'node:os';
import { expect, it } from 'vitest';
import { namingClients } from './endpoints.js';

it("names the clients' address if the network's bridge is on this machine", () => {
  const bridge = [
    { family: 'IPv6', address: 'fe80::1' },
    { family: 'IPv4', address: '192.0.2.1' },
  ] as NetworkInterfaceInfo[];
  const interfaces = { 'br-0123456789ab': bridge };
  expect(namingClients('0123456789abcdef', interfaces)?.at(-1)).toMatch(/^echo 192\.0\.2\.1 \S+ >> \/etc\/hosts$/);
  expect(namingClients('fedcba9876543210', interfaces)).toBeUndefined();
});
