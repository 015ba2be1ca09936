import type { Document } from 'mongodb';
import { afterEach, expect, it, vi } from 'vitest';
import type { FaultlineError, Node } from '../../../src/internal.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { Connections, type Hello } from '../connections.js';
import { knownMongodb } from '../known.js';

const { signal } = new AbortController();
const SHARDS = ['east', 'west'].map((name) => ({ name, set: name, copies: 1 }));
const SETTINGS = { account: 0, database: 'faultline', isReplicaSet: true, copies: 1, failover: false, w: 1 };
const ROUTER = { name: 'router', instance: { argv: [], env: {} } } as unknown as Node;
const RUN = testRun({
  id: 'x',
  system: { name: 'mongodb' },
  workload: 'set',
  cluster: { nodes: [ROUTER] },
});

/** A router at which every query finds a document, and the commands in `denied` are not authorized. */
function deploy(denied: readonly string[] = []) {
  const commands: Document[] = [];
  const found = { value: 1, min: { _id: '' }, shard: 'east' };
  vi.spyOn(Connections.prototype, 'hello').mockImplementation(async ({ name }) => ({ setName: name }) as Hello);
  vi.spyOn(Connections.prototype, 'at').mockReturnValue(async (command) => {
    const [name = ''] = Object.keys(command);
    commands.push(command);
    if (denied.includes(name)) throw new Error(`not authorized to execute ${name}`);
    return { cursor: { firstBatch: [found] } };
  });
  const settings = { ...SETTINGS, sharding: { routers: ['router'], shards: SHARDS } };
  return { commands, system: knownMongodb.system({ summary: '', settings }, () => true) };
}

afterEach(() => vi.restoreAllMocks());

it('counts only the keys that the load has written', async () => {
  const { system } = deploy();
  await system.client.setup?.(RUN, signal);
  await using client = await system.client.open({ node: ROUTER, process: 0, thread: 0 }, RUN, signal);
  for (const key of ['trial0', 'k1', 'k1', 'k3']) await client.invoke({ f: 'add', key, value: 1 }, signal);
  await client.invoke({ f: 'read', key: 'k0', value: null }, signal);
  const keysIn = async (name: string) =>
    (await system.status?.({ name } as Node, RUN, signal))?.groups?.[name]?.gauges?.['keys'];
  expect(await Promise.all(['east', 'west', 'config'].map(keysIn))).toEqual([0, 2, undefined]);
  await system.client.teardown?.(RUN);
});

it.each([
  [['split'], false],
  [['split', 'drop'], true],
])('tries to drop the collection if the setup is denied %j', async (denied, isLeft) => {
  const { system, commands } = deploy(denied);
  const error = (await system.client.setup?.(RUN, signal).catch((thrown: unknown) => thrown)) as FaultlineError;
  expect(error.message).toContain('faultline.faultline-x: not authorized to execute split');
  expect(error.hint?.includes('drop faultline.faultline-x')).toBe(isLeft);
  expect(commands.at(-1)).toMatchObject({ drop: 'faultline-x' });
});
