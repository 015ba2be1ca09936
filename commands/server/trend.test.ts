import { expect, it } from 'vitest';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { usualRange } from './statistics.js';
import { TestResults } from './testing/results-folder.js';

const { plan, run, results } = syntheticRun({ seed: 1, operations: 10 });
type Night = readonly [timeMs: number, okPerSecond: number, changes?: Partial<StoredResults>];
const STEADY = [100, 102, 98, 101, 99].map((rate): Night => [30_000, rate]);

/** The trends page after five steady nights and some more. */
async function trendsAfter(...nights: readonly Night[]): Promise<string> {
  using folder = new TestResults();
  for (const [i, [timeMs, okPerSecond, changes]] of [...STEADY, ...nights].entries()) {
    const figures = { okPerSecond, p50Ms: 5, p99Ms: 50, okDuringFaults: 1, okOtherwise: 1, recoveryMs: null };
    folder.write(`s/${i}/plan.json`, { ...plan, timeMs });
    folder.write(`s/${i}/run.json`, { ...run, started: `2026-01-1${i}T00:00:00.000Z` });
    folder.write(`s/${i}/results.json`, { ...results, figures, ...changes });
  }
  return await (await folder.app().request('/trends')).text();
}

it('finds the usual range without its outliers, if there are enough values', () => {
  expect(usualRange([10, 12, 9, 11, 500, 10])).toEqual({ from: 9, to: 12 });
  expect(usualRange([100, 100, 100, 100, 105])).toEqual({ from: 100, to: 105 });
  expect(usualRange([10, 12, 9, 500])).toBeUndefined();
});

it.each([
  [103, null, 'This test passed'],
  [200, ['better'], 'This test passed'],
  [50, ['worse'], 'This test performed worse than usual'],
])('marks a throughput of %i after about 100 as %j', async (rate, marks, sentence) => {
  const page = await trendsAfter([30_000, rate]);
  expect(page.match(/(?<=<circle class=")\w+/g)).toEqual(marks);
  expect(page).toContain(`<h1>${sentence}`);
});

it('draws one line for the runs of a command, although their rounds differ in length and faults', async () => {
  using folder = new TestResults();
  const rounds = { unitMs: 1, aimed: 0, replaced: 0, summary: '', list: [] };
  for (const [i, nemesis] of ['kill', 'pause'].entries()) {
    folder.write(`s/${i}/plan.json`, { ...plan, sequences: [], nemeses: [nemesis] });
    folder.write(`s/${i}/results.json`, { ...results, rounds: { ...rounds, loadMs: 15_141 + 2000 * i } });
  }
  const page = await (await folder.app().request('/trends')).text();
  expect(page.match(/(?<=<h3>)[^<]+/g)).toEqual(['2 runs of 15 s to 17 s']);
});

it('never puts runs outside a suite on one line if they were planned with different lengths', async () => {
  const page = await trendsAfter(
    [5000, 20],
    [5000, 21],
    [30_000, 9, { interrupted: true }],
    [30_000, 9, { verdict: 'invalid', shortenedToMs: 1000 }],
  );
  expect(page.match(/(?<=<h3>)[^<]+/g)).toEqual(['2 runs of 5 s', '5 runs of 30 s']);
  expect(page).toContain('leave out 2 runs');
  expect(page).toContain('<h1>This test failed');
});
