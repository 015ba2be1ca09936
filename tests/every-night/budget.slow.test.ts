import { expect, it } from 'vitest';
import { answerOf } from '../../runner/report/answer.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const never = new AbortController().signal;

/** Simulated time stands in for real time here, so the plan gets its budget by hand. */
async function runWithBudget(ms: number, schedule: string) {
  const planned = planRun({ cluster: 'sim', nodes: 3, rate: 20, schedule: [schedule], nemesis: ['all'] }, 1, 0);
  const plan: StoredPlan = { ...planned, budget: { ms, endMs: 1000, spentMs: 2000 } };
  return (await runInMemory(plan, never)).results;
}

it('ends the load in time, and says what the budget has left', async () => {
  const results = await runWithBudget(18_000, 'mixed');
  expect(results.verdict).toBe('valid');
  expect(results.rounds?.loadMs).toBeLessThan(15_500);
  expect(answerOf(results).advice).toMatch(/The budget of 18 s left no time for [a-z-]+, /);
});

it.each([
  [1000, 'mixed'],
  [3500, 'mixed'],
  [1000, 'independent'],
])('is unknown with a budget of %i ms and the schedule %s, and names the remedy', async (ms, schedule) => {
  const { verdict, advice } = await runWithBudget(ms, schedule);
  expect(verdict).toBe('unknown');
  expect(advice).toContain('Raise --budget');
});
