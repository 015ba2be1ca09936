import { describe, expect, it } from 'vitest';
import type { RecordedFault } from '../../../src/history/faults.js';
import type { StoredPlan } from '../../store/schema.js';
import { missedIn, untestedIn } from './untested.js';

const PLAN = { nodes: 3, sequences: ['depose', 'freeze'], timing: { failover: true } };
const LAG = 300;

const fault = (nemesis: string, more = {}) =>
  ({
    nemesis,
    startIndex: 1,
    details: {},
    targets: ['n1'],
    from: 0,
    undoing: 4e9,
    effect: { observed: true },
    ...more,
  }) as unknown;
const round = (more = {}, faults = [fault('pause')]) => ({
  sequence: 'freeze',
  faults: faults as RecordedFault[],
  events: [],
  ...more,
});
const untested = (rounds = [round()], plan = {}, uncounted = {}) =>
  untestedIn(rounds, { ...PLAN, ...plan } as StoredPlan, { uncounted }, () => LAG);

it('lists the other sequences, the longest pause, the longest lag and membership', () => {
  const expected = { sequences: ['depose'], allSequences: 2, longestPauseMs: 4000, longestLag: LAG, membership: true };
  expect(untested()).toEqual(expected);
});

it.each([
  ['was cut short', round({ cutShort: true }), {}],
  ['had no effect', round({}, [fault('pause', { effect: { observed: false } })]), {}],
  ['was too short to count', round(), { 1: 'it ended before any known timeout' }],
])('does not count a sequence that %s', (_, played, uncounted) => {
  expect(untested([played], {}, uncounted).sequences).toEqual(PLAN.sequences);
});

it('gives a lease only if a pause has outlasted it', () => {
  const leaseOf = (leaseMs: number) =>
    untested([round({}, [fault('jam', { details: { leaseMs } }), fault('pause')])]).leaseMs;
  expect([leaseOf(3000), leaseOf(5000)]).toEqual([3000, undefined]);
});

it('does not list membership once it has changed', () => {
  expect(untested([round({}, [fault('members')])])).not.toHaveProperty('membership');
});

it('lists nothing about replicas for a single node', () => {
  expect(untested([round()], { nodes: 1, timing: { failover: false } })).toEqual({
    sequences: ['depose'],
    allSequences: 2,
  });
});

describe('snapshots', () => {
  it('count as tested only after a lag that the system says is long enough', () => {
    expect(untested([round()], { compactsAfter: LAG }).longestLag).toBeUndefined();
    expect(untested([round()], { compactsAfter: LAG + 1 }).longestLag).toBe(LAG);
  });

  it('count as tested if a round has seen that a node needed one', () => {
    expect(untested([round({ reached: ['snapshot'] })]).longestLag).toBeUndefined();
  });

  it('are not tested by pausing a gateway', () => {
    const tiers = [
      { name: 'gateway', nodes: ['n1'], keepsData: false, hasClients: true },
      { name: 'storage', nodes: ['n2', 'n3'], keepsData: true, hasClients: false },
    ];
    expect(untested([round()], { tiers }).longestLag).toBe(0);
    expect(untested([round({}, [fault('pause', { targets: ['n2'] })])], { tiers }).longestLag).toBe(LAG);
  });

  it('are not tested by writes that may have gone to other shards', () => {
    const rounds = ['a', 'b'].map((name) => round({ scope: { sort: 'group', name, nodes: ['n1'] } }));
    expect(untested(rounds, { compactsAfter: 1 }).longestLag).toBe(0);
  });
});

it.each([
  [{ nodes: ['n2'], failure: 'no' }, undefined],
  [{ nodes: [], failure: 'no' }, 'no'],
])('after the compaction %j, gives the failure %s', (value, failure) => {
  const events = [{ process: 'runner', f: 'compaction', time: 1, value }];
  expect(untested([round({ events })]).compactFailure).toBe(failure);
});

describe('a sequence that has missed a goal', () => {
  const late = round({ missed: ['overlap'] });
  const missed = [{ sequence: 'freeze', miss: 'overlap' }];

  it('is listed with the reason, unless another of its rounds counts', () => {
    expect(untested([late])).toMatchObject({ sequences: PLAN.sequences, missed });
    expect(untested([late, round()])).not.toHaveProperty('missed');
  });

  it('is listed even if the run has named it', () => {
    const plan = { schedule: ['freeze'] } as StoredPlan;
    expect(missedIn([late], plan)).toEqual({ sequences: ['freeze'], allSequences: 1, missed });
    expect(missedIn([late, round()], plan)).toBeUndefined();
  });
});
