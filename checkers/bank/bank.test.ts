import { describe, expect, it } from 'vitest';
import { History } from '../../src/internal.js';
import { CONTEXT, script } from '../testing/script.js';
import { bank, type BankOptions } from './index.js';

const check = (lines: readonly string[], options: BankOptions = { init: [10, 10, 10] }) =>
  bank(options).check(History.from(script(...lines)), CONTEXT);
const transfer = (process: number, from: unknown, to: unknown, amount: number): string =>
  `${process} transfer ${JSON.stringify({ from, to, amount })}`;
const read = (balances: unknown, f = 'balances'): string[] => [`9 ${f}`, `9 ok ${JSON.stringify(balances)}`];
const thrice = (balances: unknown): string[] => [1, 2, 3].flatMap(() => read(balances));
const PAID = [transfer(0, 0, 1, 3), '0 ok'];

describe('the bank checker', () => {
  it.each<[string, string[], BankOptions?]>([
    ['balances as a list', [...PAID, ...read([7, 13, 10])]],
    ['a stale read', [...PAID, ...read([7, 13, 10]), ...read([10, 10, 10])]],
    ["Jepsen's spelling", [...read({ 0: 30, 1: 0 }, 'read'), ...PAID, ...read({ 0: 27, 1: 3 }, 'read')], {}],
    ['an account that a transfer creates', [...read({ 0: 9 }), ...PAID, ...read({ 0: 6, 1: 3 })], { init: 9 }],
    ['an account that is deleted when empty', [...read({ 0: 3, 1: 0 }), ...PAID, ...read({ 1: 3 })], {}],
    ['both, with the first balances', [...PAID, ...read({ 1: 3 })], { init: { 0: 3, 2: 0 } }],
    ['an empty account that shows late', [...read({ 0: 9 }), ...PAID, ...read({ 0: 6, 1: 3, 2: 0 })], {}],
    ['numbers as text', [...PAID, ...read(['7', '13', '10'])]],
    ['fractions', [...read([0.3, 0]), transfer(0, 0, 1, 0.2), '0 ok', ...read([0.1, 0.2])], {}],
    ['an overdraft that is allowed', [...read([1, 1]), ...PAID, ...read([-2, 4])], { model: 'bank-with-overdraft' }],
    [
      'a bank that starts without accounts',
      [...read({}), ...PAID, ...read({ 0: -3, 1: 3 })],
      { model: 'bank-with-overdraft' },
    ],
  ])('accepts %s', async (_, lines, options) => {
    expect(await check(lines, options)).toMatchObject({ valid: true, anomalies: [] });
  });

  it.each<[string, string[], string, BankOptions?]>([
    [
      'wrong-total',
      [transfer(0, 0, 1, 3), transfer(1, 2, 1, 3), ...read([10, 10, 7])],
      'The accounts added up to 27 instead of 30: 3 left account 2, but did not arrive in account 1.',
    ],
    [
      'wrong-total',
      [...read({ x: 5, y: 5 }), transfer(0, 'x', 'y', 2), '0 fail', ...read({ x: 5, y: 7 })],
      'The accounts added up to 12 instead of 10: 2 arrived in account "y", but did not leave account "x".',
      {},
    ],
    [
      'wrong-total',
      [transfer(0, 0, 1, 3), transfer(1, 2, 1, 4), ...read([7, 10, 6])],
      'The accounts added up to 23 instead of 30: only one side of two transfers shows.',
    ],
    // The transfer has the missing amount, but other accounts.
    ['wrong-total', [transfer(0, 0, 1, 3), ...read([10, 10, 7])], 'The accounts added up to 27 instead of 30.'],
    [
      'wrong-total',
      [...read([7, 10]), ...read([7, 13]), ...read([10, 10])],
      'The total of the accounts changed from 17 to 20.',
      {},
    ],
    // Most reads are wrong, because a lost update is for good.
    ['wrong-total', [...read([5, 5]), ...PAID, ...thrice([2, 9])], 'The accounts added up to 11 instead of 10.', {}],
    ['wrong-total', [...PAID, ...thrice([2, 8]), ...read([2, 9])], 'The accounts added up to 11 instead of 10.', {}],
    [
      'wrong-total',
      [...PAID, ...read([2, 8]), ...thrice([2, 9])],
      'The total of the accounts changed from 10 to 11.',
      {},
    ],
    [
      'wrong-total',
      [transfer(0, 0, 1, 3), ...read([2, 5]), '0 ok', ...thrice([2, 8])],
      'The total of the accounts changed from 7 to 10.',
      {},
    ],
    [
      'wrong-total',
      [...read({ 0: 9 }), ...PAID, ...read({ 0: 6 })],
      'The accounts added up to 6 instead of 9: 3 left account 0, but did not arrive in account 1.',
      { init: 9 },
    ],
    // Accounts come and go here, so the one that is left out is not the news.
    [
      'wrong-total',
      [...read({ 0: 3 }), ...PAID, ...read({ 1: 3 }), ...read({ 1: 4 })],
      'The accounts added up to 4 instead of 3.',
      {},
    ],
    [
      'wrong-total',
      [...read({ 0: 5 }), ...read({ 0: 5, 1: 4 })],
      'The accounts added up to 5 instead of 20.',
      { init: 20 },
    ],
    ['missing-account', [...PAID, ...read({ 0: 7, 2: 10 })], 'The system showed no balance for account 1.'],
    [
      'missing-account',
      [...read([3, 0]), ...PAID, ...read([null, 3])],
      'The system showed no balance for account 0.',
      {},
    ],
    [
      'unexpected-account',
      [...read({ 0: 9 }), ...PAID, ...read({ 0: 6, 7: 3 })],
      'The system showed an account 7 that was never opened.',
      {},
    ],
    ['wrong-total', read([10, 10, 10]), 'The accounts added up to 30 instead of 100.', { init: 100 }],
    [
      'negative-balance',
      read([-1, 21, 10]),
      'The system showed a balance of -1 in account 0, although no transfer may overdraw an account.',
    ],
    ['missing-account', read([10, null, 10]), 'The system showed no balance for account 1.'],
    ['missing-account', read({ 0: 20, 1: 10 }), 'The system showed no balance for account 2.'],
    ['missing-account', read(null), 'The system showed no balance for account 0.'],
    ['unexpected-account', read([10, 10, 10, 0]), 'The system showed an account 3 that was never opened.'],
  ])('finds a %s in %j', async (kind, lines, brief, options) => {
    expect(await check(lines, options)).toMatchObject({ valid: false, anomalies: [{ kind, brief }] });
  });

  it('blames no pair of half transfers among many, where some pair fits by chance', async () => {
    const roundTrip = [transfer(0, 0, 1, 3), '0 ok', transfer(0, 1, 0, 2), '0 ok'];
    const lines = [...Array.from({ length: 10 }, () => roundTrip).flat(), ...read([0, 19, 10])];
    expect((await check(lines)).anomalies).toMatchObject([{ brief: 'The accounts added up to 29 instead of 30.' }]);
  });

  it('counts the wrong reads only if it knows the total', async () => {
    const later = [...PAID, ...read([2, 8]), ...thrice([2, 9])];
    expect((await check([...read([5, 5]), ...later], {})).summary).toMatch(/^3 of 5 reads/);
    expect((await check(later, {})).summary).toMatch(/^at least 1 of 4 reads/);
  });

  it.each([
    ['no balances were read', PAID],
    ['no read saw a transfer', [...PAID, ...read([10, 10, 10])]],
    ['no transfer succeeded', [transfer(0, 0, 1, 3), '0 fail', ...read([10, 10, 10])]],
    ['no transfer succeeded', [transfer(0, 0, 1, 3), '0 ok false', ...read([10, 10, 10])]],
  ])('does not pass if %s', async (lack, lines) => {
    expect(await check(lines)).toMatchObject({
      valid: 'unknown',
      reason: { brief: `Too little was tested: ${lack}.` },
    });
  });

  it.each<[string[], BankOptions, string]>([
    [read([2 ** 53, 1]), {}, 'too much to add up exactly'],
    [read(30), {}, 'event 1: 30 is not a set of balances'],
    [read([{ id: 0 }]), {}, 'is not a set of balances'],
    [['0 transfer [0,1,3]', '0 ok'], {}, 'event 0: [0,1,3] is not a transfer'],
    [read([1]), { init: 'much' }, '--init: "much" is not a set of balances'],
  ])('refuses %j with %j', async (lines, options, message) => {
    await expect(check(lines, options)).rejects.toThrow(message);
  });
});
