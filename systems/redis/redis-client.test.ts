import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Call, Client, ClientContext, Node, Outcome, Run } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { redisClients } from './redis-client.js';
import { FakeServer } from './testing/fake-server.js';

// No time limit is reached, however slow the machine is.
vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

/** Two nodes, each a server and a sentinel. */
let servers: readonly [FakeServer, FakeServer];
let sentinels: readonly [FakeServer, FakeServer];
let ports: readonly number[];

beforeEach(async () => {
  servers = [new FakeServer(), new FakeServer()];
  sentinels = [new FakeServer(), new FakeServer()];
  await Promise.all([...servers, ...sentinels].map((server) => server.listen()));
  ports = servers.map(({ port }) => port);
  for (const sentinel of sentinels) sentinel.behaviour = () => master(0, 1);
});

afterEach(async () => {
  await Promise.all([...servers, ...sentinels].map((server) => server[Symbol.asyncDispose]()));
});

type Nested = string | readonly Nested[];

function encoded(reply: Nested): string {
  return typeof reply === 'string' ? `+${reply}\r\n` : `*${reply.length}\r\n${reply.map(encoded).join('')}`;
}

function master(node: number, epoch: number): string {
  const words = ['ip', '127.0.0.1', 'port', String(ports[node]), 'config-epoch', String(epoch)];
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

async function open(thread: number, options: object = {}, traits: Partial<Run> = {}): Promise<Client> {
  const nodes = [0, 1].map((index) => {
    const endpoint = (port: string): { readonly host: string; readonly port: number } => ({
      host: '127.0.0.1',
      port: port === 'redis' ? (ports[index] ?? 1) : (sentinels[index]?.port ?? 1),
    });
    return { name: `n${index + 1}`, index, endpoint, announced: endpoint } as unknown as Node;
  });
  const run = testRun({
    cluster: { nodes },
    workload: 'register',
    systemOptions: options,
    ...traits,
  });
  return redisClients.open(
    { thread, process: thread, node: nodes[thread % 2] } as ClientContext,
    run,
    new AbortController().signal,
  );
}

async function invoke(f: string, value: unknown, { thread = 0, options = {}, traits = {} } = {}): Promise<Outcome> {
  await using client = await open(thread, options, traits);
  const call: Call = { f, key: 'k0', value };
  return client.invoke(call, new AbortController().signal);
}

describe('a client', () => {
  it('goes to the master that its sentinel names, and reports it if that is another node', async () => {
    expect(await invoke('write', 7)).toEqual({ type: 'ok', value: 7 });
    expect(await invoke('write', 8, { thread: 1 })).toEqual({ type: 'ok', value: 8, node: 'n1' });
    expect([servers[0].asked, servers[1].asked]).toEqual([['SET k0 7', 'SET k0 8'], []]);
  });

  it('follows the newest configuration if it asks all sentinels, and misses it if it asks only one', async () => {
    sentinels[1].behaviour = () => master(1, 2);
    const call: Call = { f: 'write', key: 'k0', value: 1 };
    for (const [thread, expected] of [
      [2, ['n1', 'n2', 'n2']],
      [0, ['n1', 'n1', 'n1']],
    ] as const) {
      await using client = await open(thread);
      const seen: string[] = [];
      for (const _ of expected) seen.push((await client.invoke(call, new AbortController().signal)).node ?? 'n1');
      expect(seen).toEqual(expected);
    }
  });

  it.each([
    ['write', "-READONLY You can't write against a read only replica.\r\n", 'fail', 'readonly'],
    ['write', '-NOREPLICAS Not enough good replicas to write.\r\n', 'fail', 'noreplicas'],
    ['read', '-LOADING Redis is loading the dataset in memory\r\n', 'fail', 'loading'],
    ['cas', ':0\r\n', 'fail', 'cas-mismatch'],
    ['write', 'break', 'info', 'econnreset'],
    ['cas', 'break', 'info', 'econnreset'],
    ['read', 'break', 'fail', 'econnreset'],
  ])('sends a %s once, and reports the reply %j as %s (%s)', async (f, answer, type, code) => {
    servers[0].behaviour = () => answer;
    expect(await invoke(f, f === 'cas' ? [1, 2] : 1)).toMatchObject({ type, error: { code } });
    expect(servers[0].asked.filter((command) => command !== 'ROLE')).toHaveLength(1);
  });

  it.each([
    ['master', {}, 'ok'],
    ['slave', {}, 'fail'],
    ['slave', { reads: 'own' }, 'ok'],
  ])('reports a read from a %s with the options %j as %s', async (role, options, type) => {
    servers[0].behaviour = ([name]) => (name === 'ROLE' ? `*1\r\n+${role}\r\n` : '$1\r\n5\r\n');
    expect(await invoke('read', null, { options })).toMatchObject(
      type === 'ok' ? { type, value: 5 } : { type, error: { code: 'not-master' } },
    );
  });

  it('reads at its own node and writes at the master if the promise is eventual', async () => {
    const traits = { workload: 'set', promise: 'eventual' };
    servers[1].behaviour = () => encoded([]);
    expect(await invoke('add', 7, { thread: 1, traits })).toEqual({ type: 'ok', value: 7, node: 'n1' });
    expect(await invoke('read', null, { thread: 1, traits })).toEqual({ type: 'ok', value: [] });
    servers[1].behaviour = () => '-MASTERDOWN Link with MASTER is down\r\n';
    expect(await invoke('read', null, { thread: 1, traits })).toMatchObject({ type: 'fail' });
    expect(servers[0].asked).toEqual(['SADD k0 7']);
  });

  it('reports an unknown outcome for a write that times out', async () => {
    for (const [f, type] of [
      ['write', 'info'],
      ['read', 'fail'],
    ] as const) {
      await using client = await open(0);
      const patience = new AbortController();
      servers[0].behaviour = () => {
        patience.abort();
        return 'silence';
      };
      expect((await client.invoke({ f, key: 'k0', value: 1 }, patience.signal)).type).toBe(type);
    }
  });

  it('reports a failure if the connection is refused', async () => {
    await servers[0][Symbol.asyncDispose]();
    expect(await invoke('write', 1)).toMatchObject({ type: 'fail', error: { code: 'econnrefused' } });
  });

  it.each([
    [1, 'ok'],
    [0, 'info'],
  ])('that waits for a replica and gets %i confirmations reports %s', async (replicas, type) => {
    servers[0].behaviour = ([name]) => (name === 'WAIT' ? `:${replicas}\r\n` : '+OK\r\n');
    expect((await invoke('write', 1, { options: { wait: 1 } })).type).toBe(type);
    expect(servers[0].asked).toEqual(['SET k0 1', 'WAIT 1 500']);
  });
});

describe('a client of a stream', () => {
  const ENTRIES = [
    ['0-4', ['value', '7']],
    ['0-5', ['value', '-1']],
  ];
  const RECORDS = [
    [4, 7],
    [5, -1],
  ];

  it.each([
    ['send', 7, encoded('0-12'), { type: 'ok', value: 12 }],
    ['send', 7, '-OOM command not allowed\r\n', { type: 'fail' }],
    ['send', 7, 'break', { type: 'info' }],
    ['poll', 4, encoded(ENTRIES), { type: 'ok', value: RECORDS }],
    ['poll', 4, 'break', { type: 'fail' }],
    ['subscribe', 'g', '-BUSYGROUP Consumer Group name already exists\r\n', { type: 'ok' }],
    ['consume', 'g', encoded([['k0', ENTRIES]]), { type: 'ok', value: RECORDS }],
    ['consume', 'g', '*-1\r\n', { type: 'ok', value: [] }],
    // The group may have moved on.
    ['consume', 'g', 'break', { type: 'info' }],
  ])('sends %s %j, and reports the reply %j as %j', async (f, value, answer, outcome) => {
    servers[0].behaviour = ([name]) => (name === 'ROLE' ? encoded(['master']) : answer);
    expect(await invoke(f, value, { traits: { workload: 'log' } })).toMatchObject(outcome);
  });

  it('numbers the records with a script once the server has rejected the ID 0-*', async () => {
    servers[0].behaviour = ([name]) =>
      name === 'XADD' ? '-ERR Invalid stream ID specified as stream command argument\r\n' : encoded('0-1');
    await using client = await open(0, {}, { workload: 'log' });
    for (const value of [7, 8])
      expect(await client.invoke({ f: 'send', key: 'p0', value }, new AbortController().signal)).toEqual({
        type: 'ok',
        value: 1,
      });
    expect(servers[0].asked.map((command) => command.split(' ')[0])).toEqual(['XADD', 'EVAL', 'EVAL']);
  });
});
