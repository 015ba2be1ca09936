import { describe, expect, it, vi } from 'vitest';
import { checkStreams, client, inputOf, server, Stage, statementsOf } from '../testing/streams.js';
import type { Script, Seen } from '../testing/streams.js';
import { COMMAND } from './commands.js';
import { CAPABILITY, MARIADB_CAPABILITY } from './handshake.js';
import { mysql } from './index.js';
import { FULL_PACKET } from './packets.js';
import { HEADER, STATUS } from './status.js';
import { answer, bytes, column, command, eof, error, execute, framed, greeting, integer } from './testing/wire.js';
import { loginStart, ok, preparedOk, query, string } from './testing/wire.js';
import { TYPE, UNSIGNED } from './values.js';

const { autocommit, inTransaction, moreResults, cursorExists } = STATUS;
const [LONG, TEXT] = [column(TYPE.long), column(TYPE.string)];
const OUTSIDE = { inTransaction: false };
const LATEST = -1;
const types = (...all: readonly number[]) => bytes(...all.map((type) => integer(2, type)));

function login(common = 0, mariadb?: number): Script {
  const response = bytes(loginStart(common, mariadb), 'shop\0', string('secret'));
  return [server(greeting(common, mariadb)), client(framed(1, response)), server(framed(2, ok()))];
}

interface Case {
  readonly script: Script;
  readonly seen: readonly Seen[];
}

/** The cases whose packets depend on whether the server omits EOF packets. */
function withResults(omitsEof: boolean): Readonly<Record<string, Case>> {
  const flag = omitsEof ? CAPABILITY.deprecateEof : 0;
  const between = omitsEof ? [] : [eof()];
  const end = (status: number = autocommit) => (omitsEof ? ok(0, status, HEADER.eof) : eof(status));
  const prepare = (text: string) => command(COMMAND.prepare, text);
  const prepared = answer(preparedOk(5, 1, 1), TEXT, ...between, LONG, ...between);
  const row = (value: number) => bytes(0, 0, integer(4, value));
  const SELECT = "SELECT n /* ? */ FROM t WHERE `a?` = ? AND b = 'it\\'s?' -- ?";

  return {
    'a batch with several results': {
      script: [
        ...login(flag),
        client(query('BEGIN; SELECT a, b FROM t')),
        server(answer(ok(0, moreResults), bytes(2), TEXT, TEXT, ...between, bytes(0, 0xfb), bytes(0, 0), end(1))),
      ],
      seen: [
        { text: 'BEGIN; SELECT a, b FROM t', values: [], reply: { rows: 2, values: ['', null], inTransaction: true } },
      ],
    },
    'an error after the first rows': {
      script: [
        ...login(flag),
        client(query('SELECT a FROM t')),
        server(answer(bytes(1), TEXT, ...between, string('x'), error(1317, '70100', 'Interrupted'))),
      ],
      seen: [
        {
          text: 'SELECT a FROM t',
          values: [],
          reply: { error: { code: '70100', message: 'Interrupted' }, ...OUTSIDE },
        },
      ],
    },
    'a statement whose types and columns are sent only once, and that runs before it has an id': {
      script: [
        ...login(flag, MARIADB_CAPABILITY.cacheMetadata),
        client(prepare(SELECT), execute(LATEST, 0, 0, 1, types(TYPE.tiny), 0xff)),
        server(prepared, answer(bytes(1, 0), ...between, row(-7), end())),
        client(execute(5, 0, 0, 0, 2)),
        server(answer(bytes(1, 1), column(TYPE.long, 0x20), ...between, end())),
        client(execute(5, 0, 1, 0)),
        server(answer(bytes(1, 0), ...between, row(-1), end())),
      ],
      seen: [
        { text: SELECT, values: ['-1'], reply: { rows: 1, values: ['-7'], ...OUTSIDE } },
        { text: SELECT, values: ['2'], reply: { rows: 0, ...OUTSIDE } },
        { text: SELECT, values: [null], reply: { rows: 1, values: ['4294967295'], ...OUTSIDE } },
      ],
    },
    'a cursor, and a statement that is closed': {
      script: [
        ...login(flag),
        client(prepare(SELECT)),
        server(prepared),
        client(execute(5, 1, 0, 1, types(TYPE.tiny | UNSIGNED), 0xff)),
        server(answer(bytes(1), LONG, end(autocommit | cursorExists))),
        client(command(COMMAND.fetch, integer(4, 5), integer(4, 10))),
        server(answer(row(1), row(2), end())),
        client(command(COMMAND.close, integer(4, 5)), execute(5, 0, 0, 0, 1)),
        server(answer(error(1243, 'HY000', 'Unknown statement'))),
      ],
      seen: [{ text: SELECT, values: ['255'], reply: OUTSIDE }],
    },
  };
}

const INSERT = 'INSERT INTO t VALUES (?, ?)';
const PREPARED_INSERT = [
  client(command(COMMAND.prepare, INSERT)),
  server(answer(preparedOk(1, 0, 2), TEXT, TEXT, eof())),
];
const longData = (text: string) => command(COMMAND.longData, integer(4, 1), integer(2, 0), text);
const inserted = (values: Seen['values'], rows = 1): Seen => ({ text: INSERT, values, reply: { rows, ...OUTSIDE } });

const CASES: Readonly<Record<string, Case>> = {
  'logins in several rounds and inside TLS, a ping, and a reset': {
    script: [
      server(greeting(CAPABILITY.tls)),
      client(framed(1, loginStart(CAPABILITY.tls), bytes(loginStart(CAPABILITY.tls), 'shop\0'))),
      server(framed(3, bytes(0xfe, 'caching_sha2_password\0'))),
      client(framed(4, bytes(COMMAND.query, 'scrambled'))),
      server(framed(5, bytes(1, 4))),
      client(framed(6, bytes('secret\0'))),
      server(framed(7, ok())),
      client(command(COMMAND.ping), query('BEGIN'), command(COMMAND.resetConnection), query('?')),
      server(answer(ok()), answer(ok(0, autocommit | inTransaction)), answer(ok()), answer(error(1064, '42000', 'No'))),
      client(command(COMMAND.changeUser, 'other\0', string('secret'))),
      server(answer(bytes(0xfe, 'mysql_native_password\0'))),
      client(framed(2, bytes())),
      server(framed(3, ok())),
      client(command(COMMAND.quit)),
    ],
    seen: [
      { text: 'BEGIN', values: [], reply: { inTransaction: true } },
      { text: '?', values: [], reply: { error: { code: '42000', message: 'No' }, ...OUTSIDE } },
    ],
  },
  'attributes of queries and executions': {
    script: [
      ...login(CAPABILITY.queryAttributes),
      client(command(COMMAND.query, 2, 1, 0b01, 1, types(TYPE.long), 1, 'a', types(TYPE.short), 1, 'b', 7, 0, 'DO 1')),
      server(answer(ok())),
      ...PREPARED_INSERT,
      client(execute(1, 8, 3, 0, 1, types(TYPE.tiny), 0, types(TYPE.tiny), 0, types(TYPE.tiny), 1, 'a', 1, 2, 3)),
      server(answer(ok(1))),
    ],
    seen: [{ text: 'DO 1', values: [], reply: OUTSIDE }, inserted(['1', '2'])],
  },
  'a parameter that is sent ahead': {
    script: [
      ...login(),
      ...PREPARED_INSERT,
      client(longData('one'), longData('two'), execute(1, 0, 0, 1, types(TYPE.string, TYPE.tiny), 1)),
      server(answer(ok(1))),
      client(execute(1, 0, 0, 0, string('three'), 2)),
      server(answer(ok(1))),
    ],
    seen: [inserted(['one…', '1']), inserted(['three', '2'])],
  },
  'a bulk with a progress report': {
    script: [
      ...login(0, MARIADB_CAPABILITY.progress),
      ...PREPARED_INSERT,
      client(command(COMMAND.executeBulk, integer(4, 1), integer(2, 0x80), types(1, 1), 1, 0, 7, 0, 8, 2)),
      server(answer(bytes(HEADER.error, 0xff, 0xff, 1, 1, 2, integer(3, 50), string('Writing')), ok(2))),
    ],
    seen: [inserted([null, '7'], 2)],
  },
  'a local file whose packets look like commands': {
    script: [
      ...login(),
      client(query('LOAD DATA LOCAL')),
      server(answer(bytes(HEADER.wantsFile, 'stock.tsv'))),
      client(query('line'), framed(1, bytes())),
      server(framed(2, ok(1))),
      server(framed(0, error(4031, 'HY000', 'Idle for too long'))),
    ],
    seen: [{ text: 'LOAD DATA LOCAL', values: [], reply: { rows: 1, ...OUTSIDE } }],
  },
};

describe.each([
  ['commands', CASES],
  ['results with EOF packets', withResults(false)],
  ['results without EOF packets', withResults(true)],
])('%s', (_, cases) => {
  it.each(Object.entries(cases))('reads %s, however it is split or damaged', async (_name, { script, seen }) => {
    const stage = await new Stage(mysql).watch().play(script);
    expect(stage.statements).toEqual(seen);
    expect(stage.obstacles).toEqual([]);
    await checkStreams(mysql, script, 25);
  });
});

it('keeps all of a reply from the client until the gate has decided', async () => {
  const stage = new Stage(mysql).watch({ answered: () => new Promise(() => {}) });
  await stage.play([...login(), client(query('CALL p()')), server(answer(ok(1, moreResults), ok()))], [3]);
  expect(stage.output('server')).toEqual(inputOf(login(), 'server'));
});

it('reads payloads of several packets, and marks the values that it has not kept', async () => {
  const large = string('x'.repeat(FULL_PACKET));
  const script = [
    ...login(),
    ...PREPARED_INSERT,
    client(execute(1, 0, 0, 1, types(TYPE.string, TYPE.tiny), large, 1)),
    server(answer(ok(1))),
    client(query('SELECT a FROM t')),
    // This row begins like an EOF packet, and fills its first packet exactly.
    server(answer(bytes(1), TEXT, eof(), string('x'.repeat(FULL_PACKET - 9)), eof())),
  ];
  const clipped = `${'x'.repeat(200)}…`;
  expect(await statementsOf(mysql, script)).toMatchObject([
    { values: [clipped, '…'] },
    { reply: { rows: 1, values: [clipped] } },
  ]);
});

it('forgets the oldest of too many prepared statements', async () => {
  const ids = Array.from({ length: 600 }, (_, id) => id);
  const script = [
    ...login(),
    client(...ids.map((id) => command(COMMAND.prepare, `DO ${id}`.padEnd(16_000)))),
    server(...ids.map((id) => answer(preparedOk(id, 0, 0)))),
    client(execute(0, 0), execute(599, 0)),
  ];
  expect((await statementsOf(mysql, script)).map(({ text }) => text.trim())).toEqual(['DO 599']);
});

it.each([
  ['zlib', login(CAPABILITY.zlib), ['uses compression']],
  ['zstd', login(CAPABILITY.zstd), ['uses compression']],
  ['a check of TLS', login(CAPABILITY.tls | CAPABILITY.checksCertificate), ['may check the certificate']],
  ['an unknown command', [...login(), client(command(0x77))], [expect.stringContaining('does not understand')]],
  ['replication', [...login(), client(command(COMMAND.dumpLog))], []],
  ['a refusal', [server(framed(0, error(1040, '08004', 'Too many connections')))], []],
])('only relays after %s', async (_, start, obstacles) => {
  const script = [...start, client(query('DO 1')), server(bytes('anything'))];
  const stage = await new Stage(mysql).watch().play(script);
  expect(stage.statements).toEqual([]);
  expect(stage.obstacles).toEqual(obstacles);
  expect(stage.output('server')).toEqual(inputOf(script, 'server'));
});

describe("MariaDB's proof of its certificate", () => {
  const { progress } = MARIADB_CAPABILITY;
  const start = (version: string, wanted: number): Script => [
    server(greeting(CAPABILITY.tls, progress, version)),
    client(framed(1, loginStart(CAPABILITY.tls, wanted), bytes(loginStart(CAPABILITY.tls, wanted), 'shop\0'))),
    server(framed(3, ok())),
  ];

  it.each([
    ['11.4.5-MariaDB', progress, false, 1],
    ['11.4.5-MariaDB', progress, true, 0],
    ['11.4.5-MariaDB', 0, false, 0],
    ['5.5.5-10.11.6-MariaDB', progress, false, 0],
  ])('%s with the flags %i and loopback %s has %i obstacles', async (version, wanted, isLoopback, count) => {
    const stage = await new Stage(mysql, isLoopback).play(start(version, wanted));
    expect(stage.obstacles).toHaveLength(count);
  });

  it('counts as accepted only when the client sends a command', async () => {
    const stage = new Stage(mysql);
    const login = vi.spyOn(stage.exchange, 'login');
    await stage.play(start('12.0.2-MariaDB', 0));
    expect(login).toHaveBeenLastCalledWith('may-check');
    await stage.play([client(command(COMMAND.ping))]);
    expect(login).toHaveBeenLastCalledWith('accepted');
  });
});
