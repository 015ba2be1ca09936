import { describe, expect, it } from 'vitest';
import type { HostReport, Support } from '../../../src/control/host-report.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { planRun, subjectOf, targetOf } from '../../../tests/support/implied-target.js';
import { isRace } from '../../store/rounds.js';
import { FaultTable } from './fault-table.js';
import { whyNotSteered } from './obstacles.js';
import { SUBJECTS } from './portfolio.js';
import { planSchedule } from './schedule.js';
import { RACES } from './sequences.js';

type Options = Partial<TestOptions>;
const planOf = (options: Options, number = 0) => planRun({ links: 'relays', ...options }, 1, number);
const racesOf = ({ rounds = [] }: Pick<ReturnType<typeof planOf>, 'rounds'>) => [
  ...new Set(rounds.filter(isRace).map(({ sequence }) => sequence)),
];

/** Plans a default run of the Paxos service with a changed adapter or changed links. */
function scheduleOf(adapter: object, links: Support = { ok: true, by: 'relays', holds: true }, options: Options = {}) {
  const { system, provider } = targetOf({});
  const capabilities = new Map([['links', links] as const, ['kill', { ok: true, by: 'a signal' }] as const]);
  const host: HostReport = { provider: 'local', facts: [], capabilities };
  const plan = planOf({ nemesis: ['partition', 'kill'] });
  const table = new FaultTable(subjectOf({ ...system, ...adapter }), plan, host);
  return planSchedule(plan, options, {
    target: { ...targetOf({}), provider, system: table.system },
    table,
    number: 0,
    period: 1,
  });
}

describe('steered rounds on real nodes', () => {
  it('are owed by a default run, if they fit', () => {
    const plan = planOf({});
    const early = plan.rounds?.filter(({ owed }) => owed) ?? [];
    expect(racesOf({ rounds: early }).toSorted()).toEqual(['second-winner', 'stale-votes']);
    expect(early.filter(isRace).map(({ optional }) => optional)).toEqual([true, true]);
    expect([plan.racesNote, plan.nemesisTraits['race']?.needs]).toEqual([undefined, ['links']]);
  });

  it('get a round that is never skipped if --nemesis names them beside others', () => {
    const { rounds = [] } = planOf({ nemesis: ['partition', 'race'], time: 15_000 });
    expect(racesOf({ rounds: rounds.filter(({ optional, owed }) => owed && !optional) })).toHaveLength(1);
  });

  it('are all in the first four runs', () => {
    expect(new Set([0, 1, 2, 3].flatMap((number) => racesOf(planOf({}, number))))).toEqual(new Set(Object.keys(RACES)));
  });

  it.each<Options>([{ nemesis: ['partition', 'kill'] }, { schedule: ['independent'] }, { schedule: ['depose'] }])(
    'are left out without a note with %j',
    (options) => {
      const { nemeses, racesNote } = planOf(options);
      expect([nemeses.includes('race'), racesNote]).toEqual([false, undefined]);
    },
  );

  it.each<[Options, number]>([
    [{ schedule: ['races'] }, 8],
    [{ nemesis: ['race'] }, 8],
    [{ nemesis: ['race'], cluster: 'sim' }, 8],
    [{ nemesis: ['race/seesaw'] }, 1],
    [{ nemesis: ['kill'], schedule: ['comeback'] }, 1],
    [{ schedule: ['depose', 'seesaw', 'comeback'] }, 2],
    [{ schedule: ['races'], nodes: 3 }, 7],
    [{ nemesis: ['partition', 'race/comeback'] }, 1],
  ])('follow a probe and are never skipped with %j', (options, count) => {
    const plan = planOf(options);
    expect([racesOf(plan).length, plan.rounds?.[0]?.sequence]).toEqual([count, 'probe']);
    expect(plan.rounds?.filter(isRace).filter(({ optional }) => optional)).toEqual([]);
  });

  it('join a schedule that has none if --nemesis names them', () => {
    expect(racesOf(planOf({ nemesis: ['partition', 'race'], schedule: ['depose'] }))).toEqual(
      SUBJECTS['races']?.sequences,
    );
  });

  it('kill a system that is killed only on request if --nemesis says so', () => {
    const { system, provider } = targetOf({});
    const spared = { ...system, onlyIfNamed: { kill: 'it forgets' } };
    const table = new FaultTable(subjectOf(spared), planOf({}));
    const setting = { target: { ...targetOf({}), provider, system: spared }, table, number: 0, period: 1 };
    const racesWith = (nemesis: string[], name: string) =>
      racesOf(planSchedule(planOf({ nemesis }), { nemesis, schedule: [name] }, setting));
    expect(() => racesWith(['partition'], 'comeback')).toThrow('--schedule comeback needs faults that');
    expect([racesWith(['partition'], 'seesaw'), racesWith(['kill'], 'comeback')]).toEqual([['seesaw'], ['comeback']]);
  });

  it.each([{ onlyIfNamed: { kill: 'it forgets' } }, { unbearable: { 'kill/majority': 'no' } }, { durable: false }])(
    'kill no node of a system with %j',
    (adapter) =>
      expect(racesOf(scheduleOf(adapter)).toSorted()).toEqual(['half-repaired', 'seesaw', 'stale-acks', 'stale-votes']),
  );

  it.each<[object, Support | undefined, string]>([
    [{ status: undefined }, undefined, 'does not report the roles of its nodes. Add status to the adapter'],
    [{ onlyIfNamed: { race: 'it is slow' } }, undefined, 'it is slow. Add --schedule races'],
    [{}, { ok: true, by: 'a plug-in' }, 'cannot hold messages back. Run the system on the local cluster'],
    [{}, { ok: true, by: 'nft', holds: { why: 'no queues', remedy: 'Load them.' } }, 'no queues. Load them.'],
  ])('are missed with a reason and a remedy: %j, %j', (adapter, links, note) => {
    const planned = scheduleOf(adapter, links);
    expect([racesOf(planned), planned.racesNote]).toEqual([[], expect.stringContaining(note)]);
  });

  it.each([
    [3, undefined],
    [2, 'steering needs three nodes that keep data'],
  ])('count only the %i of five nodes that keep data', (count, why) => {
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const tiers = [
      { name: 'store', nodes: nodes.slice(0, count), hasClients: false, keepsData: true },
      { name: 'gateway', nodes: nodes.slice(count), hasClients: true, keepsData: false },
    ];
    expect(whyNotSteered({ nodes: 5, tiers }, targetOf({}), undefined)?.why).toBe(why);
  });

  it('are refused if they are named in vain', () => {
    expect(() => scheduleOf({ status: undefined }, undefined, { schedule: ['seesaw'] })).toThrow(
      '--schedule seesaw: paxos does not report the roles',
    );
    expect(() => planOf({ schedule: ['races'], nodes: 2 })).toThrow('--schedule races: steering needs three nodes');
    expect(() => planOf({ nemesis: ['race'], system: 'synod' })).toThrow('--nemesis race: synod has no elections');
    expect(() => planOf({ nemesis: ['race'], schedule: ['independent'] })).toThrow('plays only in rounds');
  });
});

describe('steered rounds in a simulated search', () => {
  const plansOf = (options: Options) => Array.from({ length: 24 }, (_, n) => planOf({ cluster: 'sim', ...options }, n));
  const steered = (options: Options) => plansOf(options).filter(({ nemeses }) => nemeses.includes('race'));

  it('fill every sixth run, and 24 seeds play all of them', () => {
    const plans = steered({});
    expect(plans.map(({ seed }) => seed)).toEqual([5, 11, 17, 23]);
    expect(new Set(plans.flatMap(racesOf))).toEqual(new Set(Object.keys(RACES)));
  });

  it('keep what the user has set', () => {
    const [plan] = steered({ nodes: 3, rate: 7, time: 9000, option: { leaseMs: 77 } });
    expect(plan).toMatchObject({ nodes: 3, rate: 7, timeMs: 9000, systemOptions: { leaseMs: 77 } });
    expect(plan?.playsOnce).toBeUndefined();
  });

  it.each<Options>([
    { nemesis: ['partition', 'kill'] },
    { about: 'leaders' },
    { schedule: ['independent'] },
    { time: 2000 },
    { system: 'synod' },
    { option: { quorums: 'flexible' } },
  ])('are left out with %j', (options) => expect(steered(options)).toEqual([]));
});
