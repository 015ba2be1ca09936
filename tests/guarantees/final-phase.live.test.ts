// @module-tag long
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { clusters } from '../../runner/registry/built-ins.js';
import { usePlugins } from '../../runner/registry/registered.js';
import { phaseStart } from '../../src/history/notes.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { planRun, runInMemory } from '../support/implied-target.js';

beforeAll(() => usePlugins([join(import.meta.dirname, '../fixtures/stores/lagging.mjs')]));

const SEEDS = Number(process.env.LAGGING_SEEDS ?? 1);
const { signal } = new AbortController();
const host = await clusters['sim']?.examine({ nodeCount: 3, signal });

/** Promises that let reads lag. */
const PROMISES = {
  'list-append': 'read-committed',
  'multi-register': 'read-committed',
  bank: 'snapshot-isolation',
  set: 'eventual',
  counter: 'eventual',
} as const;
type Workload = keyof typeof PROMISES;
const WORKLOADS = Object.keys(PROMISES) as Workload[];

/** Runs in virtual time. `seconds` is the length of the final phase. */
async function play(workload: Workload, option: Record<string, number>, more: Partial<TestOptions> = {}, seed = 1) {
  const load = { nodes: 3, rate: 60, time: 3000, nemesis: ['none'], workload: [workload], promise: PROMISES[workload] };
  const plan = planRun({ system: 'lagging', cluster: 'sim', ...load, option, ...more }, seed, 0, host);
  const { results, ops } = await runInMemory(plan, signal);
  const [final, done] = [phaseStart(ops, 'final'), phaseStart(ops, 'done')];
  const kinds = results.checkers.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));
  return { ...results, kinds, seconds: ((done?.time ?? NaN) - (final?.time ?? NaN)) / 1e9 };
}

describe.each(WORKLOADS)('a store whose nodes all lag, in the workload %s,', (workload) => {
  const LOSS = expect.arrayContaining([workload === 'bank' ? 'wrong-balance' : 'lost-acknowledged']) as unknown;
  /** A register that is written again hides a loss, unless every write is lost. */
  const losesEvery = workload === 'multi-register' ? 1 : 20;

  it.each([{ lagMs: 20_000 }, { lagMs: 6000, spreadMs: 14_000 }])('is valid with %j', async (option) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { verdict, headline, seconds } = await play(workload, option, {}, seed);
      expect(verdict, `seed ${seed}: ${headline}`).toBe('valid');
      expect(seconds).toBeLessThan(23);
    }
  });

  it('is invalid if it also loses writes', async () => {
    const { kinds, seconds } = await play(workload, { lagMs: 6000, losesEvery });
    expect(kinds).toEqual(LOSS);
    expect(seconds).toBeLessThan(40);
  });

  it('is invalid after a bound that was asked for', async () => {
    const { kinds, seconds } = await play(workload, { lagMs: 20_000 }, { livenessBound: 5000 });
    expect(kinds).toEqual(LOSS);
    expect(seconds).toBeLessThan(11);
  });
});

it.each(['list-append', 'bank'] as const)(
  'a loss in %s needs no wait if the nodes are up to date',
  async (workload) => {
    const { verdict, seconds } = await play(workload, { losesEvery: 20 });
    expect([verdict, seconds < 2]).toEqual(['invalid', true]);
  },
);

describe.each(['list-append', 'set'] as const)('a slow final phase of %s', (workload) => {
  const promise = workload === 'set' ? 'linearizable' : PROMISES[workload];
  const options = {
    promise,
    rate: 400,
    time: 10_000,
    concurrency: { count: 1, perNode: true },
    callTimeout: 1000,
    livenessBound: 1000,
  };

  it('goes on while it reaches new keys', async () => {
    const { verdict, seconds } = await play(workload, { coldMs: 300 }, options);
    expect([verdict, seconds > 3]).toEqual(['valid', true]);
  });

  it('says how many keys it did not reach within its limit', async () => {
    const { verdict, headline, cause } = await play(workload, { coldMs: 950 }, options);
    expect(verdict).toBe('unknown');
    expect(`${headline} ${cause}`).toMatch(/\d+ of \d+ keys/);
  });
});
