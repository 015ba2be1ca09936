import { expect, it, onTestFinished, vi } from 'vitest';
import { NeedsClient, type Node } from '../../../src/internal.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { arrayReply, FakeServer } from '../testing/fake-server.js';
import { knownRedis } from './index.js';

// No time limit is reached, however slow the machine is.
vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

const { signal } = new AbortController();
const ACTIVE = 'mvcc_depth:0\nrole:active-replica\nmaster_global_link_status:up';
const ACTIVE_ROLE = arrayReply(['active-replica']);

/** A server with these lines in its INFO, and this reply to ROLE. */
async function nodeWith(name: string, lines: string, role = arrayReply(['master'])): Promise<Node> {
  const server = new FakeServer();
  await server.listen();
  onTestFinished(() => server[Symbol.asyncDispose]());
  const info = `redis_version:6.3.4\nrole:master\n${lines}`;
  const replies: Record<string, string> = { PING: '+PONG\r\n', ROLE: role, INFO: `$${info.length}\r\n${info}\r\n` };
  server.behaviour = ([command = '']) => replies[command] ?? '$-1\r\n';
  const endpoint = { host: '127.0.0.1', port: server.port };
  return { name, endpoint: () => endpoint, instance: { argv: ['server'], env: {} } } as unknown as Node;
}

async function inspect(nodes: readonly Node[], isNamed = false) {
  const facts = await knownRedis.inspect(nodes, signal, isNamed);
  return { summary: facts.summary, system: knownRedis.system(facts, () => true) };
}

it.each([
  ['dragonfly_version:df-v1.27.1', 'Dragonfly 1.27.1'],
  ['kvrocks_version:2.11.0', 'Kvrocks 2.11.0'],
  ['garnet_version:1.0.61', 'Garnet 1.0.61'],
])('with %s, finds %s and applies no setting of Redis', async (line, title) => {
  const { summary, system } = await inspect([await nodeWith('a', line)]);
  expect(summary).toContain(`${title}, 1 server. It speaks the protocol of Redis`);
  expect(JSON.stringify([summary, system.advice?.('set', {}), system.onlyIfNamed])).not.toContain('append');
  expect(system).not.toHaveProperty('survivesPower');
  expect(system.durable).toBe(true);
  expect(system.onlyIfNamed?.['kill']).toContain('does not know');
});

it.each([
  ['', 'Redis 6.3.4'],
  ['valkey_version:8.1.0', 'Valkey 8.1.0'],
  ['mvcc_depth:0', 'KeyDB 6.3.4'],
  ['executable:/opt/dragonfly_version:1/redis-server', 'Redis 6.3.4'],
])('with "%s", finds %s and reads its settings', async (line, title) => {
  const { summary } = await inspect([await nodeWith('a', line)]);
  expect(summary).toBe(`${title}, 1 server: a restart (appendonly no) can lose writes.`);
});

it.each([ACTIVE_ROLE, `*2\r\n${ACTIVE_ROLE}${ACTIVE_ROLE}`])(
  'uses one of several active replicas, and only if --client names the protocol (%#)',
  async (role) => {
    const nodes = [await nodeWith('a', ACTIVE, role), await nodeWith('b', ACTIVE, role)] as const;
    await expect(inspect(nodes)).rejects.toBeInstanceOf(NeedsClient);
    const { summary, system } = await inspect(nodes, true);
    expect(summary).toMatch(/^KeyDB 6.3.4, 2 servers with active replication, of which clients use a\./);
    await system.complete?.(nodes, signal);
    const run = testRun({ id: 'x', workload: 'register', cluster: { nodes } });
    await using client = await system.client.open({ process: 0, thread: 0, node: nodes[1] }, run, signal);
    expect(await client.invoke({ f: 'read', key: 'k', value: null }, signal)).toMatchObject({ type: 'ok', node: 'a' });
  },
);

it('waits for an active replica that has lost a link', async () => {
  const nodes = [await nodeWith('a', ACTIVE), await nodeWith('b', `${ACTIVE}\nmaster_global_link_status:down`)];
  const { system } = await inspect(nodes, true);
  await expect(system.complete?.(nodes, signal)).rejects.toThrow('b does not reach');
});

it.each([
  ['Dragonfly/cache', 1, true],
  ['Dragonfly/cache', 0, false],
  [undefined, 1, false],
])(
  'expects a failover without Sentinel only from an operator with a replica (%s, %i)',
  async (operator, replicas, expected) => {
    const node = await nodeWith('a', `connected_slaves:${replicas}`);
    Object.assign(node.instance ?? {}, { operator });
    expect((await inspect([node])).system.failover).toBe(expected);
  },
);
