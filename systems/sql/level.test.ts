import { expect, it } from 'vitest';
import { atLevel } from './level.js';

it.each([
  [['SELECT 1'], ['BEGIN HIGH', 'SELECT 1', 'COMMIT']],
  [['SELECT broken'], ['BEGIN HIGH', 'SELECT broken', 'ROLLBACK']],
  [['UPDATE'], ['UPDATE']],
  [
    ['BEGIN', 'SELECT 1', 'COMMIT', 'SELECT 2'],
    ['BEGIN', 'SELECT 1', 'COMMIT', 'BEGIN HIGH', 'SELECT 2', 'COMMIT'],
  ],
])('sends %j as %j', async (statements, expected) => {
  const sent: string[] = [];
  const server = async (statement: string) => {
    sent.push(statement);
    if (statement.includes('broken')) throw new Error('no such column');
    return { rows: [], matched: 0 };
  };
  const sql = atLevel(server, ['BEGIN HIGH'], (statement) => statement.startsWith('SELECT'));
  for (const statement of statements) await sql(statement).catch(() => undefined);
  expect(sent).toEqual(expected);
});
