import { expect, it, vi } from 'vitest';
import { ownershipOn } from '../../runner/registry/cluster-facts.js';
import { MEBIBYTE, type ClientAdapter, type Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { heedingQuota } from './quota.js';

const { signal } = new AbortController();
const node = { name: 'n1' } as Node;

/** The sizes are in mebibytes. */
function serverWith(used: number, limit: number, provider = 'at') {
  const usage = { used: used * MEBIBYTE, limit: limit * MEBIBYTE };
  const setup = vi.fn();
  const inner = { setup, open: async () => ({ invoke: async () => ({ type: 'ok' }) }) } as unknown as ClientAdapter;
  const client = heedingQuota(inner, { setting: 'quota', usageAt: async () => usage });
  const run = testRun({
    cluster: { provider, ownership: ownershipOn(provider), nodes: [node] },
  });
  const start = async () => {
    await client.setup?.(run, signal);
    return client.open({ node, process: 0, thread: 0 }, run, signal);
  };
  return { usage, setup, start };
}

it.each([
  [91, 100],
  [3.5, 4],
  [2000, 2048],
])('writes nothing if %d of %d MiB are in use', async (used, limit) => {
  const { start, setup } = serverWith(used, limit);
  await expect(start()).rejects.toThrow(`${used} of ${limit} MiB are in use`);
  expect(setup).not.toHaveBeenCalled();
});

it.each([
  [1900, 2048, 'at'],
  [5, 0, 'at'],
  [5, -1, 'kube'],
  [5, NaN, 'at'],
  [4, 4, 'compose'],
])('accepts %d of %d MiB with --%s', async (...server) => {
  const { start, setup } = serverWith(...server);
  await start();
  expect(setup).toHaveBeenCalledOnce();
});

it('ends the run if the server fills up', async () => {
  const { start, usage } = serverWith(1, 100);
  const client = await start();
  usage.used = 95 * MEBIBYTE;
  await vi.waitFor(() => expect(client.invoke({ f: 'write', value: 1 }, signal)).rejects.toThrow('95 of 100 MiB'));
});
