import { expect, it } from 'vitest';
import type { Operation } from '../../src/internal.js';
import { rowItemsOf } from './rows.js';

function txn(type: 'ok' | 'fail' | 'info', ...value: readonly unknown[]): Operation {
  const invoke = { index: 0, time: 0, process: 0, type: 'invoke', f: 'rangeTxn', value } as const;
  return { invoke, completion: { ...invoke, type } };
}

const OPENING = txn('ok', ['insert', 1, 1], ['insert', 2, 1], ['insert', 3, 3]);

it('expects every change to last, except an insert that a delete may have undone', () => {
  const [item] = rowItemsOf([
    OPENING,
    txn('ok', ['update', 1, 2]),
    txn('fail', ['delete', 2, null]),
    txn('info', ['delete-where', [3, 3], null]),
  ]);
  expect(item?.writes.map(({ value }) => value)).toEqual(['insert of row 1', 'insert of row 2', 'update of row 1']);
});

it.each([
  [[1, 3], [[1, 2]], ['insert of row 1', 'update of row 1', 'delete of row 2']],
  [
    [1, 3],
    [
      [1, 1],
      [2, 1],
    ],
    ['insert of row 1', 'insert of row 2'],
  ],
  [[2, 2], [], []],
])('takes a query of %j that returns %j to show %j', (range, rows, shown) => {
  const [item] = rowItemsOf([
    OPENING,
    txn('ok', ['update', 1, 2], ['delete', 2, null]),
    txn('ok', ['select', range, rows]),
  ]);
  expect(item?.reads.map(({ value }) => value)).toEqual([shown]);
});

it.each([
  [1, 'delete of row 3'],
  [0, 'insert of row 3'],
])('expects a delete by a predicate with the count %i to leave the %s', (count, lasting) => {
  const [item] = rowItemsOf([OPENING, txn('ok', ['delete-where', [3, 3], count])]);
  expect(item?.writes.map(({ value }) => value)).toEqual(['insert of row 1', 'insert of row 2', lasting]);
});
