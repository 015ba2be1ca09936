import { expect, it } from 'vitest';
import { splitIntoClusters } from './split.js';

/** The letter is a server's cluster. Those with a 1 are primaries; in the cluster `e`, every member works alone. */
const isCluster = async (services: readonly string[]): Promise<boolean> =>
  new Set(services.map(([letter]) => letter)).size === 1 && services.some((name) => /^e|1$/.test(name));

it.each([
  ['a1 b1', 'a1 b1'],
  ['a2 b1 a1 a3', 'b1 a1+a2+a3'],
  ['e1 a1 e2', 'e1+e2 a1'],
  ['a1+a2 b1', 'a1+a2 b1'],
  // One cluster, a replica without its primary, and servers that should be one cluster but are not.
  ['a1 a2', undefined],
  ['a1 b1 c2', undefined],
  ['a1+b1 c1 d1', undefined],
])('splits %s into %s', async (servers, expected) => {
  const parts = servers.split(' ').map((part) => part.split('+'));
  const clusters = await splitIntoClusters(parts, isCluster);
  expect(clusters?.map((cluster) => cluster.join('+')).join(' ')).toBe(expected);
});
