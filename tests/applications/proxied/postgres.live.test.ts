import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';
import { Client } from 'pg';
import postgres from 'postgres';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Endpoint } from '../../../src/internal.js';
import { hasPostgres, PASSWORD, startPostgres, type Server } from './servers.js';
import { proxyTo, record, testUses, type Database } from './uses.js';

const PYTHON = '/usr/bin/python3';
const hasPsycopg = !(await execa(PYTHON, ['-c', 'import psycopg'], { reject: false })).failed;
const LOGIN = { user: 'postgres', password: PASSWORD, database: 'postgres' };

let server: Server;
const database: Database = {
  protocol: 'postgres',
  target: () => server,
  ping: withPg((client) => client.query('SELECT 0')),
};

function withPg(work: (client: Client) => Promise<unknown>, options = {}) {
  return async ({ host, port }: Endpoint) => {
    const client = new Client({ host, port, ...LOGIN, ...options }).on('error', () => {});
    await client.connect();
    return work(client).finally(() => client.end());
  };
}

function withPostgresJs(work: (sql: postgres.Sql) => Promise<unknown>) {
  return async ({ host, port }: Endpoint) => {
    const sql = postgres({ host, port, ...LOGIN, max: 1 });
    return work(sql).finally(() => sql.end({ timeout: 0 }));
  };
}

function psycopg(use: string, settings = 'sslmode=disable') {
  return async ({ host, port }: Endpoint): Promise<unknown> => {
    const login = `hostaddr=${host} port=${port} user=postgres password=${PASSWORD} ${settings}`;
    const { stdout } = await execa(PYTHON, [join(import.meta.dirname, 'psycopg_uses.py'), use, login]);
    return JSON.parse(stdout);
  };
}

const verifying = ({ folder }: Server) => `sslmode=verify-full host=faultline.invalid sslrootcert=${folder}/server.crt`;
const SAW_CERTIFICATE = "the application hung up after it saw faultline's certificate for db";
const LEFT_AT_PASSWORD = 'the application hung up when db asked for a password without channel binding';
const ANY_CERTIFICATE = { ssl: { rejectUnauthorized: false } };
const overTls = withPg((client) => client.query('SELECT 1'), ANY_CERTIFICATE);

function isReady(env: Readonly<Record<string, string>> = {}) {
  return ({ host, port }: Endpoint) => execa('pg_isready', ['-h', host, '-p', String(port)], { env });
}

/** Asks for TLS, and hangs up after the answer. */
async function askForTls(address: Endpoint): Promise<void> {
  const socket = connect(address);
  socket.write(Buffer.from('0000000804d2162f', 'hex'));
  await once(socket, 'data');
  await once(socket.end(), 'close');
}

const oneRow = (...values: (string | null)[]) => ({ rows: 1, values, inTransaction: false });

describe.skipIf(!hasPostgres)('the proxy in front of PostgreSQL (needs the Debian package postgresql)', () => {
  beforeAll(async () => void (server = await startPostgres()));
  afterAll(() => server[Symbol.asyncDispose]());

  testUses(database, {
    'a prepared statement of pg': {
      run: withPg(async (client) => {
        await client.query('BEGIN');
        await client.query({ name: 'next', text: 'SELECT $1::int + 1 AS n', values: [1] });
        return (await client.query({ name: 'next', text: 'SELECT $1::int + 1 AS n', values: [2] })).rows;
      }),
      result: [{ n: 3 }],
      text: 'SELECT $1::int + 1',
      values: ['2'],
      reply: { rows: 1, values: ['3'], inTransaction: true },
    },
    'an error in pg': {
      run: withPg(async (client) => {
        const code = await client.query('SELECT 1 / $1', [0]).catch((error: { code: string }) => error.code);
        await client.query('SELECT 2');
        return code;
      }),
      result: '22012',
      text: 'SELECT 1 /',
      values: ['0'],
      reply: { error: { code: '22012', message: 'division by zero' }, inTransaction: false },
    },
    'a reply of 10 MB to pg with TLS': {
      run: withPg(
        async (client) => (await client.query("SELECT repeat('x', 100000) FROM generate_series(1, 100)")).rowCount,
        { ssl: { rejectUnauthorized: false } },
      ),
      result: 100,
      text: 'SELECT repeat',
      values: [],
      reply: { rows: 100, values: [`${'x'.repeat(200)}…`], inTransaction: false },
    },
    'a pipeline of postgres.js': {
      run: withPostgresJs(async (sql) => {
        const double = async (n: number) => (await sql<{ n: number }[]>`SELECT ${n}::int * 2 AS n`)[0]?.n;
        await double(0);
        return Promise.all([1, 2, 3].map(double));
      }),
      result: [2, 4, 6],
      text: 'SELECT $1::int * 2',
      values: ['2'],
      reply: oneRow('4'),
    },
    'a cursor of postgres.js': {
      run: withPostgresJs(async (sql) => {
        const sizes = [];
        for await (const rows of sql`SELECT generate_series(1, ${5}::int)`.cursor(2)) sizes.push(rows.length);
        return sizes;
      }),
      result: [2, 2, 1],
      text: 'SELECT generate_series',
      values: ['5'],
      reply: { rows: 2, values: ['1'], inTransaction: false },
    },
    'COPY in postgres.js': {
      run: withPostgresJs(async (sql) => {
        await sql`CREATE TEMP TABLE t (n int)`;
        await pipeline(Readable.from(['1\n', '2\n']), await sql`COPY t FROM STDIN`.writable());
        return text(await sql`COPY t TO STDOUT`.readable());
      }),
      result: '1\n2\n',
      text: 'COPY t FROM',
      values: [],
      reply: { rows: 2, inTransaction: false },
    },
    'LISTEN in pg': {
      run: withPg(async (client) => {
        await client.query('LISTEN news');
        const heard = new Promise<{ payload: string }>((resolve) => client.once('notification', resolve));
        await withPg((other) => other.query("NOTIFY news, 'hello'"))(server);
        const { payload } = await heard;
        await client.query("NOTIFY news, 'to itself'");
        return payload;
      }),
      result: 'hello',
      text: 'NOTIFY',
      values: [],
      reply: { inTransaction: false },
    },
  });

  it('leaves no socket open after a client with TLS has gone', async () => {
    const { address } = await proxyTo('postgres', server);
    const sockets = () => process.getActiveResourcesInfo().filter((kind) => kind === 'TCPSocketWrap').length;
    await expect.poll(sockets).toBe(0);
    const whileConnected = await withPg(async () => sockets(), { ssl: { rejectUnauthorized: false } })(address);
    expect(whileConnected).toBeGreaterThanOrEqual(3);
    await expect.poll(sockets).toBe(0);
  });

  it('passes on a request to cancel', async () => {
    const { proxy, address } = await proxyTo('postgres', server);
    await record(proxy);
    const isSleeping = withPg(async (client) => {
      return (await client.query("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'")).rowCount;
    });
    const cancel = withPostgresJs(async (sql) => {
      const sleeping = sql`SELECT pg_sleep(100)`.execute();
      await expect.poll(() => isSleeping(server)).toBe(1);
      void sleeping.cancel();
      return sleeping;
    });
    await expect(cancel(address)).rejects.toMatchObject({ code: '57014' });
    expect(await proxy.obstacles()).toEqual([]);
  });

  it.for([
    ['pg_isready', isReady()],
    ['pg_isready with a wrong password', isReady({ PGPASSWORD: 'wrong' })],
    ['a wrong password', (at) => withPg(async () => {}, { ...ANY_CERTIFICATE, password: 'no' })(at).catch(String)],
    ['a request for TLS without a handshake', askForTls],
  ] satisfies [string, (at: Endpoint) => unknown][])('sees a connection that follows %s', async ([, probe]) => {
    const { proxy, address } = await proxyTo('postgres', server);
    for (let i = 0; i < 4; i++) await probe(address);
    const pooled = withPg(async (client) => {
      const seen = await record(proxy);
      await client.query('SELECT 1');
      return seen;
    }, ANY_CERTIFICATE);
    expect(await pooled(address)).toMatchObject([{ text: 'SELECT 1' }]);
    expect(await proxy.obstacles()).toEqual([]);
  });

  describe('after a probe that looks like a client with channel binding', () => {
    const probe = isReady({ PGAPPNAME: 'shop' });

    it('tries TLS again once the application is up', async () => {
      const { proxy, address } = await proxyTo('postgres', server);
      await probe(address);
      await expect.poll(() => proxy.obstacles()).toEqual([LEFT_AT_PASSWORD]);
      const seen = await record(proxy);
      await overTls(address);
      expect([seen.length, await proxy.obstacles()]).toEqual([1, []]);
    });

    it('says why it does not see a connection that began in between', async () => {
      const { proxy, address } = await proxyTo('postgres', server);
      await probe(address);
      await withPg(() => record(proxy), ANY_CERTIFICATE)(address);
      expect(await proxy.obstacles()).toEqual([LEFT_AT_PASSWORD]);
    });

    it('goes on if a login has worked', async () => {
      const { proxy, address } = await proxyTo('postgres', server);
      const seen = await record(proxy);
      for (const use of [overTls, probe, overTls]) await use(address);
      expect([seen.length, await proxy.obstacles()]).toEqual([2, []]);
    });
  });

  describe.skipIf(!hasPsycopg)('with psycopg (needs the Debian package python3-psycopg)', () => {
    const uuid = '00000000-0000-0000-0000-000000000001';
    const binary = ['t', '1099511627776', '1.5', '-12345.06700', '0.00001', 'é', uuid, '[1]', '\\x01', null];
    const hello = { result: true, text: "SELECT 'hello'", values: [], reply: oneRow('hello') };

    testUses(database, {
      'a prepared statement': {
        run: psycopg('prepared'),
        result: [2, 3, 4],
        text: 'SELECT $1 + 1',
        values: ['3'],
        reply: oneRow('4'),
      },
      'the binary format': {
        run: psycopg('binary'),
        result: binary.length,
        text: 'SELECT $1, $2',
        values: binary,
        reply: oneRow(...binary),
      },
      'a pipeline': {
        run: psycopg('pipeline'),
        result: [2, 4, 6],
        text: 'SELECT $1 * 2; SELECT $1 * 2',
        values: ['1', '2'],
        reply: { rows: 2, values: ['2'], inTransaction: false },
      },
      COPY: {
        run: psycopg('copy'),
        result: 1000,
        text: 'COPY t TO',
        values: [],
        reply: { rows: 1000, inTransaction: false },
      },
      'sslmode=require': { run: psycopg('encrypted', 'sslmode=require'), ...hello },
    });

    it.for(['verify-full', 'channel_binding'])('only relays after a client with %s has failed once', async (kind) => {
      const settings = kind === 'verify-full' ? verifying(server) : 'sslmode=require channel_binding=require';
      const { proxy, address } = await proxyTo('postgres', server);
      const seen = await record(proxy);
      await expect(psycopg('encrypted', settings)(address)).rejects.toThrow(/certificate|channel binding/);
      expect(await psycopg('encrypted', settings)(address)).toBe(true);
      expect(seen).toEqual([]);
      expect(await proxy.obstacles()).toEqual([kind === 'verify-full' ? SAW_CERTIFICATE : LEFT_AT_PASSWORD]);
    });

    it('spares a client that checks the certificate after a start script has logged in, and from then on', async () => {
      const { proxy, address } = await proxyTo('postgres', server);
      const checking = psycopg('encrypted', verifying(server));
      await overTls(address);
      await expect(checking(address)).rejects.toThrow('certificate');
      expect(await checking(address)).toBe(true);
      await record(proxy);
      expect(await checking(address)).toBe(true);
      expect(await proxy.obstacles()).toEqual([SAW_CERTIFICATE]);
    });

    it('spares a client with channel binding that keeps failing after another has logged in', async () => {
      const { address } = await proxyTo('postgres', server);
      const binding = psycopg('encrypted', 'sslmode=require channel_binding=require');
      await overTls(address);
      for (let i = 0; i < 3; i++) await expect(binding(address)).rejects.toThrow('channel binding');
      expect(await binding(address)).toBe(true);
    });

    it('relays TLS from the start if it may not end it', async () => {
      const { proxy, address } = await proxyTo('postgres', server, false);
      expect(await psycopg('encrypted', verifying(server))(address)).toBe(true);
      expect(await proxy.obstacles()).toEqual(['the application uses TLS on a connection to db']);
    });

    it('relays TLS from the start if the database insists on it', async () => {
      await using strict = await startPostgres(['hostssl all all']);
      const { proxy, address } = await proxyTo('postgres', strict);
      expect(await psycopg('encrypted', 'sslmode=require')(address)).toBe(true);
      expect(await proxy.obstacles()).toEqual(['db accepts only connections with TLS']);
    });

    it('keeps ending TLS after a login has failed for a reason of its own', async () => {
      const { proxy, address } = await proxyTo('postgres', server);
      await expect(psycopg('encrypted', 'sslmode=require dbname=other')(address)).rejects.toThrow('does not exist');
      const seen = await record(proxy);
      expect(await psycopg('encrypted', 'sslmode=prefer')(address)).toBe(true);
      expect(seen.map(({ text }) => text)).toEqual([hello.text]);
    });
  });
});
