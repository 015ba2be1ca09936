import { expect, it } from 'vitest';
import { Random } from '../../../src/random/random.js';
import { planRun, runInMemory } from '../../../tests/support/implied-target.js';
import { scriptOf } from '../../../runner/run/record/script.js';
import { summarize } from '../summary.js';
import { fitted } from './script-edit.js';
import { shrink, sizeOf } from './shrink.js';
import { failsLike, Trials } from './trials.js';

const never = new AbortController().signal;

it('shrinks a run to one that fails in the same way every time', { timeout: 180_000 }, async () => {
  const plan = planRun(
    { cluster: 'sim', bug: ['local-read'], workload: ['register'], nemesis: ['partition', 'kill'], time: 3000 },
    1000,
    0,
  );
  const failure = await summarize(plan, never);
  expect([failure.verdict, failure.kind]).toEqual(['invalid', 'safety']);
  const { ops } = await runInMemory(plan, never);
  const scripted = fitted({ ...plan, core: false, script: scriptOf(plan, ops) });
  const trials = new Trials({
    fails: async (each) => failsLike(failure, await summarize(each, never)),
    signal: never,
    jobs: 1,
    enough: () => false,
  });
  const smaller = await shrink(scripted, { trials, random: Random.fromSeed(1), key: failure.key });
  const { operations, faults } = sizeOf(smaller);
  expect(operations).toBeLessThanOrEqual(12);
  expect(faults).toBeLessThanOrEqual(3);
  const again = [await summarize(smaller, never), await summarize(smaller, never)];
  expect(again.map((each) => failsLike(failure, each))).toEqual([true, true]);
});

it('derives a script in which each client repeats its own operations', { timeout: 60_000 }, async () => {
  const plan = planRun(
    { cluster: 'sim', workload: ['append'], nemesis: ['partition', 'kill', 'pause'], time: 3000 },
    77,
    0,
  );
  const { ops } = await runInMemory(plan, never);
  const again = await runInMemory({ ...plan, script: scriptOf(plan, ops) }, never);
  const calls = (all: typeof ops): readonly string[] =>
    all
      .filter(({ process, type }) => typeof process === 'number' && type === 'invoke')
      .map(({ process, f, key, value }) => JSON.stringify([Number(process) % plan.concurrency, f, key, value]))
      .sort();
  expect(calls(again.ops)).toEqual(calls(ops));
});
