import { describe, expect, it } from 'vitest';
import type { CheckContext, Tier, Timing } from '../../src/internal.js';
import type { Event } from '../testing/run-events.js';
import {
  between,
  contextOf,
  cut,
  fault,
  GATEWAY,
  historyOf,
  leads,
  note,
  tier,
  write,
} from '../testing/tiered-runs.js';
import { coverage } from './index.js';

type Events = readonly (readonly Event[])[];
type Settings = Partial<Omit<CheckContext, 'timing'>> & { readonly timing?: Partial<Timing> };

const STEADY_WRITES = Array.from({ length: 200 }, (_, i) => write(i / 2 + 0.25));

/** A long cut lasts 10 s, or 20 s for a known leader. */
async function judge(
  layout: number | readonly Tier[],
  events: Events,
  settings: Settings = {},
  writes = STEADY_WRITES,
) {
  const history = historyOf([...events, ...writes]);
  const usual = contextOf(history, layout);
  const context = { ...usual, ...settings, timing: { ...usual.timing, ...settings.timing } as Timing };
  const { valid, anomalies, details = {} } = await coverage.check(history, context);
  const [gap] = valid === true ? [] : anomalies;
  return {
    verdict: gap?.kind ?? 'valid',
    gap,
    warnings: anomalies.flatMap(({ brief }) => brief ?? []),
    failover: details['failoverEvidence'],
    reach: details['reachEvidence'],
    uncounted: Object.values(details['uncounted'] as Record<string, string>),
  };
}

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8', 'n9'];
function isolate(targets: string, from: number, to: number, count = 9): readonly Event[] {
  const rest = NODES.slice(0, count).filter((node) => !targets.includes(node));
  return cut(targets, rest.join(' '), from, to);
}

const STORE = [
  tier('master', 'n1 n2 n3'),
  tier('volume', 'n4 n5 n6'),
  tier('filer', 'n7'),
  tier('s3', 'n8 n9', GATEWAY),
];
const SHOP = [tier('api', 'n1 n2', GATEWAY), tier('worker', 'n3', { keepsData: false }), tier('db', 'n4')];
const SENTINEL = [tier('redis', 'n1 n2 n3', { hasClients: true }), tier('sentinel', 'n4 n5 n6')];

describe('the faults of a system with tiers', () => {
  it('are no test if the only kill hit a gateway', async () => {
    const failover = [leads(0, 'n1'), isolate('n1', 2, 5), leads(4, 'n2')];
    const killOfGateway = fault('kill', 'n8', 6, 7);
    expect((await judge(STORE, [...failover, killOfGateway])).gap).toMatchObject({
      brief: 'Only stateless nodes were killed, so recovery from a crash was not tested.',
      message: 'the kills hit s3, but never master, volume or filer',
      advice: 'Or aim a fault at the data: --nemesis kill/one:master.',
    });
    expect((await judge(STORE, [...failover, killOfGateway, fault('kill', 'n5', 8, 9)])).verdict).toBe('valid');
    expect((await judge(STORE, failover)).verdict).toBe('valid');
  });

  it('are no test if none hit a tier with data', async () => {
    const { gap } = await judge(SHOP, [fault('pause', 'n1', 2, 5), fault('pause', 'n3', 6, 9)]);
    expect(gap).toMatchObject({
      brief: 'No fault tested db, where the data is kept.',
      message: 'the faults that count hit only api and worker',
    });
  });

  it('must hit the tier that has both clients and data, if there is one', async () => {
    expect((await judge(SENTINEL, [fault('kill', 'n4', 2, 5)])).verdict).toBe('data-spared');
    expect((await judge(SENTINEL, [fault('kill', 'n4', 2, 5), fault('pause', 'n1', 6, 20)])).verdict).toBe('valid');
  });

  it('need not kill a tier that must not be stopped, as long as another fault hits it', async () => {
    const spared = SHOP.map((tier) => (tier.keepsData ? { ...tier, whyNotStopped: 'its data is in memory' } : tier));
    const store = spared.find(({ keepsData }) => keepsData)?.nodes[0] ?? '';
    const faults = [fault('kill', 'n1', 2, 5), fault('pause', store, 6, 20)];
    expect([(await judge(SHOP, faults)).verdict, (await judge(spared, faults)).verdict]).toEqual([
      'data-spared',
      'valid',
    ]);
  });

  it('may spare the data if no tier keeps any', async () => {
    expect((await judge(SHOP.slice(0, 2), [fault('kill', 'n1', 2, 5)])).verdict).toBe('valid');
  });

  it('may have hit the data if they name no targets', async () => {
    expect((await judge(SHOP, [fault('slow', 'n1', 2, 5, { targets: [] })])).verdict).toBe('valid');
  });

  it.each(['kill', 'pause'])('may spare the data if the user aimed a %s elsewhere', async (nemesis) => {
    const aimed = await judge(STORE, [fault(nemesis, 'n8', 2, 3)], { kinds: { [nemesis]: [] } });
    expect(aimed).toMatchObject({ verdict: 'valid', reach: ['master, volume and filer got no faults'] });
    const single = await judge(STORE, [fault(nemesis, 'n8', 2, 3)], { kinds: { [nemesis]: ['one'] } });
    expect(single.verdict).toBe('data-spared');
  });

  it('count without a timeout at a single node, and at replicas without a leader if a client had to wait', async () => {
    const call = { process: 9999, f: 'read', value: null };
    const slowCall: Event[] = [
      { ...call, time: 6.1e9, type: 'invoke' },
      { ...call, time: 7.1e9, type: 'ok' },
    ];
    const pausing = async (node: string, from: number) =>
      (await judge(STORE, [leads(0, 'n1'), fault('pause', node, from, from + 1), slowCall])).uncounted.length === 0;
    expect([await pausing('n7', 2), await pausing('n4', 6)]).toEqual([true, true]);
    expect([await pausing('n4', 2), await pausing('n1', 6)]).toEqual([false, false]);
  });
});

describe('what a verdict says about tiers', () => {
  const talks = note(0, 'runner', 'talks', [
    ['api', 'db'],
    ['worker', 'db'],
  ]);
  const each = (nemesis: string, nodes: readonly string[], from: number) =>
    nodes.map((node, i) => fault(nemesis, node, from + 2 * i, from + 2 * i + 1));
  const kills = each('kill', ['n1', 'n3', 'n4'], 2);
  const cuts = [between('n1 n2', 'n4', 20, 21), between('n3', 'n4', 22, 23)];

  it.each<[Events, string[]]>([
    [[...kills, ...cuts], ['all 3 tiers and their links got faults']],
    [kills, ['all 3 tiers got faults']],
    [each('kill', ['n4'], 2), ['api and worker got no faults']],
    [
      [...kills, ...each('pause', ['n4'], 10), ...cuts.slice(0, 1)],
      ['api got no pause', 'worker got no pause or partition', 'links never cut: worker–db'],
    ],
    [[...kills, ...each('power', ['n1'], 10), ...each('slow', ['n1'], 14)], ['db got no power failure']],
  ])('is brief (%#)', async (events, phrases) => {
    expect(await judge(SHOP, [talks, ...events])).toMatchObject({ verdict: 'valid', reach: phrases });
  });

  it('is nothing if no faults were requested', async () => {
    expect(await judge(SHOP, [talks])).toMatchObject({ verdict: 'valid', reach: undefined });
  });
});

describe('failover in a system with tiers', () => {
  const probe = [isolate('n1 n4', 1, 11), isolate('n2 n5', 12, 22), isolate('n3 n6', 23, 33)];

  it('needs long cuts only of replicated tiers, if no leader is known', async () => {
    expect(await judge(STORE, probe)).toMatchObject({
      verdict: 'valid',
      failover: 'every node of master and volume was cut off for 10 s; no failover was seen',
    });
    expect((await judge(STORE, probe.slice(1))).gap?.message).toBe(
      'n1 and n4 had no long cut, and with no leader known, every node of master and volume must be cut off for 10 s',
    );
  });

  it('is not awaited if all tiers are stateless or single', async () => {
    const judged = await judge(SHOP, [leads(0, 'n4'), isolate('n4', 2, 3, 4)]);
    expect(judged).toMatchObject({ verdict: 'valid', failover: 'this system has no failover' });
  });

  it('is awaited if a leader may have a standby in another tier', async () => {
    const pair = [tier('primary', 'n1', { hasClients: true }), tier('standby', 'n2', { hasClients: true })];
    expect((await judge(pair, [leads(0, 'n1'), cut('n1', 'n2', 2, 3)])).verdict).toBe('failover-untested');
    expect((await judge(pair, [leads(0, 'n1'), cut('n1', 'n2', 2, 5), leads(4, 'n2')])).failover).toBe('1 failover');
  });

  it('is not inferred from writes that resumed while a gateway was down', async () => {
    const resumedAfterKillOf = async (node: string) => {
      const start = note(0, 'runner', 'round', { leader: null });
      const end = note(6, 'runner', 'round-end', { reactions: [{ fault: 1, writes: 'resumed', ms: 900 }] });
      return (await judge(STORE, [start, fault('kill', node, 0.1, 5), end])).failover;
    };
    expect(await resumedAfterKillOf('n8')).toBe('no failover was seen');
    expect(await resumedAfterKillOf('n1')).toBe('1 apparent failover');
  });

  it('had its time if the leader lost the majority of its own tier', async () => {
    const inside = await judge(STORE, [leads(0, 'n1'), cut('n1', 'n2 n3', 1, 21, { inside: true })]);
    expect(inside.failover).toBe('the leader was cut off for 20 s; no failover was seen');
    const fromOthers = await judge(STORE, [leads(0, 'n1'), between('n1 n2 n3', 'n4 n5 n6 n7 n8', 1, 21)]);
    expect(fromOthers.gap?.message).toBe('no cut separated replicas from each other');
  });

  it('is not ruled out by a declared length at another tier', async () => {
    const timing = { declared: { ms: 3000, by: 'detectionMs' } } as const;
    const cuts = [leads(0, 'n1'), isolate('n7', 1, 5), isolate('n4', 6, 10)];
    expect((await judge(STORE, cuts, { timing })).verdict).toBe('failover-untested');
    expect((await judge(STORE, [...cuts, isolate('n2', 11, 15)], { timing })).verdict).toBe('valid');
  });

  it('counts if the leader lost the tier that appoints it', async () => {
    const judged = await judge(SENTINEL, [leads(0, 'n1'), between('n4 n5', 'n1', 1, 5), leads(4, 'n2')]);
    expect(judged).toMatchObject({ verdict: 'valid', failover: '1 failover' });
  });

  it('is awaited after aimed cuts only where they split replicas', async () => {
    const aimed = (kinds: string[], events: Events) => judge(STORE, events, { kinds: { partition: kinds } });
    expect((await aimed(['between:n7/n8+n9'], [between('n7', 'n8 n9', 1, 3)])).verdict).toBe('valid');
    expect((await aimed(['between:n1/n2+n3'], [between('n1', 'n2 n3', 1, 3)])).verdict).toBe('failover-untested');
    const volumes = [isolate('n4', 1, 11), isolate('n5', 12, 22), isolate('n6', 23, 33)];
    expect((await aimed([], volumes)).failover).toContain('every node of volume was cut off');
  });
});

describe('a system with shards', () => {
  const MEMBERS = { a: ['n1', 'n2', 'n3'], b: ['n4', 'n5', 'n6'], c: ['n7', 'n8', 'n9'] };
  const start = [note(0, 'monitor', 'groups', MEMBERS), leads(0, 'n1', 'a'), leads(0, 'n4', 'b'), leads(0, 'n7', 'c')];
  const dataIn = (names: string) =>
    note(99, 'monitor', 'group-data', Object.fromEntries(['a', 'b', 'c'].map((name) => [name, names.includes(name)])));
  const inA = [isolate('n1', 2, 5), leads(4, 'n2', 'a')];
  const inB = [isolate('n4', 6, 9), leads(8, 'n5', 'b')];
  const inC = [isolate('n7', 10, 13), leads(12, 'n8', 'c')];
  const oneKey = STEADY_WRITES.map((events) => events.map((event) => ({ ...event, key: 'k' })));

  it.each<[Events, string[]]>([
    [[fault('kill', 'n2', 2, 3), dataIn('abc')], ['all 3 shards got data']],
    [[...inA, ...inB, ...inC, dataIn('abc')], ['all 3 shards got data and failed over']],
    [
      [...inA, dataIn('abc')],
      ['all 3 shards got data', 'shards b and c had no failover'],
    ],
    [
      [...inA, dataIn('ab')],
      ['shard c got no data', 'shard b had no failover'],
    ],
    [
      [...inA, ...inB, ...inC],
      ['all 3 shards failed over', 'no gauge shows which shards got data'],
    ],
    [[...inA, ...inB, ...inC, note(99, 'monitor', 'group-data', { a: true, b: true })], ['all 3 groups failed over']],
  ])('is valid, and the verdict says what it reached (%#)', async (events, phrases) => {
    expect(await judge(9, [...start, ...events])).toMatchObject({ verdict: 'valid', reach: phrases });
  });

  it('gets a short verdict even if it has dozens', async () => {
    const names = Array.from({ length: 50 }, (_, i) => `s${i}`);
    const { verdict, reach } = await judge(9, [
      note(0, 'monitor', 'groups', Object.fromEntries(names.map((name) => [name, MEMBERS.a]))),
      note(99, 'monitor', 'group-data', Object.fromEntries(names.map((name, i) => [name, i < 10]))),
      leads(0, 'n1', 's0'),
      isolate('n1', 2, 5),
      leads(4, 'n2', 's0'),
    ]);
    expect([verdict, reach]).toEqual([
      'valid',
      ['s10, s11, s12, s13 and 36 more got no data', 'shards s1, s2, s3, s4 and 5 more had no failover'],
    ]);
  });

  it('is untested if only one got data, unless there was at most one key', async () => {
    const events = [...start, ...inA, dataIn('a')];
    const twoKeys = STEADY_WRITES.map((pair, i) => pair.map((event) => ({ ...event, key: i % 2 })));
    expect((await judge(9, events)).verdict).toBe('valid');
    expect((await judge(9, events, {}, twoKeys)).gap).toMatchObject({
      brief: 'Only 1 of 3 shards got data, so the others were not tested.',
      message: 'the data went to shard a, and none to shards b and c',
    });
    expect(await judge(9, events, {}, oneKey)).toMatchObject({
      verdict: 'valid',
      reach: ['shards b and c got no data'],
    });
  });

  it('is not called untested while a shard without gauges may have data', async () => {
    const partial = note(99, 'monitor', 'group-data', { a: true, b: false });
    expect((await judge(9, [...start, ...inA, partial])).verdict).toBe('valid');
  });

  it('is untested if only empty shards failed over, or got faults', async () => {
    const kill = fault('kill', 'n1', 20, 21);
    expect((await judge(9, [...start, ...inC, kill, dataIn('ab')])).gap?.brief).toMatch(/^Only shards without data/);
    expect((await judge(9, [...start, fault('kill', 'n7', 2, 3), dataIn('ab')])).gap?.brief).toMatch(/^The faults hit/);
    expect((await judge(9, [...start, kill, dataIn('ab')])).verdict).toBe('valid');
  });

  it('had time to fail over only if a leader lost the majority of its own group', async () => {
    const inside = await judge(9, [...start, cut('n4', 'n5 n6', 1, 21, { inside: true })]);
    expect(inside.failover).toBe("a shard's leader was cut off for 20 s; no failover was seen");
    const withMajority = await judge(9, [...start, isolate('n4 n5', 1, 21)]);
    expect(withMajority.gap?.message).toBe('the leader was never cut off from the majority');
  });
});

describe('several leaders without groups', () => {
  const several = (second: number) => note(second, 'monitor', 'several-leaders', ['n1', 'n2', 'n3']);
  const kill = fault('kill', 'n1', 2, 3);

  it('qualify the verdict', async () => {
    expect(await judge(6, [several(1), kill])).toMatchObject({
      verdict: 'valid',
      reach: ['3 nodes led at once, but their shards are unknown'],
      warnings: [expect.stringContaining('let status return groups')],
    });
  });

  it('may be the work of a fault', async () => {
    expect((await judge(6, [kill, several(2.5)])).reach).toBeUndefined();
  });
});

describe('a service that answers nothing during a fault', () => {
  const outage = Array.from({ length: 80 }, (_, i) => write(i / 2 + 0.25, i >= 40 && i < 60 ? 'info' : 'ok'));
  const groups = note(0, 'monitor', 'groups', { a: ['n1', 'n2', 'n3'], b: ['n3', 'n4', 'n5'] });
  const timing = { failover: false };
  const kill = (targets: string) => fault('kill', targets, 20, 30);

  it.each<[string, number | Tier[], Events]>([
    ['a tier of one node is down', STORE, [kill('n7')]],
    ['a stateless tier is down', STORE, [kill('n4 n8 n9')]],
    ['the majority of one tier is down', STORE, [kill('n1 n2')]],
    ['two tiers are cut from each other', STORE, [between('n4', 'n7', 20, 30)]],
    ['the majority of one group is down', 5, [groups, kill('n1 n2')]],
  ])('is as expected if %s', async (_, layout, events) => {
    expect((await judge(layout, events, { timing }, outage)).verdict).toBe('valid');
  });

  it.each<[string, number | Tier[], Events]>([
    ['tier', STORE, [kill('n1 n4 n8')]],
    ['group', 5, [groups, kill('n1 n5')]],
  ])('was not tested if every %s could have served', async (_, layout, events) => {
    expect((await judge(layout, events, { timing }, outage)).verdict).toBe('idle-under-faults');
  });
});
