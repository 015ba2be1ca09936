import { describe, expect, it } from 'vitest';
import * as pg from '../testing/postgres.js';
import { checkStreams, client, server, Stage, statementsOf, type Script, type Seen } from '../testing/streams.js';
import { postgres } from './index.js';

const INT4 = 23;
const TEXT = 25;
const LOGIN = [
  client(pg.STARTUP),
  server(pg.message('R', pg.int32(3))),
  client(pg.message('p', Buffer.from('secret\0'))),
  server(pg.LOGGED_IN, pg.message('K', Buffer.alloc(8)), pg.ready()),
];
const NOTIFICATION = pg.message('A', pg.int32(1), Buffer.from('news\0hello\0'));
const COPY_IN = pg.message('G', Buffer.alloc(3));
const COPY_DATA = pg.message('d', Buffer.from('1\n'));
const COPY_DONE = pg.message('c');
const run = (sql: string): Buffer => Buffer.concat([pg.parse('', sql), pg.bind(''), pg.EXECUTE]);
const BEGUN = Buffer.concat([pg.PARSED, pg.BOUND]);
const FAILED = { error: { code: '23505', message: 'duplicate' }, inTransaction: false };

const CASES: Readonly<Record<string, { readonly script: Script; readonly seen: readonly Seen[] }>> = {
  'simple queries between chores': {
    script: [
      client(pg.query(' -- ping\n;')),
      server(pg.message('I'), pg.ready(), NOTIFICATION),
      client(pg.query('BEGIN; SELECT a, b FROM t')),
      server(
        Buffer.concat([pg.complete('BEGIN'), pg.columns(TEXT, TEXT), pg.row('é', null), pg.row('x', 'y')]),
        Buffer.concat([pg.complete('SELECT 2'), NOTIFICATION, pg.ready('T')]),
      ),
    ],
    seen: [
      { text: 'BEGIN; SELECT a, b FROM t', values: [], reply: { rows: 2, values: ['é', null], inTransaction: true } },
    ],
  },
  'a named statement whose types the database describes': {
    script: [
      client(pg.parse('s1', 'SELECT $1'), pg.describeStatement('s1'), pg.FLUSH),
      server(pg.PARSED, pg.parameters(INT4), pg.columns(INT4)),
      client(pg.bind('s1', [pg.int32(-7)], 1), pg.EXECUTE, pg.SYNC, pg.bind('s1', ['8']), pg.EXECUTE, pg.SYNC),
      server(
        Buffer.concat([pg.BOUND, pg.row(pg.int32(-7)), pg.complete('SELECT 1'), pg.ready()]),
        Buffer.concat([pg.BOUND, pg.row('8'), pg.complete('SELECT 1'), pg.ready()]),
      ),
    ],
    seen: ['-7', '8'].map((n) => ({
      text: 'SELECT $1',
      values: [n],
      reply: { rows: 1, values: [n], inTransaction: false },
    })),
  },
  'a batch': {
    script: [
      client(run('INSERT a'), run('UPDATE b'), pg.SYNC),
      server(BEGUN, pg.complete('INSERT 0 1'), BEGUN, pg.complete('UPDATE 2'), pg.ready()),
    ],
    seen: [{ text: 'INSERT a; UPDATE b', values: [], reply: { rows: 3, inTransaction: false } }],
  },
  'an error that ends all up to the next Sync': {
    script: [
      client(run('INSERT a'), pg.FLUSH, run('INSERT b'), pg.FLUSH),
      server(BEGUN, pg.error('23505', 'duplicate')),
      client(run('INSERT ignored'), pg.FLUSH),
      client(run('INSERT c'), pg.SYNC, run('INSERT d'), pg.SYNC),
      server(pg.ready(), BEGUN, pg.complete('INSERT 0 1'), pg.ready()),
    ],
    seen: [
      ...['a', 'b', 'c'].map((table) => ({ text: `INSERT ${table}`, values: [], reply: FAILED })),
      { text: 'INSERT d', values: [], reply: { rows: 1, inTransaction: false } },
    ],
  },
  'an error at the commit': {
    script: [
      client(run('INSERT a'), pg.SYNC),
      server(BEGUN, pg.complete('INSERT 0 1'), pg.error('23505', 'duplicate'), pg.ready()),
    ],
    seen: [{ text: 'INSERT a', values: [], reply: { rows: 1, ...FAILED } }],
  },
  'COPY FROM, during which a Sync is ignored': {
    script: [
      client(run('COPY t FROM STDIN'), pg.SYNC),
      server(BEGUN, COPY_IN),
      client(COPY_DATA, pg.SYNC, COPY_DATA),
      client(COPY_DONE, pg.SYNC),
      server(pg.complete('COPY 2'), pg.ready()),
      client(pg.query('COPY u FROM STDIN')),
      server(COPY_IN),
      client(COPY_DATA, pg.message('f', Buffer.from('no\0'))),
      server(pg.error('23505', 'duplicate'), pg.ready()),
    ],
    seen: [
      { text: 'COPY t FROM STDIN', values: [], reply: { rows: 2, inTransaction: false } },
      { text: 'COPY u FROM STDIN', values: [], reply: FAILED },
    ],
  },
};

describe('the reader of PostgreSQL', () => {
  it.for(Object.entries(CASES))('reads %s, however it is split or damaged', async ([, { script, seen }]) => {
    expect(await statementsOf(postgres, [...LOGIN, ...script])).toEqual(seen);
    await checkStreams(postgres, [...LOGIN, ...script]);
  });

  it.for(['N', 'S'])('goes on after the answer %s to a request for TLS', async (answer) => {
    const opening = [
      client(pg.GSS_REQUEST),
      server(Buffer.from('N')),
      client(pg.TLS_REQUEST),
      server(Buffer.from(answer)),
    ];
    const script = [...opening, ...LOGIN, client(pg.query('COMMIT'))];
    expect(await statementsOf(postgres, script)).toEqual([{ text: 'COMMIT', values: [] }]);
    await checkStreams(postgres, script);
  });

  it.for([
    ['uses TLS', [client(Buffer.of(0x16, 3, 1))]],
    ['uses GSSAPI encryption', [client(pg.GSS_REQUEST), server(Buffer.from('G'))]],
    ['exchanges messages that faultline does not understand', [client(Buffer.from('GET / HTTP/1.1'))]],
  ] as const)('relays a client that %s', async ([obstacle, script]) => {
    const stage = await new Stage(postgres).watch().play([...script, client(pg.query('COMMIT'))]);
    expect(stage).toMatchObject({ obstacles: [obstacle], statements: [] });
    await checkStreams(postgres, script);
  });

  it('does not take the end of the login for the reply to an early query', async () => {
    const script = [client(pg.STARTUP, pg.query('BEGIN')), server(pg.LOGGED_IN, pg.ready(), pg.ready('T'))];
    expect(await statementsOf(postgres, script)).toEqual([
      { text: 'BEGIN', values: [], reply: { inTransaction: true } },
    ]);
  });

  it('knows a statement that was prepared before the gate began to watch', async () => {
    const { script, seen } = CASES['a named statement whose types the database describes'] ?? expect.unreachable();
    const stage = await new Stage(postgres).play([...LOGIN, ...script.slice(0, 2)]);
    await stage.watch().play(script.slice(2));
    expect(stage.statements).toEqual(seen);
  });

  it('clips long texts and values, and long lists of values', async () => {
    const values = Array.from({ length: 100 }, () => 'v'.repeat(300));
    const script = [client(pg.parse('', 'x'.repeat(100_000)), pg.bind('', values), pg.EXECUTE, pg.SYNC)];
    expect(await statementsOf(postgres, [...LOGIN, ...script])).toEqual([
      { text: `${'x'.repeat(16_384)}…`, values: values.slice(0, 64).map((value) => `${value.slice(0, 200)}…`) },
    ]);
  });

  it('forgets the prepared statements that were used least recently, when there are too many', async () => {
    const others = Array.from({ length: 600 }, (_, i) => [pg.parse(`s${i}`, 'x'.repeat(16_000)), pg.bind('busy')]);
    const stage = await new Stage(postgres).play([
      ...LOGIN,
      client(pg.parse('idle', 'SELECT 1'), pg.parse('busy', 'SELECT 2'), ...others.flat(), pg.SYNC),
    ]);
    await stage.watch().play([client(pg.bind('idle'), pg.EXECUTE, pg.bind('busy'), pg.EXECUTE, pg.SYNC)]);
    expect(stage.statements).toEqual([{ text: 'EXECUTE idle; SELECT 2', values: [] }]);
  });
});
