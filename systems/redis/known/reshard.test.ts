import { expect, it, vi } from 'vitest';
import { Random, realClock, type Clock } from '../../../src/index.js';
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
];
const DATA = { x: 'new', y: 'new' };

async function start() {
  const cluster = await FakeCluster.start();
  cluster.a.keys = new Map(Object.entries(DATA));
  const shards = await Shards.read(cluster.nodes, signal);
  const placement = { latest: () => [{ key: 'x', tag: '', slot: 0 }] } as unknown as Placement;
  // Pauses take no time, but the wait for the members to agree uses up its limit.
  const sleep: Clock['sleep'] = async (ms) => void vi.advanceTimersByTime(ms === 50 ? 3000 : 0);
  const clock = Object.assign(Object.create(realClock()) as Clock, { sleep });
  const resharder = new Resharder(shards, placement, clock);
  const reshard = () => resharder.reshard(Random.fromSeed(1), signal);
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

it("keeps the source's value of a key that a broken MIGRATE has copied", async () => {
  const { cluster, resharder, breakAt } = await start();
  await breakAt(2);
  cluster.b.keys.set('x', 'old');
  await resharder.finish(signal);
  expectMoved(cluster);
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
