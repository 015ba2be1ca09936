import { expect, it } from 'vitest';
import type { Op, Operation } from '../../src/history/op.js';
import { readAppFile, type Test } from '../file.js';
import { courseOf } from '../judge/unreadable.js';
import { Rounds } from '../rounds.js';
import { Comparison } from './comparison.js';

const nothing = (): undefined => undefined;
const TEST = readAppFile('app.mjs', { tests: { shop: { actions: { buy: nothing }, read: nothing } } }).tests[0] as Test;

/** Two calls of `buy`, one after the other or at once, and then two reads of `sold`. The calls may return `ids`. */
function roundOf(serial: number, overlaps: boolean, sold: number, ids?: readonly number[]): readonly Operation[] {
  const call = (f: string, from: number, to: number, result: unknown): Operation => {
    const event = (type: Op['type'], at: number, value: unknown): Op => {
      const index = 10 * serial + at;
      return { index, time: index, process: 0, type, f, key: `shop-${serial}`, value };
    };
    const invoke = event('invoke', from, f === 'buy' ? 1 : null);
    return { invoke, completion: event('ok', to, result) };
  };
  const [first = null, second = null] = ids?.map((id) => ({ id })) ?? [];
  const buys = [call('buy', 0, overlaps ? 2 : 1, first), call('buy', overlaps ? 1 : 2, 3, second)];
  return [...buys, call('read', 4, 5, { sold }), call('read', 6, 7, { sold })];
}

it('only counts the rounds that fit, and compares a round with a sample of the serial ones', () => {
  const serial = Array.from({ length: 300 }, (_, i) => roundOf(i, false, 2));
  const races = [roundOf(300, true, 2), roundOf(301, true, 2), roundOf(302, true, 1)];
  const { resolved, unresolved, suspects } = new Comparison(TEST, Rounds.of([...serial, ...races]), courseOf([], 0));
  expect([...resolved.values()]).toEqual([2]);
  expect(unresolved).toEqual([...serial, races[2]]);
  // Both orders of the two calls are the same sequence.
  expect(suspects.map(({ candidates }) => candidates.length)).toEqual([2 * 100]);
});

it('keeps the only serial round that explains a race among its samples', () => {
  const serial = Array.from({ length: 300 }, (_, i) => roundOf(i, false, 2, i === 150 ? [1, 2] : [1, 1]));
  const race = roundOf(300, true, 2, [1, 2]);
  const { findings, suspects } = new Comparison(TEST, Rounds.of([...serial, race]), courseOf([], 0));
  expect(findings.length + suspects.length).toBe(0);
});
