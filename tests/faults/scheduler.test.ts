import { describe, expect, it } from 'vitest';
import { currentPlan } from '../../runner/store/migrate.js';
import { adapter, OBJECT_STORE, tieredAdapter } from '../../runner/run/plan/testing/adapter.js';
import { roundMs } from '../../runner/store/round-length.js';
import { nemesesIn, REQUEST_SEQUENCES, type Round } from '../../runner/store/rounds.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { dryRun } from '../../runner/run/record/testing/dry-run.js';
import { firstSeeds } from '../support/finds.js';
import { planRun } from '../support/implied-target.js';

const GROUPS = { a: ['n1', 'n2', 'n3'], b: ['n3', 'n4', 'n5'] };
const MINUTE_MS = 60_000;

const planOf = (options: Partial<TestOptions> = {}, seed = 1, number = 0) =>
  planRun({ links: 'relays', ...options }, seed, number);
/** A default run of a user's system. */
const ownPlan = ({ system }: Partial<TestOptions> = adapter(), more: Partial<TestOptions> = {}) =>
  planOf({ system, cluster: 'local', ...more });
const countOf = (names: readonly string[], name: string) => names.filter((each) => each === name).length;
const leftOut = ({ sequences = [] }: StoredPlan, played: readonly string[]) =>
  sequences.filter((name) => !played.includes(name));

describe('a default run', () => {
  it.each(['paxos', 'etcd'])('of %s lets every nemesis take effect within about a minute', async (system) => {
    for (const seed of firstSeeds(8)) {
      const plan = planOf({ system }, seed);
      const { effects, loadMs, sequences } = await dryRun(plan, { electionMs: 400 });
      expect(effects).toEqual(new Set(plan.nemeses));
      expect(loadMs).toBeLessThan(70_000);
      expect(sequences).toEqual(expect.arrayContaining(['depose', 'second-winner', 'strike', 'behind']));
      expect(sequences).not.toContain('longest-pause');
    }
  });

  it.each([300, 3000, 15_000])('pays what it owes if an election takes %i ms', async (electionMs) => {
    const plan = ownPlan();
    const { effects, sequences } = await dryRun(plan, { electionMs, groups: GROUPS });
    expect(plan.nemeses.filter((name) => name !== 'race' && !effects.has(name))).toEqual([]);
    expect(sequences).toEqual(expect.arrayContaining(['depose', 'behind', 'longest-pause', 'longest-cut']));
  });

  it('of an unknown system begins with the faults that stop no node', async () => {
    const { sequences } = await dryRun(ownPlan());
    expect(sequences.slice(0, 4)).toEqual(['abandoned-calls', ...REQUEST_SEQUENCES]);
  });

  it('varies its order with the seed', async () => {
    const runs = await Promise.all(firstSeeds(8).map((seed) => dryRun(planOf({}, seed))));
    expect(new Set(runs.map(({ sequences }) => sequences.slice(0, 4).join())).size).toBeGreaterThan(2);
  });

  it('tries other kinds of a nemesis that has had no effect, and then gives up', async () => {
    const usesDisk = (round: Round) => nemesesIn([round]).has('disk');
    const { rounds } = await dryRun(planOf(), { hasEffect: (round) => !usesDisk(round) });
    const tries = rounds.filter(usesDisk).filter(({ sequence }) => sequence === 'single');
    expect(tries).toHaveLength(3);
    expect(new Set(tries.map(({ steps }) => steps[0]?.fault)).size).toBe(3);
  });

  it('owes a sequence without effect once more', async () => {
    const { sequences } = await dryRun(planOf(), { hasEffect: ({ sequence }) => sequence !== 'second-winner' });
    expect(countOf(sequences, 'second-winner')).toBe(2);
  });

  it.each([
    ['overlap', 3],
    ['successor', 2],
    ['known-leader', 1],
  ] as const)('plays a sequence that keeps missing its %s %i times', async (miss, times) => {
    const { rounds } = await dryRun(ownPlan(), { misses: ({ sequence }) => (sequence === 'depose' ? [miss] : []) });
    expect(rounds.filter(({ sequence, owed }) => sequence === 'depose' && owed)).toHaveLength(times);
  });

  it('gives no time to snapshots that are out of reach, by what the system says or by a first try', async () => {
    const needsSnapshot = ({ goals }: Round) => goals?.includes('snapshot') === true;
    const tries = async (compactsAfter: number, system = {}) =>
      (await dryRun(ownPlan(adapter({ compactsAfter })), system)).rounds.filter(needsSnapshot).length;
    expect(await tries(3000)).toBe(3);
    expect(await tries(3000, { misses: (round: Round) => (needsSnapshot(round) ? ['snapshot'] : []) })).toBe(1);
    expect(await tries(100_000)).toBe(0);
  });

  it('steers no election if the system names no leader', async () => {
    expect((await dryRun(planOf(), { leader: null })).effects).not.toContain('race');
  });

  it('is not extended for a system that no longer serves', async () => {
    expect((await dryRun(planOf(), { electionMs: 3000 })).loadMs).toBeGreaterThan(1.5 * MINUTE_MS);
    const { rounds, loadMs } = await dryRun(planOf(), { electionMs: 3000, recovers: false });
    expect(loadMs - roundMs(rounds.at(-1) as Round, 3000)).toBeLessThan(planOf().timeMs);
  });

  it('begins no round after a quarter of an hour', async () => {
    const electionMs = 5 * MINUTE_MS;
    const { rounds, loadMs } = await dryRun(planOf(), { electionMs });
    expect(loadMs).toBeGreaterThan(15 * MINUTE_MS);
    expect(loadMs - roundMs(rounds.at(-1) as Round, electionMs)).toBeLessThan(15 * MINUTE_MS);
  });
});

describe('a run with --time', () => {
  it('of two minutes has the longest pause and every nemesis', async () => {
    const plan = ownPlan(adapter(), { time: 2 * MINUTE_MS });
    const { sequences, effects } = await dryRun(plan, { electionMs: 1000 });
    expect(sequences).toContain('longest-pause');
    expect(effects).toEqual(new Set(plan.nemeses));
  });

  it('reaches a named nemesis although its named sequences could take all the time', async () => {
    const plan = planOf({ schedule: ['races'], nemesis: ['race', 'disk'], time: 20_000 });
    expect((await dryRun(plan)).effects).toContain('disk');
  });
});

describe('the sequences that a default run leaves out', () => {
  it('are played by a long --time before any comes again', async () => {
    const plan = planOf({ time: 5 * MINUTE_MS });
    const { sequences } = await dryRun(plan);
    const first = sequences.filter((name) => name !== 'single').slice(0, plan.sequences?.length);
    expect(first.toSorted()).toEqual(plan.sequences?.toSorted());
  });

  it.each([500, 20_000])('are played by --schedule complete if an election takes %i ms', async (electionMs) => {
    const usual = await dryRun(planOf(), { electionMs });
    const complete = await dryRun(planOf({ schedule: ['complete'] }), { electionMs });
    expect(leftOut(planOf(), usual.sequences).length).toBeGreaterThan(10);
    expect(leftOut(planOf(), complete.sequences)).toEqual([]);
  });

  it.each([500, 3000])('are played by four runs together if an election takes %i ms', async (electionMs) => {
    const { system } = adapter({ status: () => ({}), survivesPower: true });
    const plans = [0, 1, 2, 3].map((number) => planOf({ system, cluster: 'local', runs: 4 }, 1, number));
    const runs = await Promise.all(plans.map((plan) => dryRun(plan, { electionMs })));
    const played = runs.flatMap(({ sequences }) => sequences);
    expect(played).toContain('seesaw');
    expect(leftOut(plans[0] as StoredPlan, played)).toEqual([]);
  });
});

describe('shards', () => {
  const shardPlaces = async (plan: StoredPlan, system = {}) =>
    (await dryRun(plan, system)).rounds.flatMap(({ sequence, at }) => (sequence === 'shards' ? at : []));

  it('each lose their leader in every way, and the other failovers take turns through them', async () => {
    const plan = ownPlan();
    const ways = plan.rounds?.filter(({ family }) => family === 'shards') ?? [];
    const places = await shardPlaces(plan, { groups: GROUPS });
    expect(places.toSorted()).toEqual(ways.flatMap(() => ['a', 'b']).toSorted());
    const { rounds } = await dryRun(plan, { groups: GROUPS });
    const failovers = rounds.filter(({ family, sequence }) => family === 'failovers' && sequence !== 'blackout');
    expect(new Set(failovers.map(({ at }) => at))).toEqual(new Set(['a', 'b']));
  });

  it('get every sequence once before any is repeated for another of them', async () => {
    const groups = Object.fromEntries([1, 2, 3, 4, 5, 6].map((i) => [`p${i}`, ['n1', 'n2', 'n3']]));
    const { rounds, sequences } = await dryRun(ownPlan(), { groups, electionMs: 1000 });
    const stepsOf = (round: Round) => JSON.stringify(round.steps);
    const ofShards = rounds.filter(({ sequence }) => sequence === 'shards');
    const repeat = ofShards.find((round, i) => ofShards.slice(0, i).map(stepsOf).includes(stepsOf(round)));
    expect(new Set(ofShards.slice(0, 6).map(({ at }) => at)).size).toBe(6);
    expect(rounds.indexOf(repeat as never)).toBeGreaterThan(sequences.indexOf('ignorant-quorum'));
    expect(sequences).toContain('ignorant-quorum');
  });

  it('of a slow system get no repeats', async () => {
    expect(await shardPlaces(ownPlan(), { groups: GROUPS, electionMs: 90_000 })).toEqual(['a', 'b']);
  });

  it('are looked for at each node if the system reports none', async () => {
    expect((await shardPlaces(ownPlan())).slice(0, 5)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
  });

  it('that may not exist get no more time in a long run', async () => {
    expect(await shardPlaces(ownPlan(adapter(), { time: 10 * MINUTE_MS }))).toEqual(await shardPlaces(ownPlan()));
  });

  it('get no time in three nodes, or under one leader for each term', async () => {
    const oneLeaderPerTerm = { durable: true, survivesPower: false, detectsDataLoss: false };
    expect(await shardPlaces(ownPlan(adapter(), { nodes: 3 }))).toEqual([]);
    expect(await shardPlaces({ ...ownPlan(), oneLeaderPerTerm })).toEqual([]);
  });
});

describe('a system with tiers', () => {
  it('has one of its gateways paused for long, and then each tier hit, before any sequence', async () => {
    const { sequences } = await dryRun(ownPlan(tieredAdapter(OBJECT_STORE)), { leader: null });
    const order = [...new Set(sequences)].filter((name) => !REQUEST_SEQUENCES.includes(name));
    expect(order.slice(0, 2)).toEqual(['longest-pause', 'tour']);
    expect(sequences.lastIndexOf('tour')).toBeLessThan(sequences.indexOf('depose'));
  });

  it.each([
    ['each tier that may have a leader', { leader: null }, ['master', 'volume']],
    ["the leader's tier once that is known", { leader: 'n4' }, ['master']],
    ['the groups, and in a tier that reports none', { groups: { a: ['n6', 'n7'] } }, ['a', 'master']],
  ])('has failovers in %s', async (_, system, expected) => {
    const tiers = [
      { name: 'gateway', nodes: ['n1', 'n2'], keepsData: false, hasClients: true },
      { name: 'master', nodes: ['n3', 'n4', 'n5'], keepsData: true, hasClients: false },
      { name: 'volume', nodes: ['n6', 'n7'], keepsData: true, hasClients: false },
    ];
    const { rounds } = await dryRun({ ...planOf({ schedule: ['depose'], nodes: 7 }), tiers }, system);
    expect(new Set(rounds.map(({ at }) => at))).toEqual(new Set(expected));
  });
});

it('a single node that promises durability gets 30 power cuts or more, and every other nemesis', async () => {
  const plan = ownPlan(adapter({ survivesPower: true }), { nodes: 1 });
  const { sequences, effects } = await dryRun(plan, { electionMs: 1000, leader: null });
  expect(countOf(sequences, 'power-cycle')).toBeGreaterThanOrEqual(30);
  expect(effects).toEqual(new Set(plan.nemeses));
});

describe('a plan with a plain list of rounds', () => {
  const round = (sequence: string, more = {}): Round => ({
    sequence,
    steps: [{ fault: 'kill/one', at: 'leader', to: { plus: 1 } }],
    calm: 0,
    ...more,
  });
  const { families: _, ...plan } = planOf();

  it('from an older version plays its rounds for shards, and then the list in order', async () => {
    const old = {
      ...plan,
      rounds: ['probe', 'freeze', 'depose'].map((name) => round(name)),
      shardRounds: [round('shards')],
    };
    const { sequences } = await dryRun(currentPlan(old), { groups: GROUPS });
    expect(sequences.slice(0, 4)).toEqual(['shards', 'shards', 'freeze', 'depose']);
  });

  it('from shrinking plays each round where it had played', async () => {
    const rounds = [round('shards', { group: 'b' }), round('depose', { group: 'b' }), round('shards', { node: 'n2' })];
    const played = await dryRun({ ...plan, rounds, playsOnce: true }, { groups: GROUPS });
    expect(played.rounds.map(({ at }) => at)).toEqual(['b', 'b', 'n2']);
  });
});
