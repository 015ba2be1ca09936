import { expect, it } from 'vitest';
import { History, type CheckContext, type Op } from '../../src/internal.js';
import { checkerOf } from '../index.js';
import { keyValue } from './index.js';
import { onOtherKeys } from './other-keys.js';

type Call = readonly [f: string, value: unknown, type?: Op['type'], key?: string];

const CONTEXT: CheckContext = {
  timeLimitMs: 10_000,
  memoryLimitBytes: 2 ** 28,
  nodes: ['n1'],
  nemeses: [],
  livenessBoundMs: 1000,
};
const ADD: Call = ['add', 7];
const DELETE: Call = ['deleteKey', null];
const FOUND: Call = ['read', [7]];
const GONE: Call = ['read', []];

/** The calls follow each other at one node, two seconds apart. */
function historyOf(...calls: readonly Call[]): History {
  const events = calls.flatMap(([f, value, type = 'ok', key = 'del0'], process): Op[] => {
    const common = { process, f, key, node: 'n1', time: process * 2e9 };
    return [
      { ...common, index: 2 * process, type: 'invoke', value: f === 'read' ? null : value },
      { ...common, index: 2 * process + 1, type, value },
    ];
  });
  return History.from(events);
}

it.each<[string, readonly Call[], readonly string[]]>([
  ['stays deleted', [ADD, FOUND, DELETE, GONE], []],
  ['is written by a call that timed out', [['add', 7, 'info'], DELETE, GONE, FOUND], []],
  ['is deleted by a call that timed out', [ADD, ['deleteKey', null, 'info'], FOUND, GONE], []],
  ['outlives a failed delete', [ADD, ['deleteKey', null, 'fail'], FOUND], []],
  ['is back for a while', [ADD, DELETE, GONE, FOUND, GONE], ['resurrected-key']],
  ['is there for good', [ADD, DELETE, FOUND], ['resurrected-key']],
  ['is slow to go', [ADD, DELETE, FOUND, GONE], ['late-delete']],
  ['is gone too early', [ADD, GONE, DELETE, GONE], ['stale-read']],
  ['is gone for good', [ADD, GONE, GONE], ['lost-acknowledged']],
  ['is slow to come', [ADD, GONE, FOUND], ['stale-read']],
  ['has another value', [ADD, ['read', [8]]], ['phantom-value']],
])('judges a key that %s', async (_, calls, kinds) => {
  const { valid, anomalies } = await keyValue.check(historyOf(...calls), CONTEXT);
  expect([valid, anomalies.map(({ kind }) => kind)]).toEqual([kinds.length === 0, kinds]);
});

const BATCH: Call = ['batch', [{ first: 1, count: 2, stride: 1, value: 7 }], 'info', 'f0kN'];
const readOf = (number: number, found: number | null): Call => ['read', found, 'ok', `f0k${number}`];

it.each<[string, readonly Call[], readonly string[]]>([
  ['lands late', [BATCH, readOf(2, null), readOf(1, 7), readOf(2, 8)], []],
  ['is half there', [BATCH, readOf(1, 7), readOf(2, null), readOf(1, 7)], ['partial-batch']],
  ['is taken back as a whole', [BATCH, readOf(1, 7), readOf(2, null), readOf(1, null)], ['stale-read', 'stale-read']],
])('judges a batch with an unknown outcome that %s', async (_, calls, kinds) => {
  const { anomalies } = await keyValue.check(historyOf(...calls), CONTEXT);
  expect(anomalies.map(({ kind }) => kind)).toEqual(kinds);
});

it('leaves the other keys to the usual checker, with the indices of their events', async () => {
  const checker = onOtherKeys(checkerOf({ checker: 'linearizable', options: { model: 'set' } }));
  const check = (found: readonly number[]) =>
    checker.check(historyOf(ADD, ['add', 1, 'ok', 'k0'], DELETE, ['read', found, 'ok', 'k0'], GONE), CONTEXT);
  expect(await check([1])).toMatchObject({ valid: true });
  expect(await check([])).toMatchObject({ valid: false, anomalies: [{ key: 'k0', ops: [2, 3, 6, 7] }] });
});
