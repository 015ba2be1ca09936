import { expect, it } from 'vitest';
import { changesData, writtenValue } from './changes.js';

const [READ, APPEND] = [
  ['r', 'x', null],
  ['append', 'x', 1],
];

it.each<[string, unknown, boolean]>([
  ['read', null, false],
  ['write', 1, true],
  ['propose', 1, true],
  ['acquire', 1, true],
  ['dequeue', null, true],
  ['txn', [READ, ['read', 'y', null]], false],
  ['txn', [READ, APPEND], true],
  ['txn', 'SELECT 1', true],
  ['batch', [READ], true],
])('knows whether %s of %j is a write', (f, value, expected) => {
  expect(changesData({ f, value })).toBe(expected);
});

it('lets a workload overrule the names', () => {
  const declared = { balance: { readOnly: true }, transfer: {}, read: { readOnly: false }, readReplica: {} };
  const ask = (f: string): boolean => changesData({ f, value: null }, declared);
  expect(Object.keys(declared).map(ask)).toEqual([false, true, true, false]);
  const isZero = ({ value }: { value: unknown }): boolean => value === 0;
  expect([0, 5].map((value) => changesData({ f: 'transfer', value }, { transfer: { readOnly: isZero } }))).toEqual([
    false,
    true,
  ]);
});

it('believes what an event has recorded', () => {
  expect(changesData({ f: 'balance', value: null, readOnly: true })).toBe(false);
  expect(changesData({ f: 'read', value: null, readOnly: false })).toBe(true);
});

it('knows what a compare-and-set writes', () => {
  expect(['cas', 'write'].map((f) => writtenValue({ f, value: [1, 2] }))).toEqual([2, [1, 2]]);
});
