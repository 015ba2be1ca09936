import { describe, expect, it } from 'vitest';
import { planRun } from '../../../tests/support/implied-target.js';
import { dryRun } from '../record/testing/dry-run.js';
import { adapter } from './testing/adapter.js';

const NODES = ['n1', 'n2', 'n3'];
const PARTITIONS = ['p0', 'p1', 'p2'];
const GROUPS = Object.fromEntries(['controllers', ...PARTITIONS].map((name) => [name, NODES]));

function planOf(appointsLeaders: boolean, options = {}, seed = 1) {
  const { system } = adapter({
    appointsLeaders,
    detectionMs: 10_000,
    workloads: ['log'],
    client: { connect: () => ({}), operations: { send: () => 0, poll: () => [] } },
  });
  return planRun({ system, cluster: 'local', links: 'relays', nodes: 3, ...options }, seed, 0);
}

const owedBy = ({ rounds = [] }: ReturnType<typeof planOf>) =>
  new Set(rounds.filter(({ owed }) => owed !== undefined).map(({ sequence }) => sequence));

describe('a system whose controller appoints the leaders', () => {
  it('is owed a replica that is out of sync, instead of the rounds about quorums', () => {
    expect(owedBy(planOf(true))).toContain('last-resort');
    expect(owedBy(planOf(true))).not.toContain('narrow-quorums');
    expect(owedBy(planOf(false))).not.toContain('last-resort');
    expect(owedBy(planOf(false))).toContain('narrow-quorums');
  });

  it('is owed those too in a complete run', () => {
    expect(owedBy(planOf(true, { schedule: ['complete'] }))).toContain('narrow-quorums');
  });

  it.each([1, 2, 3, 4])('gets that round in a partition, and loses every leader, with seed %i', async (seed) => {
    const system = { electionMs: 10_000, groups: GROUPS, workload: { fixedKeys: PARTITIONS } };
    const { rounds } = await dryRun(planOf(true, {}, seed), system);
    const [first] = rounds.filter(({ family }) => family !== 'requests' && family !== 'connections');
    expect(first?.sequence).toBe('last-resort');
    expect(PARTITIONS).toContain(first?.at);
    expect(new Set(rounds.filter(({ family }) => family === 'shards').map(({ at }) => at))).toEqual(
      new Set(Object.keys(GROUPS)),
    );
  });
});
