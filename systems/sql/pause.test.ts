import { expect, it } from 'vitest';
import { mysqlTransactions } from '../mariadb/dialect.js';
import { postgresTransactions } from '../postgres/dialect.js';
import { pausingOnce } from './pause.js';

it('waits only after the first statement, and keeps the transaction from being idle', async () => {
  const events: (string | number)[] = [];
  const send = async (statement: string) => ({ rows: [], matched: events.push(statement) });
  const sql = pausingOnce(send, 1200, async (ms) => void events.push(ms));
  expect((await sql('first')).matched).toBe(1);
  await sql('second');
  expect(events).toEqual(['first', 500, 'SELECT 1', 500, 'SELECT 1', 200, 'SELECT 1', 'second']);
});

it('pauses unless reads take locks', () => {
  const workload = 'list-append';
  expect(postgresTransactions('t', { workload, isolation: 'serializable' }).pauses).toBe(true);
  expect(mysqlTransactions('t', { workload, isolation: 'repeatable-read' }).pauses).toBe(true);
  expect(mysqlTransactions('t', { workload, isolation: 'serializable' }).pauses).toBe(false);
});
