import { expect, it } from 'vitest';
import type { Cluster } from '../../../src/control/cluster.js';
import { realClock } from '../../../src/time/clock.js';
import { LinkUse } from './link-use.js';

it('survives a search for connections that fails, and says why only when asked', async () => {
  const detours = async (): Promise<never> => Promise.reject(new Error('too many open files'));
  const cluster = { net: { stats: async () => [] }, detours } as unknown as Cluster;
  const links = await LinkUse.begin(cluster, realClock());
  await expect(links.seen()).rejects.toThrow('too many open files');
  await links[Symbol.asyncDispose]();
});
