import { describe, expect, it } from 'vitest';
import type { TestOptions } from '../../../src/options/test-options.js';
import { planRun } from '../../../tests/support/implied-target.js';
import { expectedRounds, roundsMs } from '../../store/round-length.js';
import { nemesesIn } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';
import { dryRun } from '../record/testing/dry-run.js';
import { dealt } from './deal.js';
import { adapter, OBJECT_STORE, tieredAdapter } from './testing/adapter.js';

type Options = Partial<TestOptions>;

const planOf = (options: Options, seed = 1, number = 0) => planRun({ links: 'relays', ...options }, seed, number);
const batchOf = (options: Options & { runs: number }) =>
  Array.from({ length: options.runs }, (_, number) => planOf(options, 1, number));
/** Each part has another seed. */
const partsOf = (options: Options, of: number) =>
  Array.from({ length: of }, (_, i) => planOf({ ...options, part: { part: i + 1, of } }, 100 * of + 7 * i));
const usersSystem = (): Options => {
  const { system } = adapter({ status: () => ({}), survivesPower: true });
  return { system, cluster: 'local' };
};
const owedIn = ({ rounds = [] }: Pick<StoredPlan, 'rounds'>) =>
  rounds
    .filter(({ owed, sequence }) => owed === 'once' && sequence !== 'probe')
    .map(({ family, sequence }) => `${family} ${sequence}`);
const playedBy = async (plans: readonly StoredPlan[], electionMs: number) => {
  const runs = await Promise.all(plans.filter(({ rounds }) => rounds).map((plan) => dryRun(plan, { electionMs })));
  return new Set(runs.flatMap(({ sequences }) => sequences));
};

describe('the parts of a run', () => {
  it.each([2, 3, 7])('owe each of its rounds once, if there are %i with different seeds', (of) => {
    const options = usersSystem();
    expect(partsOf(options, of).flatMap(owedIn).toSorted()).toEqual(owedIn(planOf(options)).toSorted());
  });

  it('keep a round that the others may lack, such as one for transactions', () => {
    const { rounds = [], families = [] } = planOf({});
    const reference = { families, rounds: rounds.filter(({ sequence }) => sequence !== 'depose') };
    for (const part of [1, 2]) {
      const own = dealt({ families, rounds }, { part: { part, of: 2 }, reference, needsEachNemesis: false });
      expect(owedIn(own)).toContain('failovers depose');
    }
  });

  it('let every nemesis take effect, and each measure a failover', async () => {
    const options = usersSystem();
    const plans = partsOf(options, 3);
    const owed = plans.flatMap(({ rounds = [] }) => [...nemesesIn(expectedRounds(rounds))]);
    expect(new Set(owed)).toEqual(nemesesIn(expectedRounds(planOf(options).rounds ?? [])));
    for (const { rounds = [] } of plans) expect(rounds[0]).toMatchObject({ sequence: 'probe', owed: 'once' });
  });

  it('are about equally long, and end when they owe nothing', async () => {
    const plans = partsOf(usersSystem(), 3);
    const owedMs = plans.map(({ rounds = [] }) => {
      const own = expectedRounds(rounds).filter(({ family = '' }) => !/probe|shards/.test(family));
      return roundsMs(own, 1000);
    });
    expect(Math.max(...owedMs)).toBeLessThan(1.25 * Math.min(...owedMs));
    const whole = await dryRun(planOf({}));
    for (const plan of partsOf({}, 3)) expect((await dryRun(plan)).loadMs).toBeLessThan(0.6 * whole.loadMs);
  });

  it('each keep the faults that the user has named', async () => {
    const nemesis = ['partition', 'kill', 'clock', 'slow'];
    for (const plan of partsOf({ nemesis }, 8)) expect((await dryRun(plan)).effects).toEqual(new Set(nemesis));
  });

  it('each kill a node of every tier', () => {
    const options = { ...tieredAdapter(OBJECT_STORE), schedule: ['mixed'] };
    const stopsIn = ({ rounds = [] }: StoredPlan) =>
      rounds.filter(({ sequence, owed, between }) => sequence === 'tour' && owed && !between).length;
    expect(partsOf(options, 3).map(stopsIn)).toEqual([3, 3, 3]);
  });

  it('begin differently with --time', async () => {
    const runs = await Promise.all(batchOf({ time: 15_000, runs: 3 }).map((plan) => dryRun(plan)));
    const beginnings = runs.flatMap(({ sequences }) => sequences.slice(0, 2));
    expect(new Set(beginnings).size).toBe(beginnings.length);
  });

  it('need rounds', () => {
    expect(() => partsOf({ nemesis: ['none'] }, 2)).toThrow('--part: this run has no rounds');
  });
});

describe('a batch', () => {
  const assignedIn = ({ schedule, part }: StoredPlan) => `${schedule?.join()}${part ? ` ${part.part}/${part.of}` : ''}`;

  it.each([
    [3, 'mixed 1/3, mixed 2/3, mixed 3/3'],
    [4, 'complete 1/3, complete 2/3, complete 3/3, independent'],
    [7, 'complete 1/4, complete 2/4, complete 3/4, complete 4/4, independent, quorums, leaders'],
  ])('of %i runs plays %s', (runs, assigned) => {
    expect(batchOf({ runs }).map(assignedIn).join(', ')).toBe(assigned);
  });

  it('with --time begins with the sequences that find the most bugs, however many runs it has', async () => {
    expect(await playedBy(batchOf({ runs: 5, time: 15_000 }), 500)).toContain('depose');
  });

  it.each([500, 10_000])('of five plays all that the portfolio does, with elections of %i ms', async (electionMs) => {
    const options = { ...usersSystem(), runs: 5 };
    const divided = await playedBy(batchOf(options), electionMs);
    const inTurns = await playedBy(batchOf({ ...options, schedule: ['portfolio'] }), electionMs);
    expect([...inTurns].filter((name) => !divided.has(name))).toEqual([]);
  });

  it.each([2, 3, 5])('of %i runs lets every workload meet every part within some turns', (runs) => {
    const plans = Array.from({ length: 9 }, (_, i) => batchOf({ runs, turn: i + 1, time: 10_000 })).flat();
    const parts = plans.filter(({ part }) => part !== undefined);
    const pairs = new Set(parts.map((plan) => `${plan.workload} ${assignedIn(plan)}`));
    expect(pairs.size).toBe(new Set(parts.map(({ workload }) => workload)).size * Math.min(runs, 4));
  });
});
