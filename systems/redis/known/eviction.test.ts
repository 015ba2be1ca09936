import { describe, expect, it } from 'vitest';
import { ownershipOn } from '../../../runner/registry/cluster-facts.js';
import type { Node } from '../../../src/internal.js';
import { realClock } from '../../../src/time/clock.js';
import { EvictionWatch } from './eviction.js';

const node = { name: 'n1' } as Node;
const { signal } = new AbortController();

/** Watches a server whose memory is given in megabytes. Time passes only through `state.seconds`. */
function watching(provider: string, policy: string, max: number, used: number, expires = 0) {
  const state = { used, evicted: 0, seconds: 0, looks: 0 };
  const clock = Object.create(realClock(), { now: { value: () => state.seconds * 1e9 } }) as ReturnType<
    typeof realClock
  >;
  const watch = new EvictionWatch({ clock, cluster: { ownership: ownershipOn(provider) } }, async () => {
    state.looks++;
    const memory = { maxmemory: max * 2 ** 20, used_memory: state.used * 2 ** 20, maxmemory_policy: policy };
    const fields = {
      ...memory,
      evicted_keys: state.evicted,
      db0: 'keys=9,expires=0',
      db3: `keys=9,expires=${expires}`,
    };
    return new Map(Object.entries(fields).map(([name, value]) => [name, String(value)]));
  });
  return { state, start: () => watch.start([node], signal), check: () => watch.check(node, signal) };
}

describe.each(['at', 'attach'])('--%s', (provider) => {
  it.each([
    ['allkeys-lru', 4, 4, 0],
    ['allkeys-random', 50, 1, 0],
    ['allkeys-lfu', 4000, 2500, 0],
    ['volatile-ttl', 100, 99, 1],
  ])('refuses %s with %d MB, of which %d are used', async (...server) => {
    await expect(watching(provider, ...server).start()).rejects.toThrow(/evict your keys.*Nothing was written/);
  });

  it.each([
    ['noeviction', 4, 4, 1],
    ['allkeys-lru', 0, 4, 1],
    ['allkeys-lru', 256, 20, 1],
    ['volatile-lru', 4, 3, 0],
  ])('accepts %s with %d MB, of which %d are used', async (...server) => {
    await expect(watching(provider, ...server).start()).resolves.toBeUndefined();
  });

  it('stops when others fill the server', async () => {
    const { state, start, check } = watching(provider, 'allkeys-lru', 256, 20);
    await start();
    await Promise.all([check(), check(), check()]);
    expect(state.looks).toBe(2);
    Object.assign(state, { used: 200, seconds: 1 });
    await expect(check()).rejects.toThrow('stopped before it could make n1 evict your keys: it now has 56 MB free');
  });
});

it('ends the run in a copy with the first answer after an eviction', async () => {
  const { state, start, check } = watching('compose', 'allkeys-lru', 2, 1.9);
  await start();
  await check();
  state.evicted = 1;
  await expect(check()).rejects.toMatchObject({
    exitCode: 254,
    message: expect.stringContaining('evicts keys') as string,
  });
});

it('leaves a copy alone that cannot evict the keys of a run', async () => {
  const { state, start, check } = watching('compose', 'volatile-lru', 2, 2, 5);
  state.evicted = 1;
  await start();
  await check();
  expect(state.looks).toBe(1);
});
