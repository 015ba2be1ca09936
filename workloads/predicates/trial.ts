import { isDeepStrictEqual } from 'node:util';
import {
  canonical,
  isQueryStep,
  RANGE_TXN,
  type QueryStep,
  type RangeStatement,
  type RangeStep,
  type Trial,
  type TrialCall,
  type TrialStep,
} from '../../src/internal.js';

const HINT =
  'Run the steps in order and commit them. For each select, return the rows of this key whose bucket is in the ' +
  'range, both ends included.';

/** The transactions with their results. The ids and buckets differ, so that a mix-up of the two shows. */
const SCRIPT: readonly (readonly RangeStep[])[] = [
  [
    ['select', [1, 2, 'index'], []],
    ['insert', -101, 2],
    ['insert', 7, 1],
    ['insert', 8, 1],
  ],
  [
    ['update', 7, 3],
    ['delete', 8, null],
    ['select', [1, 2, 'key'], [[-101, 2]]],
  ],
  [
    ['select', [1, 1, 'index'], []],
    [
      'select',
      [2, 3, 'scan'],
      [
        [-101, 2],
        [7, 3],
      ],
    ],
  ],
];

export const RANGE_TRIAL: readonly TrialStep[] = SCRIPT.map((steps) => ({
  f: RANGE_TXN,
  value: withoutResults(steps),
  expected: [steps],
  when: 'without any concurrency',
  hint: HINT,
}));

function withoutResults(steps: readonly RangeStep[]): readonly RangeStep[] {
  return steps.map((step) => (isQueryStep(step) ? [step[0], step[1], null] : step));
}

/** Tries the statements of this run, and a write to a row that does not exist. */
export async function examineRanges(trial: Trial): Promise<void> {
  const statements = (trial.run.statements ?? ['select']) as readonly RangeStatement[];
  await trial.withClient(async (call) => {
    for (const f of statements) await tryStatement(trial, call, f);
    await refuseMissingRow(trial, call, ['update', 9, 1]);
    await refuseMissingRow(trial, call, ['delete', 9, null]);
  });
}

async function tryStatement(trial: Trial, call: TrialCall, f: RangeStatement): Promise<void> {
  const isDelete = f === 'delete-where';
  const query: QueryStep = [f, [2, 2, 'index'], isDelete ? 1 : [[8, 2]]];
  const after: QueryStep = ['select', [2, 2, 'index'], isDelete ? [] : [[8, 2]]];
  const steps: readonly RangeStep[] = [['insert', 7, 1], ['insert', 8, 2], query, after];
  const result = await call(RANGE_TXN, trial.newKey(), withoutResults(steps));
  if (isDeepStrictEqual(result, steps)) return;
  throw trial.setback(
    `${RANGE_TXN} returned ${canonical(result)} instead of ${canonical(steps)} without any concurrency`,
    f === 'select' ? HINT : `Handle the step ${f}, or remove it from --statements.`,
  );
}

/** A node that lags may not have the row yet. If the transaction committed anyway, its write would seem lost. */
async function refuseMissingRow(trial: Trial, call: TrialCall, step: RangeStep): Promise<void> {
  const hasCommitted = await call(RANGE_TXN, trial.newKey(), [step]).then(
    () => true,
    () => false,
  );
  if (!hasCommitted) return;
  throw trial.mistake(
    `${RANGE_TXN} committed although its ${step[0]} found no row`,
    'If an update or a delete of one row changes nothing, roll back and return false.',
  );
}
