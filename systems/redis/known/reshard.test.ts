import { describe, expect, it, vi } from 'vitest';
import { Random, realClock, type Clock } from '../../../src/internal.js';
import { FakeCluster } from '../testing/fake-cluster.js';
import type { Placement } from './placement.js';
import { Resharder } from './reshard.js';
import { Shards } from './shards.js';

// No time limit is reached, however slow the machine is.
vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

const { signal } = new AbortController();
const STEPS = [
  'b: CLUSTER SETSLOT 0 IMPORTING a',
  'a: CLUSTER SETSLOT 0 MIGRATING b',
  'a: MIGRATE b 6379  0 500 KEYS x',
  'a: MIGRATE b 6379  0 500 KEYS y',
  'b: CLUSTER SETSLOT 0 NODE b',
  'a: CLUSTER SETSLOT 0 NODE b',
  'c: CLUSTER SETSLOT 0 NODE b',
];
const DATA = { x: 'new', y: 'new' };

/** By default, all keys are the run's own. */
async function start(prefix = '', movesOnlyOwn = false) {
  const cluster = await FakeCluster.start();
  cluster.a.keys = new Map(Object.entries(DATA));
  const shards = await Shards.read(cluster.nodes, signal);
  const placement = { latest: () => [{ key: 'x', tag: '', slot: 0 }] } as unknown as Placement;
  // Pauses take no time, but the wait for the members to agree uses up its limit.
  const sleep: Clock['sleep'] = async (ms) => void vi.advanceTimersByTime(ms === 50 ? 3000 : 0);
  const clock = Object.assign(Object.create(realClock()) as Clock, { sleep });
  const resharder = new Resharder(shards, placement, clock, { prefix, movesOnlyOwn });
  const picksFirst = Object.assign(Random.fromSeed(1), { pick: <T>(items: readonly T[]) => items[0] as T });
  const reshard = () => resharder.reshard(picksFirst, signal);
  const breakAt = async (step: number): Promise<void> => {
    cluster.breaks = () => cluster.changes.length === step;
    await expect(reshard()).rejects.toThrow(/^has not finished moving slot 0 \(key x\) from shard1 to shard2: /);
    cluster.breaks = () => false;
  };
  return { cluster, shards, resharder, reshard, breakAt };
}

function expectMoved({ a, b, r }: FakeCluster): void {
  expect(Object.fromEntries(b.keys)).toEqual(DATA);
  expect([a, b, r].map(({ owner }) => owner)).toEqual(['b', 'b', 'b']);
  expect([b.importing, a.follows ?? a.migrating, r.migrating]).toEqual([undefined, a.follows, undefined]);
}

function expectUnmoved({ a, b }: FakeCluster): void {
  expect(Object.fromEntries(a.keys)).toEqual(DATA);
  expect([a.owner, a.migrating, b.importing]).toEqual(['a', undefined, undefined]);
}

it('moves a slot with the steps of redis-cli', async () => {
  const { cluster, shards, resharder, reshard } = await start();
  expect(await reshard()).toBe('moved slot 0 (key x) from shard1 to shard2');
  await resharder.finish(signal);
  expect(cluster.changes).toEqual(STEPS);
  expect(shards.ownerOf(0)).toBe('shard2');
});

it.each([1, 2, 3, 4, 5, 6])('finishes a move that broke off at step %i', async (step) => {
  const { cluster, reshard, breakAt } = await start();
  await breakAt(step);
  expect(await reshard()).toBe('finished moving slot 0 (key x) from shard1 to shard2');
  expectMoved(cluster);
});

describe('a key that both primaries have', () => {
  /** MIGRATE copies x, but the source keeps it, because it gets no answer. */
  async function afterBrokenMigrate(prefix?: string) {
    const started = await start(prefix);
    const { cluster, reshard } = started;
    cluster.refusal = (command) => (command.endsWith('KEYS x') ? 'IOERR error or timeout' : undefined);
    await expect(reshard()).rejects.toThrow('IOERR');
    cluster.refusal = () => undefined;
    cluster.b.keys.set('x', 'old');
    return started;
  }

  async function expectBothKept({ cluster, resharder, reshard }: Awaited<ReturnType<typeof start>>): Promise<void> {
    const before = cluster.b.keys.get('x');
    await expect(reshard()).rejects.toThrow(/both [ar] and b have the key x\. Like redis-cli/);
    await resharder.finish(signal);
    expect([cluster.b.keys.get('x'), cluster.b.importing, resharder.openSlot]).toEqual([before, true, 0]);
  }

  it.each(['', 'faultline-1/'])("keeps the source's value after a broken MIGRATE (prefix %j)", async (prefix) => {
    const { cluster, resharder } = await afterBrokenMigrate(prefix);
    await resharder.finish(signal);
    expectMoved(cluster);
  });

  it("stays at the source if it is the user's, and a DEL may still reach the target", async () => {
    const { cluster, resharder, reshard } = await afterBrokenMigrate('faultline-1/');
    cluster.breaks = () => cluster.changes.at(-1) === 'b: DEL x';
    await expect(reshard()).rejects.toThrow('has not finished');
    await resharder.finish(signal);
    await resharder.cancel(signal);
    expectUnmoved(cluster);
  });

  it('is not deleted after a restart of the source', async () => {
    const started = await afterBrokenMigrate();
    started.cluster.a.runId++;
    await expectBothKept(started);
  });

  it('is not deleted if no MIGRATE can have left it', async () => {
    const started = await start();
    started.cluster.b.keys.set('x', 'other');
    await expectBothKept(started);
  });

  it('is not deleted if a promoted replica has recreated it', async () => {
    const started = await start();
    const { a, r } = started.cluster;
    await started.breakAt(3);
    Object.assign(r, { follows: undefined, epoch: 2, owner: 'r', keys: new Map([['x', 'anew']]) });
    Object.assign(a, { follows: 'r', owner: 'r', keys: new Map() });
    await expectBothKept(started);
  });
});

describe('a move with a command that is refused', () => {
  it.each([
    [/MIGRATE/, "ERR unknown command 'MIGRATE', with args beginning with: 'b' 'AUTH' 'secret'"],
    [/KEYS x$/, 'ERR Target instance replied with error: NOPERM restore-asking'],
    [/GETKEYSINSLOT/, 'NOPERM cluster|getkeysinslot'],
    [/SETSLOT/, 'NOPERM cluster|setslot'],
    [/^a: CLUSTER SETSLOT/, 'NOPERM cluster|setslot'],
  ])('leaves the slot closed, and repeats no argument: %s', async (refused, error) => {
    const { cluster, resharder, reshard } = await start();
    const { a, b } = cluster;
    cluster.refusal = (command) => (refused.test(command) ? error : undefined);
    const message = await reshard().catch(String);
    expect(message).toMatch(/could not begin moving .*(NOPERM|unknown command)/);
    expect(message).not.toContain('secret');
    expect([a.migrating, b.importing, resharder.openSlot]).toEqual([undefined, undefined, undefined]);
    expect(Object.fromEntries(a.keys)).toEqual(DATA);
  });

  it('stays open if the target has a key, which closing it would hide', async () => {
    const { cluster, resharder, reshard } = await start();
    cluster.refusal = (command) => (command.endsWith('KEYS y') ? 'NOPERM this key' : undefined);
    await expect(reshard()).rejects.toThrow(/^has not finished moving .*NOPERM/);
    await resharder.finish(signal);
    expect([cluster.a.migrating, cluster.b.importing, resharder.openSlot]).toEqual(['b', true, 0]);
  });
});

it('finishes a move that the source has forgotten in a failover', async () => {
  const { cluster, resharder, breakAt } = await start();
  const { a, r } = cluster;
  await breakAt(3);
  Object.assign(r, { follows: undefined, epoch: 2, keys: a.keys });
  Object.assign(a, { follows: 'r', keys: new Map() });
  // The target misses the failover, because it is importing the slot.
  a.owner = r.owner = 'r';
  await resharder.finish(signal);
  expectMoved(cluster);
});

it('gives up a move if someone else has taken the slot to a third shard', async () => {
  const { cluster, shards, resharder, reshard, breakAt } = await start();
  const { a, b, c, r } = cluster;
  await breakAt(1);
  [c.keys, a.keys] = [a.keys, c.keys];
  a.owner = c.owner = r.owner = 'c';
  await expect(reshard()).rejects.toThrow('someone else has moved it to shard3');
  expect([b.owner, b.importing, resharder.openSlot]).toEqual(['a', undefined, undefined]);
  expect([c.owner, shards.ownerOf(0)]).toEqual(['c', 'shard3']);
});

it('does not take a slot from a third shard that does not answer, nor wait for it', async () => {
  const { cluster, resharder, breakAt } = await start();
  const { a, b, c } = cluster;
  await breakAt(3);
  a.owner = c.owner = 'c';
  cluster.refusal = (command) => (command.startsWith('c:') ? 'LOADING' : undefined);
  await resharder.finish(signal);
  expect([b.owner, b.importing, resharder.openSlot]).toEqual(['a', true, 0]);
});

it('counts a move as unfinished until the replicas know of it', async () => {
  const { cluster, resharder, reshard } = await start();
  cluster.gossips = false;
  await expect(reshard()).rejects.toThrow('r has not learned of the move');
  await resharder.finish(signal);
  expectMoved(cluster);
});

it('changes nothing while the target cannot reach the source', async () => {
  const { cluster, resharder, reshard } = await start();
  cluster.b.suspects = ['a'];
  await expect(reshard()).rejects.toThrow(/^could not begin moving .*: b cannot reach a$/);
  await resharder.finish(signal);
  expect(cluster.changes).toEqual([]);
});

it('stops and closes the slot if a batch moves nothing', async () => {
  const { cluster, resharder, reshard } = await start();
  Object.assign(cluster.a, { keys: new Map(), phantoms: ['z'] });
  await expect(reshard()).rejects.toThrow('a lists keys that MIGRATE does not find');
  expect([cluster.a.migrating, cluster.b.importing, resharder.openSlot]).toEqual([undefined, undefined, undefined]);
});

it('goes on if all keys of a batch have expired', async () => {
  const { cluster, reshard } = await start();
  cluster.refusal = (command) => void (command.endsWith('KEYS x') && cluster.a.keys.clear());
  expect(await reshard()).toContain('moved slot 0');
});

it.each(['OOM command not allowed', 'ERR DUMP payload version or checksum are wrong'])(
  'closes the slot at once if the target answers %s',
  async (error) => {
    const { cluster, reshard } = await start();
    cluster.refusal = (command) => (command.endsWith('KEYS x') ? `ERR Target instance replied: ${error}` : undefined);
    await expect(reshard()).rejects.toThrow(error);
    expectUnmoved(cluster);
  },
);

describe("a slot with the user's keys is not opened", () => {
  const MANY = Array.from({ length: 1000 }, (_, i) => `key${i}`);

  it.each<[string, (cluster: FakeCluster) => unknown]>([
    ['take more than 4 MiB', ({ a }) => a.keys.set('x', 'x'.repeat(5e6))],
    ['more than 1,000 keys', ({ a }) => (a.phantoms = MANY)],
    ['keys of another run', ({ a }) => a.keys.set('faultline-fl-2/{0}/x', '1')],
    ['someone else is moving it', ({ c }) => (c.importing = true)],
    ['NOPERM', (cluster) => (cluster.refusal = (command) => (command.endsWith(' y') ? 'NOPERM this key' : undefined))],
  ])('with the reason "%s"', async (reason, prepare) => {
    const { cluster, reshard } = await start('faultline-fl-1/');
    prepare(cluster);
    await expect(reshard()).rejects.toThrow(reason);
    expect(cluster.changes).toEqual([]);
  });

  it('in a run with faults', async () => {
    const { cluster, reshard } = await start('faultline-fl-1/', true);
    await expect(reshard()).rejects.toThrow('a fault during the move could lose');
    expect(cluster.changes).toEqual([]);
  });
});
