import { describe, expect, it } from 'vitest';
import { Random } from '../../src/random/random.js';
import { partsOf, planRun } from '../../tests/support/implied-target.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { descendant, search, type SearchedRun, type SearchOptions, type SearchProgress, mutate } from './search.js';
import type { RunSummary } from './summary.js';
import { basePlan, valid } from './testing/plans.js';
import { swarm } from '../../runner/run/plan/swarm.js';

const never = new AbortController().signal;

interface Searched {
  /** In starting order. */
  readonly begun: readonly StoredPlan[];
  readonly progress: readonly SearchProgress[];
  readonly found: readonly RunSummary[];
}

/** Runs a search on fake threads. `turns` sets their speed and `outcome` their results. */
async function searched(
  outcome: (plan: StoredPlan, number: number) => RunSummary,
  over: Partial<SearchOptions> = {},
  threads = 2,
  turns: (number: number) => number = () => 1,
): Promise<Searched> {
  const begun: StoredPlan[] = [];
  const progress: SearchProgress[] = [];
  const pool: SearchOptions['pool'] = {
    size: threads,
    run: async (plan) => {
      const number = begun.push(plan) - 1;
      for (let i = 0; i < turns(number); i++) await Promise.resolve();
      return outcome(plan, number);
    },
  };
  const { found } = await search({
    planOf: (number) => basePlan(1000 + number),
    runs: 100,
    goesOn: false,
    pool,
    random: Random.fromSeed(1),
    signal: never,
    onRun: (_, at) => void progress.push(at),
    ...over,
  });
  return { begun, progress, found };
}

/** Every plan reaches one unique state and one shared state. */
function newStates(plan: StoredPlan): RunSummary {
  return valid(plan, [plan.seed, 7]);
}

function failing(plan: StoredPlan): RunSummary {
  return { ...valid(plan), verdict: 'invalid', kind: 'safety' };
}

describe('a search', () => {
  it('performs the requested number of runs', async () => {
    for (const runs of [1, 31, 100]) expect((await searched(newStates, { runs })).begun.length).toBe(runs);
  });

  it.each([1, 2, 5, 64])('searches the same way on %i threads, regardless of their speed', async (threads) => {
    const usual = await searched(newStates);
    const other = await searched(newStates, {}, threads, (number) => (number * 7) % 50);
    const byText = ({ begun }: Searched): readonly string[] => begun.map((plan) => JSON.stringify(plan)).sort();
    expect(byText(other)).toEqual(byText(usual));
    expect(other.progress.at(-1)).toEqual(usual.progress.at(-1));
  });

  it('names each plan by numbers from which it can be rebuilt', async () => {
    const options = { planOf: (number: number) => basePlan(1000 + number), random: Random.fromSeed(1), mutate };
    const runs: SearchedRun[] = [];
    await searched(newStates, { ...options, runs: 256, onRun: (run) => void runs.push(run) });
    expect(Math.max(...runs.map(({ lineage }) => lineage.length))).toBeGreaterThan(2);
    for (const { plan, lineage } of runs) expect(descendant(lineage, options)).toEqual(plan);
  });

  it('searches differently with other random numbers', async () => {
    expect((await searched(newStates, { random: Random.fromSeed(2) })).begun).not.toEqual(
      (await searched(newStates)).begun,
    );
  });

  it('stops after a failure, unless asked to continue', async () => {
    const third = (plan: StoredPlan, number: number): RunSummary => (number === 2 ? failing(plan) : valid(plan));
    const stopped = await searched(third);
    expect(stopped.begun.length).toBeLessThanOrEqual(4);
    expect(stopped.found.map(({ plan }) => plan.seed)).toEqual([1002]);
    const [went, all] = [await searched(third, { goesOn: true }), await searched(failing, { goesOn: true })];
    expect([went.begun.length, went.found.length]).toEqual([100, 1]);
    expect(all.found.length).toBe(100);
    expect(all.found.map(({ plan }) => plan.seed)).toEqual(
      all.found.map(({ plan }) => plan.seed).sort((a, b) => a - b),
    );
  });

  it.each([
    ['a broken promise', { verdict: 'invalid', kind: 'safety' }, true],
    ['no progress', { verdict: 'invalid', kind: 'liveness' }, true],
    ['a run that could not be carried out', { verdict: 'failed' }, true],
    ['a checker that came to no end', { verdict: 'unknown', kind: 'safety' }, true],
    ['a run that shows too little', { verdict: 'unknown', kind: 'coverage' }, false],
    ['a valid run', { verdict: 'valid' }, false],
  ] as const)('decides whether this is a failure: %s', async (_, what, failure) => {
    const { found } = await searched((plan) => ({ ...valid(plan), ...what }), { runs: 3, goesOn: true });
    expect(found.length).toBe(failure ? 3 : 0);
  });

  it('starts no run after the time is up', async () => {
    let begun = 0;
    const { begun: plans } = await searched(
      (plan) => {
        begun++;
        return valid(plan);
      },
      { enough: () => begun >= 10 },
    );
    expect(plans.length).toBeLessThanOrEqual(11);
  });

  it('returns partial results when aborted', async () => {
    const stop = new AbortController();
    const { begun, found } = await searched(
      (plan, number) => {
        if (number === 5) {
          stop.abort(new Error('enough'));
          throw stop.signal.reason;
        }
        return failing(plan);
      },
      { signal: stop.signal, goesOn: true },
    );
    expect(begun.length).toBeLessThanOrEqual(7);
    expect(found.length).toBeGreaterThanOrEqual(5);
  });

  it('rejects with the error of a failed thread', async () => {
    await expect(
      searched(() => {
        throw new Error('broken');
      }),
    ).rejects.toThrow('broken');
  });

  it('mutates only plans that reached new states', async () => {
    const mutants = ({ begun }: Searched): readonly StoredPlan[] =>
      begun.filter(
        (plan, i) =>
          JSON.stringify(plan) !== JSON.stringify(basePlan(plan.seed)) ||
          begun.findIndex(({ seed }) => seed === plan.seed) < i ||
          plan.seed >= 1100 ||
          plan.seed < 1000,
      );
    const nothing = await searched((plan) => valid(plan, [7]));
    const much = await searched(newStates);
    expect(nothing.progress.at(-1)).toMatchObject({ states: 1, corpus: 1 });
    expect(much.progress.at(-1)?.states).toBeGreaterThan(60);
    // None in the first generation, then about a third.
    expect(mutants({ ...much, begun: much.begun.slice(0, 32) })).toEqual([]);
    expect(mutants(much).length).toBeGreaterThan(10);
    expect(mutants(much).length).toBeLessThan(40);
    expect((await searched((plan) => valid(plan, []))).begun).toEqual(
      Array.from({ length: 100 }, (_, i) => basePlan(1000 + i)),
    );
  });

  it('uses every fresh seed once', async () => {
    const asked: number[] = [];
    await searched(newStates, {
      planOf: (number) => {
        asked.push(number);
        return basePlan(1000 + number);
      },
    });
    expect(asked).toEqual(Array.from({ length: asked.length }, (_, i) => i));
    expect(asked.length).toBeLessThan(100);
  });
});

const plan = swarm({ ...basePlan(1), schedule: ['independent'] }, partsOf(basePlan(1)), {
  nodes: false,
  nemeses: false,
  time: false,
  rate: false,
  options: [],
});

function changed(mutant: StoredPlan): readonly string[] {
  const before: Readonly<Record<string, unknown>> = plan;
  return Object.entries(mutant).flatMap(([name, value]) =>
    JSON.stringify(value) === JSON.stringify(before[name]) ? [] : [name],
  );
}

describe('a mutation', () => {
  const mutants = Array.from({ length: 300 }, (_, i) => mutate(plan, Random.fromSeed(i)));

  it('changes at most one property, and eventually each of them', () => {
    for (const mutant of mutants)
      expect(changed(mutant).filter((name) => name !== 'command').length).toBeLessThanOrEqual(1);
    expect(new Set(mutants.flatMap(changed))).toEqual(new Set(['seed', 'world', 'paces', 'rate']));
  });

  it('reorders the rounds of a plan that has them, except for the probe', () => {
    const played = planRun({ cluster: 'sim', schedule: ['mixed'] }, 1, 0);
    const orders = Array.from({ length: 30 }, (_, i) => mutate(played, Random.fromSeed(i)).rounds ?? []);
    expect(new Set(orders.map((rounds) => JSON.stringify(rounds))).size).toBeGreaterThan(1);
    for (const rounds of orders)
      expect([rounds[0], new Set(rounds)]).toEqual([played.rounds?.[0], new Set(played.rounds)]);
  });

  it('is the same for the same random numbers', () => {
    expect(mutate(plan, Random.fromSeed(5))).toEqual(mutants[5]);
  });

  it('yields a runnable plan', () => {
    for (const mutant of mutants) {
      expect(partsOf(mutant).provider.virtual?.setting.safeParse(mutant.world)).toMatchObject({ success: true });
      for (const { quiet, length } of Object.values(mutant.paces ?? {})) {
        expect(quiet).toBeGreaterThan(0);
        expect(length).toBeGreaterThan(0);
        expect(length).toBeLessThanOrEqual(4);
      }
    }
  });

  it('reseeds the world or draws a new one', () => {
    const network = ({ world }: StoredPlan): Readonly<Record<string, unknown>> =>
      (world as { readonly network: Readonly<Record<string, unknown>> }).network;
    const { seed: _, ...before } = network(plan);
    const worlds = mutants.filter((mutant) => changed(mutant).includes('world')).map(network);
    const same = worlds.filter(({ seed: _seed, ...rest }) => JSON.stringify(rest) === JSON.stringify(before));
    expect(same.length).toBeGreaterThan(20);
    expect(worlds.length - same.length).toBeGreaterThan(20);
  });

  it('works without a nemesis', () => {
    const calm = { ...plan, nemeses: [], paces: {} };
    for (let i = 0; i < 50; i++) expect(mutate(calm, Random.fromSeed(i)).nemeses).toEqual([]);
  });
});
