import { describe, expect, it } from 'vitest';
import type { Call } from '../../src/internal.js';
import { mysqlTransactions } from '../mariadb/dialect.js';
import { postgresTransactions } from '../postgres/dialect.js';
import type { Sql } from './session.js';
import type { TransactionSettings } from './transactions.js';

const txn = (...value: readonly unknown[]): Call => ({ f: 'txn', key: 'k0', value });
const READ = ['r', 'a', null];

describe.each([
  ['PostgreSQL', postgresTransactions, ['BEGIN ISOLATION LEVEL REPEATABLE READ']],
  ['MySQL', mysqlTransactions, ['SET TRANSACTION ISOLATION LEVEL REPEATABLE READ', 'BEGIN']],
])('a transaction at %s', (_, tableOf, begin) => {
  /** A table in which every row has this value, or that has no rows. */
  function standIn(value: string | undefined, settings: Partial<TransactionSettings> = {}) {
    const table = tableOf('t', { workload: 'list-append', isolation: 'repeatable-read', ...settings });
    const sent: string[] = [];
    const sql: Sql = async (statement) => {
      sent.push(statement);
      return value === undefined ? { rows: [], matched: 0 } : { rows: [{ value }], matched: 1 };
    };
    const perform = (call: Call, onlyReads = false) =>
      table.perform(sql, call, (work, first = []) => (sent.push(...first), work(sql)), onlyReads);
    return { sent, perform };
  }

  it('sets its own level, and reads without locks by either column', async () => {
    const { sent, perform } = standIn('1');
    await perform(txn(READ, READ), true);
    expect(sent).toEqual([...begin, ...['name', 'alias'].map((by) => `SELECT value FROM t WHERE ${by} = 'k0 a'`)]);
  });

  it.each([
    ['list-append', '3 -5', [3, -5]],
    ['list-append', undefined, []],
    ['multi-register', '3', 3],
    ['multi-register', undefined, null],
  ])('of %s reads %j as %j', async (workload, stored, read) => {
    expect(await standIn(stored, { workload }).perform(txn(READ), true)).toEqual([['r', 'a', read]]);
  });

  it('appends with an upsert, or with an UPDATE and then an INSERT', async () => {
    const { sent, perform } = standIn(undefined);
    await perform(txn(['append', 'a', 1], ['append', 'b', 2]));
    expect(sent.slice(begin.length)).toEqual([
      expect.stringMatching(/^INSERT .* ON .* value = CONCAT\(t.value, ' 1'\)$/),
      expect.stringMatching(/^UPDATE t SET value = CONCAT\(t.value, ' 2'\) WHERE \w+ = 'k0 b'$/),
      "INSERT INTO t (name, alias, value) VALUES ('k0 b', 'k0 b', '2')",
    ]);
  });

  it('that only reads also writes if what it read may not be durable', async () => {
    const { sent, perform } = standIn('1', { flushesReads: true });
    await perform(txn(READ, ['append', 'a', 1]));
    expect(sent.join()).not.toContain('flush');
    await perform(txn(READ), true);
    expect(sent.at(-1)).toMatch(/^(INSERT|UPDATE) .*'flush \d+'/);
  });

  it('transfers what it has computed, lower account first, and never overdraws', async () => {
    const { sent, perform } = standIn('100', { workload: 'bank' });
    const transfer = (amount: number) => perform({ f: 'transfer', value: { from: 5, to: 2, amount } });
    await transfer(100);
    await expect(transfer(101)).rejects.toMatchObject({ error: { code: 'insufficient-funds' } });
    const updates = sent.flatMap((each) => /^UPDATE .* '(\d+)' WHERE .* '(\d)'/.exec(each)?.slice(1) ?? []);
    expect(updates).toEqual(['200', '2', '0', '5']);
  });
});

it.each([
  [true, 2],
  [false, 0],
])(
  'with asyncCommits=%s, %i of four writers skip the flush, for their own transaction only',
  async (asyncCommits, n) => {
    const table = postgresTransactions('t', { workload: 'list-append', isolation: 'repeatable-read', asyncCommits });
    const sent: string[] = [];
    const sql: Sql = async () => ({ rows: [], matched: 1 });
    for (const onlyReads of [true, false, false, true, false, false])
      await table.perform(sql, txn(), (work, first = []) => (sent.push(...first), work(sql)), onlyReads);
    expect(sent.filter((each) => each === 'SET LOCAL synchronous_commit = off')).toHaveLength(n);
  },
);

it.each([
  ['flushed', [true, true, false]],
  [true, [false, false, false]],
] as const)('with asyncCommits=%s, a reader and two writers flush afterward: %j', async (asyncCommits, expected) => {
  const table = postgresTransactions('t', { workload: 'list-append', isolation: 'repeatable-read', asyncCommits });
  const flushes: boolean[] = [];
  const sql: Sql = async () => ({ rows: [], matched: 1 });
  for (const onlyReads of [true, false, false])
    await table.perform(sql, txn(), (work, _, flush) => (flushes.push(flush !== undefined), work(sql)), onlyReads);
  expect(flushes).toEqual(expected);
});
