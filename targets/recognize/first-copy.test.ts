import { existsSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import type { Cluster } from '../../src/control/cluster.js';
import type { ClusterProvider, ProvisionRequest } from '../../src/control/provider.js';
import type { CliContext } from '../../runner/shared/context.js';
import { EarlyStart } from './early-start.js';
import { FirstCopy } from './first-copy.js';

const INSTANCES = [{ service: 'kv', label: 'kv', hasClients: true }];
const CRASH = { node: 'n1', code: 1, signal: null, tail: '' };

/** A copy that was prepared for kills, and has logged a line. */
async function kept(state: Partial<Cluster> = {}) {
  const remove = vi.fn(async () => undefined);
  const handOver = vi.fn(async () => ({}) as Cluster);
  const cluster = { handOver, unexpectedExits: () => [], [Symbol.asyncDispose]: remove, ...state } as Cluster;
  const provision = vi.fn(async (_: ProvisionRequest) => cluster);
  const start = new EarlyStart();
  const { signal } = new AbortController();
  await start.provision({ provision } as unknown as ClusterProvider, { nodeCount: 1, laterNeeds: ['kill'], signal });
  const [request] = provision.mock.calls[0] as [ProvisionRequest];
  request.log('the job has finished');
  const err = vi.fn<(text: string) => void>();
  const copy = new FirstCopy({ err, environment: {}, terminal: false } as unknown as CliContext);
  copy.keep(start, INSTANCES);
  return { copy, request, remove, handOver, said: () => err.mock.calls.join('') };
}

it('starts the copy with the proxies that its run will want', async () => {
  const provision = vi.fn(async (_: ProvisionRequest) => ({ [Symbol.asyncDispose]: vi.fn() }) as unknown as Cluster);
  const start = new EarlyStart();
  const request = { nodeCount: 1, deployment: { tapsStatements: true }, signal: new AbortController().signal };
  await start.provision({ provision } as unknown as ClusterProvider, request);
  await start.remove();
  expect(provision).toHaveBeenCalledWith(expect.objectContaining({ tapsStatements: true }));
});

it('gives the copy to one run, with its ID, clock and log', async () => {
  const { copy, request, remove, handOver } = await kept();
  const offered = await copy.offer(INSTANCES, ['kill']);
  expect(offered?.runId).toBe(request.runId);
  expect(offered?.clock).toBe(request.clock);
  const lines: string[] = [];
  const run = { ...request, runDir: '/run', log: (line: string) => void lines.push(line) };
  await offered?.provision(run);
  request.log('a later line');
  expect(handOver).toHaveBeenCalledWith(run);
  expect(lines.join('\n')).toMatch(/^taking over .*\nthe job has finished .*\na later line$/);
  expect(existsSync(request.runDir)).toBe(false);

  expect(await copy.offer(INSTANCES, ['kill'])).toBeUndefined();
  await copy[Symbol.asyncDispose]();
  expect(remove).not.toHaveBeenCalled();
});

it('removes a copy whose run has ended before it took it', async () => {
  const { copy, request, remove } = await kept();
  await copy.offer(INSTANCES, ['kill']);
  await copy[Symbol.asyncDispose]();
  expect(remove).toHaveBeenCalledOnce();
  expect(existsSync(request.runDir)).toBe(false);
});

it('removes the copy before a run that was planned from another', async () => {
  const { copy, remove, said } = await kept();
  expect(await copy.offer([...INSTANCES], ['kill'])).toBeUndefined();
  expect(remove).toHaveBeenCalledOnce();
  expect(said()).toBe('');
  expect(copy.isWanted).toBe(false);
});

it.each<[Partial<Cluster>, ProvisionRequest['needs'], string]>([
  [{}, ['kill', 'power-loss'], 'prepared for other faults'],
  [{ unexpectedExits: () => [CRASH] }, ['kill'], 'has ended'],
  [{ lost: AbortSignal.abort() }, ['kill'], 'has ended'],
])('replaces a copy that is not as good as a new one (%#)', async (state, needs, why) => {
  const { copy, remove, said } = await kept(state);
  expect(await copy.offer(INSTANCES, needs)).toBeUndefined();
  expect(remove).toHaveBeenCalledOnce();
  expect(said()).toContain(why);
});

it('reports a failed removal, and goes on', async () => {
  const { copy, said } = await kept({ [Symbol.asyncDispose]: () => Promise.reject(new Error('volume is in use')) });
  await copy.remove();
  expect(said()).toMatch(/volume is in use.*faultline clean/);
});
