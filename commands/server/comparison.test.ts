import { expect, it } from 'vitest';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import {
  compareCheckers,
  compareExercised,
  compareFaults,
  compareFigures,
  compareOperations,
  comparePlans,
} from './comparison.js';
import { outcomeDifference, settingsDifference } from './difference.js';

const { plan, run, results } = syntheticRun({ seed: 1, operations: 100 });
const files = { plan, run, results, troubles: [] };

it('finds no difference between a run and itself', () => {
  const rows = [
    ...comparePlans(files, files),
    ...compareFigures(results, results),
    ...compareOperations(results, results),
    ...compareFaults(results, results),
    ...compareExercised(results, results),
    ...compareCheckers({ results, troubles: [] }, { results, troubles: [] }),
  ];
  expect(rows.length).toBeGreaterThan(30);
  expect(rows.filter(({ differs, change }) => differs || change !== undefined)).toEqual([]);
});

it('lists differing settings, including nested ones', () => {
  const other = { ...plan, seed: 2, systemOptions: { leases: { ms: 5 } }, command: 'another', keys: 3 };
  expect(comparePlans(files, { ...files, plan: other }).filter(({ differs }) => differs)).toEqual([
    { name: 'seed', values: ['1', '2'], differs: true },
    { name: 'systemOptions.leases.ms', values: ['–', '5'], differs: true },
    { name: 'keys', values: ['–', '3'], differs: true },
  ]);
});

it('gives the range of a load whose length depends on the elections', () => {
  const other = { ...plan, leastTimeMs: 30_000, timeMs: 50_000 };
  const rows = comparePlans(files, { ...files, plan: other }).filter(({ differs }) => differs);
  expect(rows.map(({ name, values }) => `${name} ${values[1]}`)).toEqual(['time 30 s to 50 s']);
});

it('reports how much a figure changed', () => {
  const changed = compareFigures({ ...results, leaderChanges: 4 }, { ...results, leaderChanges: 3 }).filter(
    ({ differs }) => differs,
  );
  expect(changed).toEqual([{ name: 'leader changes', values: ['4', '3'], differs: true, change: '−25%' }]);
  expect(
    compareFigures(results, { ...results, leaderChanges: 21 }).find(({ name }) => name === 'leader changes')?.change,
  ).toBe('×21');
});

it('compares a run without results', () => {
  expect(compareFigures(undefined, results).every(({ values }) => values[0] === '–')).toBe(true);
  expect(compareFaults(results, undefined).map(({ values }) => values)).toEqual([
    ['0 of 1 took effect', '–'],
    ['1 of 1 took effect', '–'],
  ]);
});

it.each([
  [{}, 'Both runs are valid, with similar throughput and latency'],
  [{ okPerSecond: 60, p99Ms: 150 }, 'Both runs are valid; B has 40% lower throughput and 3 times the p99 latency'],
  [{ okPerSecond: 105, p50Ms: 6 }, 'Both runs are valid; B has 20% higher median latency'],
  [{ okPerSecond: null }, 'Both runs are valid'],
])('sums up a change of figures to %j', (changed, sentence) => {
  const figures = { okPerSecond: 100, p50Ms: 5, p99Ms: 50, okDuringFaults: 1, okOtherwise: 1, recoveryMs: 1 };
  const a = { ...files, results: { ...results, figures } };
  const b = { ...files, results: { ...results, figures: { ...figures, ...changed } } };
  expect(outcomeDifference(a, b)).toBe(sentence);
});

it('says first that the verdicts differ', () => {
  const stuck = { ...results, verdict: 'invalid', kind: 'liveness' } as const;
  expect(outcomeDifference(files, { ...files, results: stuck })).toBe('B is stuck, while A is valid');
  expect(outcomeDifference({ troubles: [] }, files)).toBe('B is valid, while A has no verdict');
});

it('names the settings that most likely explain a difference', () => {
  const changed = { plan: { ...plan, seed: 2, bugs: ['local-read'] }, run: { ...run, revision: 'abc' }, troubles: [] };
  expect([files, { ...files, plan: { ...plan, seed: 2 } }, changed].map((b) => settingsDifference(files, b))).toEqual([
    'Their settings and seeds are the same.',
    'Their settings differ only in seed (1 → 2).',
    'They differ in bugs (none → local-read), revision (– → abc) and 1 other setting.',
  ]);
});
