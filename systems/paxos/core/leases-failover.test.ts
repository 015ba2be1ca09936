import { describe, expect, it } from 'vitest';
import type { CoreBugName, NodeId } from './index.js';
import { askUntil } from './testing/scenario.js';
import { SimCluster, type SimOptions } from './testing/sim-cluster.js';
import { read, write } from './testing/solo.js';

/**
 * Returns the result of a lease read at an isolated leader after its successor has written `new`, or undefined if there
 * is no reply.
 */
function readAtOldLeader(
  options: Omit<SimOptions, 'nodes'>,
  isolate: (cluster: SimCluster, leader: NodeId) => void,
): string | undefined {
  const cluster = new SimCluster({ nodes: 3, network: { cut: 'stall' }, ...options });
  cluster.run(3000, () => cluster.leader() !== undefined);
  const leader = cluster.leader() ?? 1;
  const other = leader === 1 ? 2 : 1;
  if (askUntil(cluster, leader, write('old'), cluster.now + 2000) === undefined)
    throw new Error('no leader that writes');
  cluster.run(cluster.now + 100);
  isolate(cluster, leader);
  if (askUntil(cluster, other, write('new'), cluster.now + 10_000) === undefined) throw new Error('no new leader');
  let value: string | undefined;
  cluster.request(leader, read('lease'), (reply) => {
    value = reply.ok && typeof reply.value === 'string' ? reply.value : undefined;
  });
  cluster.resume(leader);
  cluster.run(cluster.now + 2);
  return value;
}

describe('a leader that is cut off and replaced', () => {
  const SEEDS = Array.from({ length: 8 }, (_, i) => i + 1);
  const cutOff = (cluster: SimCluster, leader: NodeId): void =>
    cluster.network.partition([[leader], cluster.ids.filter((id) => id !== leader)]);
  const cases: readonly (readonly [
    CoreBugName | 'lease-cached-clock',
    Omit<SimOptions, 'nodes' | 'seed'>,
    (cluster: SimCluster, leader: NodeId) => void,
  ])[] = [
    ['lease-not-honoured', { config: { leaseMs: 2000 } }, cutOff],
    [
      'lease-forgotten-on-restart',
      { config: { leaseMs: 3000 } },
      (cluster, leader) => {
        cutOff(cluster, leader);
        for (const id of cluster.ids) if (id !== leader) cluster.crash(id);
        for (const id of cluster.ids) cluster.restart(id);
      },
    ],
    [
      'lease-from-ack-time',
      { config: { leaseMs: 500, electionTimeoutMs: 1000, heartbeatMs: 20 } },
      (cluster, leader) => {
        for (const id of cluster.ids) if (id !== leader) cluster.network.slow(id, leader, 900);
        cluster.run(cluster.now + 1200);
        for (const id of cluster.ids) if (id !== leader) cluster.network.cut(leader, id);
      },
    ],
    [
      'lease-kept-in-transfer',
      { config: { leaseMs: 1000 } },
      (cluster, leader) => {
        for (const id of cluster.ids) if (id !== leader) cluster.network.cut(id, leader);
        cluster.request(leader, { kind: 'transfer' }, () => undefined);
      },
    ],
    [
      'lease-no-drift-margin',
      { config: { leaseMs: 3000, clockErrorRate: 0.3 } },
      (cluster, leader) => {
        for (const id of cluster.ids) cluster.setClockRate(id, id === leader ? 0.7 : 1.3);
        cutOff(cluster, leader);
      },
    ],
    [
      'lease-cached-clock',
      { cachedClocks: true },
      (cluster, leader) => {
        cutOff(cluster, leader);
        cluster.pause(leader);
      },
    ],
  ];

  it.each(cases)('%s: serves a stale read, but only with the bug', (bug, options, isolate) => {
    const outcomes = (bugs: readonly string[], changes: Partial<SimOptions>): Set<string | undefined> =>
      new Set(SEEDS.map((seed) => readAtOldLeader({ seed, bugs, ...options, ...changes }, isolate)));
    const ofCore = bug !== 'lease-cached-clock';
    expect([...outcomes(ofCore ? [bug] : [], {})]).toContain('old');
    expect([...outcomes([], { cachedClocks: false })]).not.toContain('old');
  });
});
