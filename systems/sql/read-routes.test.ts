import { expect, it } from 'vitest';
import { messageOf } from '../../src/internal.js';
import { refuseSplitReads } from './read-routes.js';
import type { Sql, SqlSession } from './session.js';

type Route = (connection: number, read: number) => string;

it.each<[string, Route, string]>([
  ['the primary', () => 'primary', 'accepted'],
  ['one replica', () => 'replica', 'proxy sends reads to another server than writes'],
  ['a server for each connection', (connection) => (connection % 3 ? 'primary' : 'replica'), 'another server'],
  ['a server for each statement', (_, read) => (read % 2 ? 'replica' : 'primary'), 'another server'],
])('judges a proxy whose reads go to %s', async (_, route, words) => {
  let connections = 0;
  const answering =
    (server: () => string): Sql =>
    async () => ({ rows: [{ server: server() }], matched: 0 });
  const connect = (): SqlSession => {
    const connection = connections++;
    let reads = 0;
    return {
      transaction: (_signal: AbortSignal, work: (sql: Sql) => unknown) => work(answering(() => 'primary')),
      until: () => answering(() => route(connection, reads++)),
      [Symbol.dispose]: () => undefined,
    } as unknown as SqlSession;
  };
  const probe = { label: 'proxy', table: 't', identity: 'id()', connect };
  expect(await refuseSplitReads(probe, new AbortController().signal).then(() => 'accepted', messageOf)).toContain(
    words,
  );
});
