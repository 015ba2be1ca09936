import { expect, it, onTestFinished } from 'vitest';
import { isQueryStep, within, type FaultlineError, type Node, type RangeStep } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { answers, applied, type Table } from '../../workloads/predicates/testing/store.js';
import { readExports } from './exports.js';
import { completedRanges } from './range-results.js';
import { systemOf } from './system.js';

const STEPS: readonly RangeStep[] = [
  ['insert', 5, 1],
  ['select', [1, 2], null],
  ['delete-where', [3, 3], null],
];
const ROWS = [
  [4, 2],
  [5, 1],
];

it.each([
  [[ROWS, 1]],
  [[undefined, ROWS.toReversed(), { rowCount: 1 }]],
  [[{ rows: ROWS.map(([id, bucket]) => ({ id: String(id), bucket: BigInt(bucket ?? 0) })) }, { affectedRows: 1 }]],
  [[STEPS[0], ['select', [1, 2], ROWS], ['delete-where', [3, 3], 1]]],
])('accepts the results %o', (result) => {
  expect(completedRanges('rangeTxn', STEPS, result).map(([, , value]) => value)).toEqual([1, ROWS, 1]);
});

it.each([
  [[ROWS], 'Return an array with the result of each step that has a range.'],
  [[[4, 5], 1], 'each as { id, bucket }'],
  [[[{ id: 4 }], 1], 'each as { id, bucket }'],
  [[ROWS, undefined], 'Return the number of rows'],
])('refuses the results %j', (result, hint) => {
  expect(() => completedRanges('rangeTxn', STEPS, result)).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(hint) as unknown }),
  );
});

/** A serial store. Without `hasBegin`, each step commits by itself. */
function store({ hasBegin = true, checksRows = true, knowsDeletes = true } = {}) {
  const tables = new Map<string, Table>();
  return (_db: unknown, key: string, steps: readonly RangeStep[]) => {
    let table = tables.get(key) ?? new Map<number, number>();
    const results = [];
    for (const [f, subject, value] of steps) {
      const step = [f, subject, value] as RangeStep;
      if (checksRows && (f === 'update' || f === 'delete') && !table.has(subject)) return false;
      const answered = answers([step], () => table);
      if (isQueryStep(step)) results.push(answered[0]?.[2]);
      if (knowsDeletes || f !== 'delete-where') table = applied(table, answered);
      if (!hasBegin) tables.set(key, table);
    }
    tables.set(key, table);
    return results;
  };
}

async function complaintOf(exports: Record<string, unknown>, statements?: readonly string[]): Promise<string> {
  try {
    const connect = ({ host }: { readonly host: string }) => ({ host });
    const { client, workloads } = systemOf(readExports('range-results.test.ts', { connect, ...exports }));
    const nodes = [{ name: 'n1', endpoint: () => ({ host: 'n1', port: 1 }) } as unknown as Node];
    const parts = { cluster: { nodes }, system: { ports: ['client'], recoveryMs: 20 }, workload: workloads[0] };
    const run = testRun({
      id: 'run1',
      statements,
      ...parts,
    });
    onTestFinished(() => client.teardown?.(run));
    await client.setup?.(run, within(60_000));
    return 'no complaint';
  } catch (error) {
    return `${(error as Error).message} | ${(error as FaultlineError).hint}`;
  }
}

it.each([
  [{}, undefined, 'no complaint'],
  [{}, ['select-for-update', 'update-where', 'delete-where'], 'no complaint'],
  [{ hasBegin: false }, undefined, 'rangeTxn is not one transaction'],
  [{ checksRows: false }, undefined, 'roll back and return false'],
  [{ knowsDeletes: false }, undefined, 'no complaint'],
  [{ knowsDeletes: false }, ['delete-where'], 'Handle the step delete-where'],
])('the trial of a client with %j and the statements %j ends with "%s"', async (flaws, statements, complaint) => {
  expect(await complaintOf({ predicates: { rangeTxn: store(flaws) } }, statements)).toContain(complaint);
});

it('asks for the group', async () => {
  expect(await complaintOf({ rangeTxn: store() })).toContain('export const predicates = { rangeTxn };');
});
