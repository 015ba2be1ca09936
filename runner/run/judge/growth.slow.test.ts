// @module-tag own-process
import { afterAll, beforeAll, expect, it } from 'vitest';
import { CallCounter, withoutArrays } from '../../../checkers/testing/effort.js';
import { judgeRun } from '../../../tests/support/implied-target.js';
import { nightRun, type Night } from './testing/night-run.js';

const SHORT = 30;
const TIMES = 4;
/** Searches and sorts add a logarithm. */
const MOST_GROWTH = 4.1;

const counter = new CallCounter(/\/(runner\/analysis|runner\/run\/judge|src\/history)\//);

beforeAll(() => counter.start());
afterAll(() => counter.stop());

function effortOf(night: Night, rounds: number) {
  const { plan, history, facts } = nightRun(night, rounds);
  const guarded = withoutArrays(history);
  return counter.count(() => judgeRun(plan, guarded, facts));
}

it.each<[string, Night, string]>([
  ['valid run', { workload: 'register', nodes: 3 }, 'No stale or lost data'],
  ['loss in the last round', { workload: 'register', nodes: 3, loses: 'last' }, 'before the power cut'],
  ['loss in the first round', { workload: 'set', nodes: 3, loses: 'first', damagesFiles: true }, 'more changes'],
  ['loss in a queue that shows only at the end', { workload: 'queue', nodes: 1, loses: 'first' }, 'power cut'],
  ['loss among replicas of a queue', { workload: 'queue', nodes: 3, loses: 'first' }, 'power cut'],
  ['system that is stuck in the end', { workload: 'register', nodes: 3, isStuck: true }, 'most common error'],
])('explains a %s in steps that grow like the number of faults', async (_, night, words) => {
  const short = await effortOf(night, SHORT);
  const long = await effortOf(night, TIMES * SHORT);
  const { headline, cause = '', rounds, checkers } = long.result;
  expect(checkers.filter(({ valid }) => valid === 'crash')).toEqual([]);
  expect(`${headline} ${cause}`).toContain(words);
  expect(rounds?.list).toHaveLength(TIMES * SHORT);
  expect(short.calls).toBeGreaterThan(SHORT);
  expect(long.calls / short.calls).toBeLessThan(MOST_GROWTH);
});
