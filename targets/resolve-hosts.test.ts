import dns from 'node:dns';
import { expect, it } from 'vitest';
import { ownershipOn } from '../runner/registry/cluster-facts.js';
import type { Node } from '../src/internal.js';
import { resolveHosts } from './resolve-hosts.js';

it.each([
  ['compose', '127.0.9.1'],
  ['at', '127.0.0.1'],
])('with --%s, the name of a node resolves to %s', async (provider, address) => {
  const node = { instance: { hosts: () => ['localhost', '127.0.9.1'] } } as unknown as Node;
  using _hosts = resolveHosts({ provider, ownership: ownershipOn(provider), nodes: [node] });
  expect(await dns.promises.lookup('localhost', 4)).toMatchObject({ address });
});
