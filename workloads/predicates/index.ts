import {
  isQueryStep,
  onlySelects,
  RANGE_STATEMENTS,
  RANGE_TXN,
  rangeStepsOf,
  type OpDraft,
  type RangeStatement,
  type TableRow,
  type Workload,
} from '../../src/internal.js';
import { finalPhase } from '../shared/final-phase.js';
import { withLongReaders } from '../shared/long-readers.js';
import { TRANSACTION_LOAD } from '../shared/transactions.js';
import { ALL_BUCKETS, type Transaction } from './group.js';
import { rangeLoad } from './load.js';
import { examineRanges, RANGE_TRIAL } from './trial.js';

const READ_ALL = { f: RANGE_TXN, value: [['select', ALL_BUCKETS, null]] };
/** A long reader waits after its first step. It then needs index entries that later commits have made obsolete. */
const LONG_READ: Transaction = [
  ['select', [1, 2, 'key'], null],
  ['select', [1, 1, 'index'], null],
  ['select', [2, 2, 'index'], null],
  ['select', [1, 2, 'key'], null],
];

/** Runs transactions with range queries. Each row changes at most once, so a result shows which changes it saw. */
export const predicatesWorkload: Workload = {
  name: 'predicates',
  description:
    'Runs transactions that query ranges and insert, move and delete rows, which finds phantoms. They must keep the ' +
    'isolation level that the system promises, by default strict serializability.',
  operations: {
    [RANGE_TXN]: {
      meaning:
        `steps such as ["select", [from, to], null] and ["insert", id, bucket] -> the same steps, with each query's ` +
        'rows filled in; each key has its own rows',
      readOnly: onlySelects,
      parameters: ['key', 'steps'],
    },
  },
  ...TRANSACTION_LOAD,
  statements: RANGE_STATEMENTS,
  generator: (run) => {
    const width = run.keys ?? Math.ceil(run.concurrency / TRANSACTION_LOAD.clientsPerGroup);
    const statements = (run.statements ?? ['select']) as readonly RangeStatement[];
    return withLongReaders(run, rangeLoad({ width, statements }), longReaderBefore);
  },
  final: (run, keys, round) => {
    const probe = (id: number) => ({ f: RANGE_TXN, value: [['insert', id, 1]] });
    return finalPhase(run, keys, { probe, look: READ_ALL, valuesIn: idsIn, manyKeys: true }, round);
  },
  audits: true,
  checkers: [{ checker: 'lost' }, { checker: 'predicates' }],
  trial: RANGE_TRIAL,
  examine: examineRanges,
  onlyIfGrouped: true,
};

/** A long reader comes just before a delete or a move, which make the entries of an index obsolete. */
function longReaderBefore(op: OpDraft): OpDraft | undefined {
  const removes = rangeStepsOf(op)?.some(([f]) => f === 'delete' || f === 'update') === true;
  return removes ? { ...op, value: LONG_READ } : undefined;
}

function idsIn(value: unknown): readonly number[] {
  const queries = rangeStepsOf({ f: RANGE_TXN, value })?.filter(isQueryStep) ?? [];
  return queries.flatMap(([, , rows]) => (Array.isArray(rows) ? rows.map(([id]: TableRow) => id) : []));
}
