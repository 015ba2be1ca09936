import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import { codeOf, SqlSession, type Driver, type Sql } from './session.js';

const { signal } = new AbortController();
const failure = (code: string) => ({ name: 'Failed', error: { code } });
const twoInserts = async (sql: Sql): Promise<string> => (await sql('INSERT a'), await sql('INSERT b'), 'done');
const rejectWith = (code: string) => () => Promise.reject(Object.assign(new Error('no'), { code }));

/** A session whose server lists the statements of each connection, and reacts to some of them. */
function standIn(reactions: Readonly<Record<string, (socket: Socket) => unknown>> = {}) {
  const connections: string[][] = [];
  const driver: Driver = async (socket) => {
    const statements: string[] = [];
    connections.push(statements);
    return async (statement) => {
      statements.push(statement);
      await reactions[statement]?.(socket);
      return { rows: [], matched: 0 };
    };
  };
  const login = { host: '', port: 0, user: '', password: '' };
  return {
    connections,
    session: new SqlSession(
      async () => driver,
      () => login,
    ),
  };
}

describe('a transaction', () => {
  it('commits, returns the result of its work, and accepts no statement afterward', async () => {
    const { session, connections } = standIn();
    expect(await session.transaction(signal, twoInserts)).toBe('done');
    const late = await session.transaction(signal, async (sql) => sql);
    await expect(late('INSERT c')).rejects.toThrow('the transaction is over');
    expect(connections).toEqual([['BEGIN', 'INSERT a', 'INSERT b', 'COMMIT', 'BEGIN', 'COMMIT']]);
  });

  it('has an unknown outcome if the flush after its COMMIT fails, whatever the error', async () => {
    const { session, connections } = standIn({ FLUSH: rejectWith('40001') });
    const error = await session.transaction(signal, twoInserts, undefined, 'FLUSH').catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ name: 'Error', message: 'the commit was not flushed: no' });
    expect(codeOf(error)).toBe('');
    expect(connections[0]?.slice(3, 5)).toEqual(['COMMIT', 'FLUSH']);
  });

  it.each([
    ['BEGIN', ['BEGIN']],
    ['INSERT a', ['BEGIN', 'INSERT a']],
    ['INSERT b', ['BEGIN', 'INSERT a', 'INSERT b']],
  ])('fails if the connection closes after %s, and only the next operation reconnects', async (last, sent) => {
    const { session, connections } = standIn({ [last]: (socket) => socket.destroy() });
    await expect(session.transaction(signal, twoInserts)).rejects.toMatchObject(failure('connection-lost'));
    await session.until(signal)('SELECT');
    expect(connections).toEqual([sent, ['SELECT']]);
  });

  it.each([
    ['INSERT b', failure('econnreset')],
    ['COMMIT', { name: 'Error', code: 'ECONNRESET' }],
  ])('that gets no answer to %s ends with %j', async (statement, expected) => {
    const { session } = standIn({ [statement]: (socket) => (socket.destroy(), rejectWith('ECONNRESET')()) });
    await expect(session.transaction(signal, twoInserts)).rejects.toMatchObject(expected);
  });

  it.each([
    ['INSERT a', failure('timeout')],
    ['COMMIT', { name: 'AbortError' }],
  ])('that times out during %s ends with %j, and closes its connection', async (statement, expected) => {
    const deadline = new AbortController();
    const { session } = standIn({ [statement]: () => new Promise(() => deadline.abort()) });
    await expect(session.transaction(deadline.signal, twoInserts)).rejects.toMatchObject(expected);
    expect(session.isOpen).toBe(false);
  });

  it('is rolled back at its first error, even if its work goes on', async () => {
    const { session, connections } = standIn({ 'INSERT a': rejectWith('ER_LOCK_DEADLOCK') });
    const work = (sql: Sql) =>
      sql('INSERT a')
        .catch(() => sql('INSERT b'))
        .catch(() => undefined);
    await expect(session.transaction(signal, work)).rejects.toMatchObject(failure('er-lock-deadlock'));
    await session.until(signal)('SELECT');
    expect(connections).toEqual([['BEGIN', 'INSERT a', 'ROLLBACK', 'SELECT']]);
  });

  it('passes on an error of its work, and closes a connection that does not roll back', async () => {
    const { session, connections } = standIn({ ROLLBACK: rejectWith('ER_UNKNOWN_COM_ERROR') });
    const mine = new Error('mine');
    await expect(session.transaction(signal, () => Promise.reject(mine))).rejects.toBe(mine);
    await session.until(signal)('SELECT');
    expect(connections).toEqual([['BEGIN', 'ROLLBACK'], ['SELECT']]);
  });
});
