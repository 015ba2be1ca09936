import { expect, it } from 'vitest';
import { syntheticRun } from '../report/testing/synthetic-run.js';
import {
  compareCheckers,
  compareExercised,
  compareFaults,
  compareFigures,
  compareOperations,
  comparePlans,
} from './comparison.js';

const { plan, results } = syntheticRun({ seed: 1, operations: 100 });

it('marks nothing between a run and itself', () => {
  const rows = [
    ...comparePlans(plan, plan),
    ...compareFigures(results, results),
    ...compareOperations(results, results),
    ...compareFaults(results, results),
    ...compareExercised(results, results),
    ...compareCheckers({ results, troubles: [] }, { results, troubles: [] }),
  ];
  expect(rows.length).toBeGreaterThan(30);
  expect(rows.filter(({ differs, change }) => differs || change !== undefined)).toEqual([]);
});

it('names what was planned otherwise, however deep it lies', () => {
  const other = { ...plan, seed: 2, systemOptions: { leases: { ms: 5 } }, command: 'another', keys: 3 };
  expect(comparePlans(plan, other).filter(({ differs }) => differs)).toEqual([
    { name: 'seed', values: ['1', '2'], differs: true },
    { name: 'systemOptions.leases.ms', values: ['–', '5'], differs: true },
    { name: 'keys', values: ['–', '3'], differs: true },
  ]);
});

it('tells by how much a figure changed', () => {
  const changed = compareFigures({ ...results, leaderChanges: 4 }, { ...results, leaderChanges: 3 }).filter(
    ({ differs }) => differs,
  );
  expect(changed).toEqual([{ name: 'changes of leader', values: ['4', '3'], differs: true, change: '−25%' }]);
  expect(
    compareFigures(results, { ...results, leaderChanges: 21 }).find(({ name }) => name === 'changes of leader')?.change,
  ).toBe('×21');
});

it('compares a run without results', () => {
  expect(compareFigures(undefined, results).every(({ values }) => values[0] === '–')).toBe(true);
  expect(compareFaults(results, undefined).map(({ values }) => values)).toEqual([
    ['1, 0 with effect', '–'],
    ['1, 1 with effect', '–'],
  ]);
});
