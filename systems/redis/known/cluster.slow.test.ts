import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { BORROWED_NODES } from '../../../src/control/ownership.js';
import type { Node, Run } from '../../../src/internal.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { arrayReply, FakeServer } from '../testing/fake-server.js';
import { knownRedis } from './index.js';
import { Resharder } from './reshard.js';
import { slotOf } from './slots.js';

// No time limit is reached, however slow the machine is.
vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

const { signal } = new AbortController();
/** Points to a slot of b. */
const MOVED = '-MOVED 6000 hidden.invalid:6379\r\n';
const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

/** The lines of CLUSTER NODES by ID, from the flags on. */
type Lines = Readonly<Record<string, string>>;
const primary = (slots: string, epoch = 1): string => `master - 0 0 ${epoch} connected ${slots}`.trim();
const replica = (of: string, flags = 'slave'): string => `${flags} ${of} 0 0 1 connected`;
const PRIMARIES = { a: primary('0-5460'), b: primary('5461-10922'), c: primary('10923-16382 16383') };
const REPLICATED = { ...PRIMARIES, d: replica('b') };

async function memberOf(name: string, lines: Lines) {
  const server = new FakeServer();
  await server.listen();
  onTestFinished(() => server[Symbol.asyncDispose]());
  const endpoint = { host: '127.0.0.1', port: server.port };
  const config: Record<string, string> = { appendfsync: 'always', 'cluster-node-timeout': '4000' };
  const member = {
    node: { name, endpoint: () => endpoint, instance: { argv: ['redis-server'], env: {} } } as unknown as Node,
    ...{ lines, config, info: '', state: 'cluster_state:ok' },
    /** The commands of clients that it has received. */
    got: [] as string[],
    reply: (_words: readonly string[]): string => (name === 'b' ? ':1\r\n' : MOVED),
  };
  const lineOf = ([id, rest]: [string, string]): string =>
    `${id} :6379@16379,${id}.invalid ${id === name ? 'myself,' : ''}${rest}\n`;
  server.behaviour = (words) => {
    const [command = '', part, setting = ''] = words;
    if (command === 'PING') return '+PONG\r\n';
    if (command === 'ROLE') return arrayReply(['master']);
    if (command === 'INFO') return bulk(`redis_version:8.0.0\nredis_mode:cluster\naof_enabled:1\n${member.info}`);
    if (command === 'CONFIG') return arrayReply(Object.entries(member.config).find(([key]) => key === setting) ?? []);
    if (command === 'CLUSTER')
      return bulk(part === 'INFO' ? member.state : Object.entries(member.lines).map(lineOf).join(''));
    member.got.push(command);
    return words.length === 1 ? '+OK\r\n' : member.reply(words);
  };
  return member;
}

async function clusterOf(lines: Lines = REPLICATED) {
  const [a, b, c, d] = await Promise.all([
    memberOf('a', lines),
    memberOf('b', lines),
    memberOf('c', lines),
    memberOf('d', lines),
  ]);
  const nodes = [a, b, c, d].map(({ node }) => node).filter(({ name }) => name in lines);
  const start = async (options: Partial<Run> = {}, home = a) => {
    const facts = await knownRedis.inspect(nodes, signal);
    const system = knownRedis.system(facts, () => true);
    await system.complete?.(nodes, signal);
    const run = testRun({
      id: 'x',
      seed: 0,
      workload: 'set',
      needs: [],
      cluster: { provider: 'attach', ownership: BORROWED_NODES, nodes },
      ...options,
    });
    await system.client.setup?.(run, signal);
    const client = await system.client.open({ node: home.node, process: 0, thread: 0 }, run, signal);
    const call = (f = 'add', key = 'k') => client.invoke({ f, key, value: 1 }, signal);
    const groupsAt = async ({ node }: typeof a) => (await system.status?.(node, run, signal))?.groups;
    return { ...facts, system, run, call, groupsAt };
  };
  return { a, b, c, d, nodes, start };
}

type Cluster = Awaited<ReturnType<typeof clusterOf>>;

it('computes slots as Redis does', () => {
  expect(['123456789', 'foo'].map(slotOf)).toEqual([0x31c3, 12_182]);
});

describe('the settings', () => {
  it('take the detection time from the longest node timeout, or assume the default', async () => {
    const { c, start } = await clusterOf();
    expect((await start()).system).toMatchObject({ failover: true, detectionMs: 8000 });
    c.config = {};
    expect((await start()).summary).toContain('3 shards, 1 asynchronous replica: a failover (presumably after 15 s)');
  });

  it.each<[string, Lines]>([
    ['no replicas', PRIMARIES],
    ['replicas that may not take over', { ...PRIMARIES, d: replica('b', 'slave,nofailover') }],
    ['too few primaries to vote', { a: primary('0-9'), b: primary('10-16383'), c: replica('b') }],
    ['only a replica that is gone', { ...PRIMARIES, gone: replica('b', 'slave,fail,noaddr') }],
  ])('expect no failover with %s', async (_, lines) => {
    const { system } = await (await clusterOf(lines)).start();
    expect(system.failover).toBe(false);
    expect(system.survivesPower?.({})).toContain('does not sync every change of nodes.conf');
  });

  it.each<[string, (cluster: Cluster) => unknown]>([
    ['a has neither slots nor peers', ({ a }) => (a.lines = { a: primary('') })],
    ['one cluster: a does not know d', ({ a }) => (a.lines = PRIMARIES)],
    ['c is not in cluster mode', ({ c }) => (c.info = 'redis_mode:standalone')],
    ['has 4 members, and the test lacks d.invalid:6379', ({ nodes }) => nodes.pop()],
    ['a has not learned the role of d', ({ a }) => (a.lines = { ...PRIMARIES, d: primary('') })],
    ['a cannot reach d', ({ a }) => (a.lines = { ...PRIMARIES, d: replica('b', 'slave,fail?') })],
    ['a primary for 9 of 16384 slots', ({ c }) => (c.state = 'cluster_state:fail\ncluster_slots_ok:9')],
    ['d is not in sync', ({ d }) => (d.info = 'master_link_status:down')],
    ['make d evict', ({ d }) => (d.info = 'maxmemory:9\nused_memory:8\nmaxmemory_policy:allkeys-lru')],
  ])('prevent a run: %s', async (message, spoil) => {
    const cluster = await clusterOf();
    spoil(cluster);
    await expect(cluster.start()).rejects.toThrow(message);
  });

  it('are not read while a new member may still become a replica', async () => {
    const { d, start } = await clusterOf({ ...PRIMARIES, d: primary('') });
    d.info = 'uptime_in_seconds:3';
    await expect(start()).rejects.toThrow('d has just started');
    d.info = 'uptime_in_seconds:300';
    expect((await start()).summary).toContain('no replicas');
  });
});

describe('the status', () => {
  it('has one group for each shard, in the order of their slots', async () => {
    const { a, b, d, start } = await clusterOf({ ...REPLICATED, a: PRIMARIES.c, c: PRIMARIES.a });
    const { groupsAt } = await start();
    expect(await groupsAt(a)).toEqual({ shard3: { role: 'primary', leader: 'a', term: '1', gauges: { keys: 0 } } });
    expect(await groupsAt(b)).toMatchObject({ shard2: { leader: 'b' } });
    expect(await groupsAt(d)).toEqual({ shard2: { role: 'replica', leader: 'b' } });
  });

  it('counts only the keys that the load has written', async () => {
    const { a, b, c, start } = await clusterOf();
    const { call, groupsAt } = await start();
    for (const key of ['trial0', 'k1', 'k1']) await call('add', key);
    b.reply = () => '-CLUSTERDOWN The cluster is down\r\n';
    await call('add', 'k2');
    const groups = await Promise.all([a, b, c].map(groupsAt));
    expect(groups.flatMap((group = {}) => Object.values(group).map(({ gauges }) => gauges?.['keys']))).toEqual([
      0, 1, 0,
    ]);
  });

  it('keeps the name of a shard through two failovers, each with a new term', async () => {
    const { b, d, start } = await clusterOf();
    const { groupsAt } = await start();
    expect(await groupsAt(b)).toMatchObject({ shard2: { leader: 'b', term: '1' } });
    b.lines = d.lines = { ...PRIMARIES, b: replica('d'), d: primary('5461-10922', 4) };
    expect(await groupsAt(d)).toMatchObject({ shard2: { leader: 'd', term: '4' } });
    expect(await groupsAt(b)).toEqual({ shard2: { role: 'replica', leader: 'd' } });
    b.lines = { ...PRIMARIES, b: primary('5461-10922', 5), d: replica('b') };
    expect(await groupsAt(b)).toMatchObject({ shard2: { leader: 'b', term: '5' } });
  });

  it('keeps the name and the term if a primary imports a slot', async () => {
    const { c, start } = await clusterOf();
    const { groupsAt } = await start();
    const before = await groupsAt(c);
    c.lines = { ...REPLICATED, a: primary('1-5460'), c: primary('0 10923-16383', 9) };
    expect(await groupsAt(c)).toEqual(before);
  });

  it('follows a replica that moves to another shard', async () => {
    const { d, start } = await clusterOf();
    const { groupsAt } = await start();
    d.lines = { ...PRIMARIES, d: replica('c') };
    expect(await groupsAt(d)).toEqual({ shard3: { role: 'replica', leader: 'c' } });
  });

  it('has no group for a member without slots', async () => {
    const { d, start } = await clusterOf({ ...PRIMARIES, d: primary('') });
    expect(await (await start()).groupsAt(d)).toBeUndefined();
  });
});

it('offers resharding only if there are several shards', async () => {
  const { system } = await (await clusterOf()).start();
  expect([Object.keys(system.admin?.calls ?? {}), system.minKeys]).toEqual([['reshard'], 6]);
  const single = await (await clusterOf({ a: primary('0-16383'), b: replica('a') })).start();
  expect([single.system.admin, single.system.minKeys]).toEqual([undefined, undefined]);
});

describe('the teardown', () => {
  async function withOpenSlot(closesAtAttempt: number) {
    const cluster = await clusterOf();
    const started = await cluster.start();
    const finish = vi.spyOn(Resharder.prototype, 'finish').mockResolvedValue();
    const isOpen = (): boolean => finish.mock.calls.length < closesAtAttempt;
    vi.spyOn(Resharder.prototype, 'openSlot', 'get').mockImplementation(() => (isOpen() ? 17 : undefined));
    onTestFinished(() => void vi.restoreAllMocks());
    return { ...cluster, ...started, finish, tearDown: async () => started.system.client.teardown?.(started.run) };
  }

  it('finishes a move even if every write has failed', async () => {
    const { finish, tearDown } = await withOpenSlot(1);
    await tearDown();
    expect(finish).toHaveBeenCalledOnce();
  });

  it('removes the keys although a slot stays open, and says how to close it', async () => {
    const { b, call, tearDown } = await withOpenSlot(Infinity);
    await call();
    await expect(tearDown()).rejects.toThrow(/^slot 17 is still open.*redis-cli --cluster fix$/);
    expect(b.got).toEqual(['SADD', 'DEL']);
  });

  it('removes the keys again if they were what blocked a move', async () => {
    const { b, call, tearDown } = await withOpenSlot(2);
    await call();
    await tearDown();
    expect(b.got).toEqual(['SADD', 'DEL', 'DEL']);
  });
});

describe('a client', () => {
  it('follows MOVED without using the address, and stays with the primary', async () => {
    const { a, b, start } = await clusterOf();
    const { call } = await start();
    await call();
    expect(await call()).toEqual({ type: 'ok', value: 1, node: 'b' });
    expect([a.got, b.got]).toEqual([['SADD'], ['SADD', 'SADD']]);
  });

  it('spreads its keys over the shards, and remembers the primary of each', async () => {
    const { a, b, c, start } = await clusterOf();
    const { call } = await start();
    const slotIn = ([, key = '']: readonly string[]): number => slotOf(/\{(.*)\}/.exec(key)?.[1] ?? '');
    for (const [i, member] of [a, b, c].entries()) {
      member.reply = (words) => {
        const owner = [5460, 10_922, 16_383].findIndex((last) => slotIn(words) <= last);
        return owner === i ? ':1\r\n' : `-MOVED ${slotIn(words)} hidden.invalid:6379\r\n`;
      };
    }
    const nodes = [];
    for (const key of ['k0', 'k1', 'k2', 'k3', 'k4', 'k5']) nodes.push((await call('add', key)).node);
    expect(nodes).toEqual(['a', 'b', 'c', 'a', 'b', 'c']);
    // Its own node has served two keys, and redirected the first one of each other shard.
    expect(a.got).toHaveLength(4);
  });

  it.each([
    ['break', 'info'],
    ['-CLUSTERDOWN The cluster is down\r\n', 'fail'],
    ['-TRYAGAIN Multiple keys request during rehashing of slot\r\n', 'fail'],
  ])('does not resend after %j, and starts again at its own node', async (reply, type) => {
    const { a, b, start } = await clusterOf();
    const { call } = await start();
    b.reply = () => reply;
    expect(await call()).toMatchObject({ type, node: 'b' });
    a.reply = () => ':1\r\n';
    expect(await call()).toMatchObject({ type: 'ok', node: 'a' });
    expect(b.got).toEqual(['SADD']);
  });

  it('gives up if nodes point at each other', async () => {
    const { b, start } = await clusterOf();
    const { call } = await start();
    Object.assign(b, { reply: () => MOVED, lines: { a: primary('0-16383'), b: replica('a') } });
    expect(await call()).toMatchObject({ type: 'fail', error: { code: 'moved' } });
  });

  it('follows ASK for one command, also to remove the keys of a migrating slot', async () => {
    const { b, c, start } = await clusterOf();
    const { call, system, run } = await start();
    b.reply = ([, key = '']) => {
      const slot = slotOf(/\{(.*)\}/.exec(key)?.[1] ?? '');
      b.lines = { ...REPLICATED, b: primary(`5461-10922 [${slot}->-c]`) };
      return key.endsWith('old') ? ':1\r\n' : `-ASK ${slot} c.invalid:6379\r\n`;
    };
    c.reply = () => ':1\r\n';
    expect(await call('add', 'new')).toMatchObject({ type: 'ok', node: 'c' });
    expect(await call('add', 'old')).toMatchObject({ type: 'ok', node: 'b' });
    await system.client.teardown?.(run);
    expect(b.got).toEqual(['SADD', 'SADD', 'DEL', 'DEL']);
    expect(c.got).toEqual(['ASKING', 'SADD', 'ASKING', 'DEL']);
  });

  it('reads at a replica only if reads may lag', async () => {
    const { b, d, start } = await clusterOf();
    b.reply = () => arrayReply(['1']);
    d.reply = () => (d.got.includes('READONLY') ? arrayReply([]) : MOVED);
    expect(await (await start({}, d)).call('read')).toEqual({ type: 'ok', value: [1], node: 'b' });
    expect(await (await start({ promise: 'eventual' }, d)).call('read')).toEqual({ type: 'ok', value: [], node: 'd' });
  });
});
