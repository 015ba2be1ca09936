import { describe, expect, it } from 'vitest';
import type { Reach, Tier } from '../../src/internal.js';
import type { Event } from '../testing/run-events.js';
import { between, contextOf, cut, fault, GATEWAY, historyOf, leads, note, tier } from '../testing/tiered-runs.js';
import { coverage } from './index.js';

async function detailsOf(layout: number | readonly Tier[], ...events: (readonly Event[])[]) {
  const history = historyOf(events);
  const { details } = await coverage.check(history, contextOf(history, layout));
  return details as { reach?: Reach; leaderChanges: number };
}

it('has no reach for a system of one tier and one group', async () => {
  expect(await detailsOf(3, leads(0, 'n1'), fault('kill', 'n1', 1, 2))).not.toHaveProperty('reach');
});

describe('the reach of tiers', () => {
  const TIERS = [tier('api', 'n1 n2', GATEWAY), tier('db', 'n3 n4 n5'), tier('cache', 'n6')];
  const talks = note(0, 'runner', 'talks', [
    ['api', 'db'],
    ['api', 'cache'],
  ]);
  const reachAfter = async (...events: (readonly Event[])[]) => (await detailsOf(TIERS, talks, ...events)).reach;

  it('counts the faults that took effect at each tier', async () => {
    const futile = fault('pause', 'n6', 7, 8, { effect: { observed: false, evidence: '' } });
    const reach = await reachAfter(fault('kill', 'n1 n3', 1, 2), fault('kill', 'n4', 3, 4), futile);
    expect(reach?.tiers).toEqual([
      { name: 'api', faults: { kill: 1 } },
      { name: 'db', faults: { kill: 2 } },
      { name: 'cache', faults: {} },
    ]);
  });

  it('counts a cut between two tiers for both, and the isolation of a node only for its own', async () => {
    const reach = await reachAfter(between('n6', 'n1 n2', 1, 2), cut('n3', 'n1 n2 n4 n5 n6', 3, 4));
    expect(reach?.tiers.map(({ faults }) => faults['partition'])).toEqual([1, 1, 1]);
    expect(reach?.pairs.map(({ cuts }) => cuts)).toEqual([1, 1]);
  });

  it.each([
    ['within a tier', cut('n3', 'n4 n5', 1, 2, { inside: true })],
    ['of one link among several', between('n1', 'n3', 1, 2)],
    ['that flaps within a tier', fault('partition', 'n3', 1, 2, { kind: 'flapping', inside: true })],
  ])('does not take a cut %s for a cut between tiers', async (_, events) => {
    expect((await reachAfter(events))?.pairs.map(({ cuts }) => cuts)).toEqual([0, 0]);
  });

  it('tells slow links from cut ones', async () => {
    expect((await reachAfter(fault('slow', 'n6', 1, 2)))?.pairs).toEqual([
      { tiers: ['api', 'db'], faults: {}, cuts: 0 },
      { tiers: ['api', 'cache'], faults: { slow: 1 }, cuts: 0 },
    ]);
  });
});

describe('the reach of groups', () => {
  const groups = note(0, 'monitor', 'groups', { a: ['n1', 'n2', 'n3'], b: ['n3', 'n4', 'n5'] });
  const start = [groups, leads(0, 'n1', 'a'), leads(0.1, 'n5', 'b')];
  const failoversAfter = async (...events: (readonly Event[])[]) =>
    (await detailsOf(5, ...start, ...events)).reach?.groups.map(({ failovers }) => failovers);

  it('follows the leaders of each group separately', async () => {
    const { reach, leaderChanges } = await detailsOf(5, ...start, fault('kill', 'n5', 1, 4), leads(3, 'n4', 'b'));
    expect(leaderChanges).toBe(1);
    expect(reach?.groups).toEqual([
      { name: 'a', nodes: ['n1', 'n2', 'n3'], faults: {}, failovers: 0 },
      { name: 'b', nodes: ['n3', 'n4', 'n5'], faults: { kill: 1 }, failovers: 1 },
    ]);
  });

  it('sees a failover if the leader lost its own group, although it kept a majority of the nodes', async () => {
    expect(await failoversAfter(cut('n2 n3', 'n1', 1, 4), leads(3, 'n2', 'a'))).toEqual([1, 0]);
    expect(await failoversAfter(cut('n2 n4 n5', 'n1', 1, 4), leads(3, 'n2', 'a'))).toEqual([0, 0]);
  });

  it("takes a round's leader for that of the round's group", async () => {
    const scope = { sort: 'group', name: 'b', nodes: ['n3', 'n4', 'n5'] };
    const rounds = [
      note(1, 'runner', 'round', { leader: 'n1' }),
      fault('kill', 'n1 n5', 2, 3),
      note(4, 'runner', 'round', { leader: 'n4', scope }),
      note(5, 'runner', 'round', { leader: 'n4' }),
    ];
    expect(await failoversAfter(...rounds)).toEqual([0, 1]);
  });
});
