/** Draws the transactions of one group: a few rows in two buckets, of which each changes at most once. */
import type { AccessPath, BucketRange, Random, RangeStatement, RangeStep, RowStep } from '../../src/internal.js';

export type Transaction = readonly RangeStep[];

/**
 * Each bucket has a row that never changes, with the lowest id. A query that returns it has seen the opening, so any
 * other row that it lacks was removed later. Without it, a replica that lags would seem to show a delete too early.
 */
const ANCHORS: readonly RowStep[] = [
  ['insert', 1, 1],
  ['insert', 2, 2],
];

/** The other rows, each with its bucket before and after its change. In each bucket, the kinds of change alternate. */
const CHANGES: readonly (readonly [id: number, before: number | null, after: number | null])[] = [
  [3, 2, 1],
  [4, null, 1],
  [5, null, 2],
  [6, 1, null],
  [7, 2, null],
  [8, null, 1],
  [9, null, 2],
  [10, 1, 2],
];
/** Inserts the rows that exist at first. It must commit before the group's other transactions begin. */
export const OPENING: Transaction = [
  ...ANCHORS,
  ...CHANGES.flatMap(([id, before]): RowStep[] => (before === null ? [] : [['insert', id, before]])),
];
const WRITES = CHANGES.map(([id, before, after]): RowStep => {
  if (after === null) return ['delete', id, null];
  return [before === null ? 'insert' : 'update', id, after];
});

/** A delete by a predicate only returns a count, so its bucket never has more than one row. */
const LONE_BUCKET = 3;
export const ALL_BUCKETS: BucketRange = [1, LONE_BUCKET];
const RANGES: readonly BucketRange[] = [
  [1, 1],
  [2, 2],
  [1, 2],
];

/** `q` is a query and `w` a write. To check and then write makes write skew, and to ask again shows a phantom. */
const SHAPES = ['qw', 'qw', 'qw', 'qqw', 'qwq', 'wq', 'w', 'ww', 'q', 'q', 'qq', 'qq', 'qq', 'qq', 'qqq', 'qqq'];

/** A full scan reads the rows of all groups. Beyond this many groups, scans get rarer as the table grows. */
const GROUPS_WITH_MANY_SCANS = 50;

/** The transactions that follow the opening. `number` counts the groups from 0. */
export function drawGroup(
  random: Random,
  number: number,
  statements: readonly RangeStatement[],
): readonly Transaction[] {
  const writes = random.shuffle(WRITES);
  const deletes = statements.includes('delete-where');
  const kinds = statements.filter((f) => f !== 'delete-where');
  const path = (): AccessPath => {
    const isScan = random.float() < Math.min(1, GROUPS_WITH_MANY_SCANS / number) / 3;
    return isScan ? 'scan' : random.pick(['index', 'key']);
  };
  const query = (): RangeStep => {
    const [from, to] = random.pick(RANGES);
    // The lone row has a witness in bucket 2.
    const last = deletes && to === 2 ? LONE_BUCKET : to;
    return [kinds.length === 0 ? 'select' : random.pick(kinds), [from, last, path()], null];
  };

  const transactions: Transaction[] = [];
  while (writes.length > 0) {
    const letters = random.pick(SHAPES).split('');
    transactions.push(letters.map((letter) => (letter === 'w' ? writes.shift() : undefined) ?? query()));
  }
  if (deletes) transactions.splice(random.int(transactions.length), 0, ...random.shuffle(racingDelete(query, path())));
  return transactions;
}

/**
 * One transaction inserts the lone row, and the other deletes it by its bucket if it finds it. A query that returns the
 * witness has seen that insert.
 */
function racingDelete(query: () => RangeStep, path: AccessPath): readonly Transaction[] {
  const witness = ANCHORS.length + CHANGES.length + 1;
  return [
    [
      ['insert', witness, 2],
      ['insert', witness + 1, LONE_BUCKET],
    ],
    [query(), query(), ['delete-where', [LONE_BUCKET, LONE_BUCKET, path], null], query()],
  ];
}

export function isOpening([first]: Transaction): boolean {
  return first?.[0] === 'insert' && first[1] === ANCHORS[0]?.[1];
}
