// The statement proxy between mysql2 and real servers.
import { Readable } from 'node:stream';
import { createConnection, type Connection, type ConnectionOptions } from 'mysql2/promise';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { throwawayCertificate } from '../../../clusters/shared/statements/certificate.js';
import type { Endpoint, Reply, Statement } from '../../../src/internal.js';
import { scratchFolder } from '../../support/command.js';
import { HOST } from '../../running-system/in-use/programs.js';
import { longerRuns } from '../../support/long-runs.js';
import {
  mariadbObstacle,
  mysqlObstacle,
  startMariadb,
  startMysql,
  type MysqlServer,
} from '../../support/mysql-servers.js';
import { proxyTo, testUses, type Use } from './uses.js';

const PASSWORD = 'example-password';
const ANY_CERTIFICATE = { rejectUnauthorized: false };
const LARGE = 17 * 1024 * 1024;
const { file } = scratchFolder();

type Seen = Pick<Statement, 'text' | 'values'> & { readonly reply: Reply };

function startMariadbWithTls(): Promise<MysqlServer> {
  const { key, cert } = throwawayCertificate();
  return startMariadb([`--ssl-cert=${file('server.crt', cert)}`, `--ssl-key=${file('server.key', key)}`]);
}

/** The connection ends with the test. */
async function connectTo(address: Endpoint, options: ConnectionOptions = {}): Promise<Connection> {
  const login = { user: 'shop', password: PASSWORD, database: 'shop', allowPublicKeyRetrieval: true };
  const db = await createConnection({ ...address, ...login, ...options });
  onTestFinished(() => db.destroy());
  return db;
}

function preparedRead(options: ConnectionOptions): Use {
  const text = 'SELECT name FROM stock WHERE id = ?';
  return {
    run: async (address) => (await (await connectTo(address, options)).execute(text, [1]))[0],
    result: [{ name: 'tea' }],
    text,
    values: ['1'],
    reply: { rows: 1, values: ['tea'], inTransaction: false },
  };
}

const USES: Readonly<Record<string, Use>> = {
  'a prepared statement': preparedRead({}),
  'a prepared statement inside TLS': preparedRead({ ssl: ANY_CERTIFICATE }),
  'a transaction': {
    async run(address) {
      const db = await connectTo(address);
      await db.beginTransaction();
      await db.query("UPDATE stock SET name = 'milk' WHERE id = 2");
      await db.commit();
      return (await db.query('SELECT name FROM stock WHERE id = 2'))[0];
    },
    result: [{ name: 'milk' }],
    text: 'COMMIT',
    values: [],
    reply: { inTransaction: false },
  },
};

function testsFor(start: () => Promise<MysqlServer>): void {
  let server: MysqlServer;
  let root: Connection;

  beforeAll(async () => {
    server = await start();
    root = await createConnection({ host: HOST, port: server.port, user: 'root', multipleStatements: true });
    await root.query(`
      SET GLOBAL local_infile = 1, GLOBAL max_allowed_packet = ${2 * LARGE};
      CREATE DATABASE shop CHARACTER SET utf8mb4;
      CREATE TABLE shop.stock (id INT PRIMARY KEY, name TEXT);
      CREATE USER shop@localhost IDENTIFIED BY '${PASSWORD}';
      GRANT ALL ON shop.* TO shop@localhost`);
  });
  afterAll(async () => {
    await root.end();
    await server.stop();
  });

  beforeEach(() => root.query("DELETE FROM shop.stock; INSERT INTO shop.stock VALUES (1, 'tea'), (2, NULL)"));

  const target = (): Endpoint => ({ host: HOST, port: server.port });
  const ping = (address: Endpoint) => connectTo(address).then((db) => db.ping());
  testUses({ protocol: 'mysql', target, ping }, USES);

  /** A proxy whose statements are added to `seen` with their replies. */
  async function proxied() {
    const { proxy, address } = await proxyTo('mysql', target());
    const seen: Seen[] = [];
    await proxy.watch({
      sent: async () => {},
      async answered({ text, values }, reply) {
        seen.push({ text, values, reply });
        return 'pass';
      },
    });
    return { proxy, seen, connect: (options?: ConnectionOptions) => connectTo(address, options) };
  }

  it('reports queries with their rows, but no logins, pings or resets', async () => {
    const { seen, connect } = await proxied();
    const db = await connect();
    await db.ping();
    await db.query({ sql: 'SELECT id, name FROM stock ORDER BY id DESC', attributes: { trace: 'a1', depth: 2 } });
    await db.changeUser({ user: 'shop', password: PASSWORD, database: 'shop' });
    await db.reset();
    await db.query('DELETE FROM stock WHERE id = 3');

    // After a reset, mysql2 asks for the character set.
    expect(seen.filter(({ text }) => text !== 'SELECT @@character_set_client')).toEqual([
      {
        text: 'SELECT id, name FROM stock ORDER BY id DESC',
        values: [],
        reply: { rows: 2, values: ['2', null], inTransaction: false },
      },
      { text: 'DELETE FROM stock WHERE id = 3', values: [], reply: { rows: 0, inTransaction: false } },
    ]);
  });

  it('decodes the parameters and the first row of prepared statements', async () => {
    const { seen, connect } = await proxied();
    const db = await connect({ timezone: 'Z' });
    const text = "SELECT id, ?, ?, ?, CAST(? AS DATETIME(3)), -1.50, ~0, TIME '-26:00:01' FROM stock WHERE id = ?";
    for (const id of [1, 2]) await db.execute(text, ['größer', null, Buffer.from([0, 255]), new Date(1500), id]);

    const sent = ['größer', null, '\\x00ff', '1970-01-01 00:00:01.500000'];
    const constants = ['-1.50', '18446744073709551615', '-26:00:01'];
    expect(seen).toEqual(
      ['1', '2'].map((id) => ({
        text,
        values: [...sent, id],
        reply: { rows: 1, values: [id, ...sent, ...constants], inTransaction: false },
      })),
    );
  });

  it('follows transactions through errors, with and without autocommit', async () => {
    const { seen, connect } = await proxied();
    const db = await connect();
    const duplicate = 'INSERT INTO stock VALUES (1, NULL)';
    const explicit = [duplicate, 'BEGIN', duplicate, 'ROLLBACK'];
    const implicit = ['SET autocommit = 0', 'SELECT * FROM stock', 'COMMIT', duplicate, 'DO 1', 'ROLLBACK'];
    for (const text of [...explicit, ...implicit]) await db.query(text).catch(() => {});

    const inside = seen.filter(({ reply }) => reply.inTransaction).map(({ text }) => text);
    expect(inside).toEqual(['BEGIN', duplicate, 'SELECT * FROM stock', duplicate, 'DO 1']);
    expect(seen[0]?.reply.error).toMatchObject({
      code: '23000',
      message: expect.stringContaining('Duplicate') as string,
    });
    expect(seen[1]?.reply).toEqual({ inTransaction: true });
  });

  it('knows that a deadlock ends its transaction', async () => {
    const { seen, connect } = await proxied();
    const pair = [await connect(), await connect()];
    const lock = (db: Connection, id: number) => db.query(`SELECT * FROM stock WHERE id = ${id} FOR UPDATE`);
    for (const [i, db] of pair.entries()) {
      await db.beginTransaction();
      await lock(db, 1 + i);
    }
    await Promise.allSettled(pair.map((db, i) => lock(db, 2 - i)));

    const failures = seen.filter(({ reply }) => reply.error !== undefined);
    expect(failures).toMatchObject([{ reply: { error: { code: '40001' }, inTransaction: false } }]);
  });

  it('takes a batch and a local file as one statement each', async () => {
    const { seen, connect } = await proxied();
    const db = await connect({ multipleStatements: true, infileStreamFactory: () => Readable.from(lines()) });
    // The sequence numbers of so many packets start again at 0, like those of commands.
    const lines = () => Array.from({ length: 300 }, (_, i) => Buffer.from(`${10 + i}\tcoffee\n`));
    await db.query("LOAD DATA LOCAL INFILE 'stock.tsv' INTO TABLE stock");
    await db.query('BEGIN; SELECT count(*) FROM stock; SELECT 1');

    expect(seen.map(({ reply }) => reply)).toEqual([
      { rows: 300, inTransaction: false },
      { rows: 2, values: ['302'], inTransaction: true },
    ]);
  });

  it('passes statements and rows of more than 16 MB', async () => {
    const { seen, connect } = await proxied();
    const db = await connect();
    const [rows] = await db.query({ sql: `SELECT '${'x'.repeat(LARGE)}' AS large`, rowsAsArray: true });
    await db.query('SELECT 1');

    expect((rows as string[][])[0]?.[0]?.length).toBe(LARGE);
    expect(seen.map(({ reply }) => reply.values?.[0]?.at(-1))).toEqual(['…', '1']);
  });

  it('reads statements inside TLS, which the server sees too', async () => {
    const { proxy, seen, connect } = await proxied();
    // MySQL then needs the password itself, which a client sends as it is inside TLS.
    await root.query('FLUSH PRIVILEGES');
    await (await connect({ ssl: ANY_CERTIFICATE })).query("SHOW SESSION STATUS LIKE 'Ssl_version'");

    expect(seen).toMatchObject([{ reply: { values: ['Ssl_version', expect.stringMatching(/^TLS/) as string] } }]);
    expect(await proxy.obstacles()).toEqual([]);
  });

  it('sees a connection that follows refused logins, as those of mysqladmin ping', async () => {
    const { proxy, seen, connect } = await proxied();
    for (const password of ['', '', 'wrong', 'wrong'])
      await expect(connect({ ssl: ANY_CERTIFICATE, password })).rejects.toThrow('Access denied');
    await (await connect({ ssl: ANY_CERTIFICATE })).query('SELECT 1');

    expect(seen).toMatchObject([{ text: 'SELECT 1' }]);
    expect(await proxy.obstacles()).toEqual([]);
  });

  it('only relays after a client has rejected the certificate', async () => {
    const { proxy, seen, connect } = await proxied();
    await expect(connect({ ssl: { rejectUnauthorized: true } })).rejects.toThrow('certificate');
    await expect.poll(() => proxy.obstacles()).toEqual([expect.stringContaining("saw faultline's certificate")]);
    await (await connect({ ssl: ANY_CERTIFICATE })).query('SELECT 1');

    expect(seen).toEqual([]);
  });

  it('only relays after a client with a certificate of its own was refused', async () => {
    const { proxy, connect } = await proxied();
    await root.query(`CREATE USER certified@localhost IDENTIFIED BY '${PASSWORD}' REQUIRE X509`);
    const ssl = { ...ANY_CERTIFICATE, ...throwawayCertificate() };
    await expect(connect({ user: 'certified', ssl })).rejects.toThrow('Access denied');

    expect(await proxy.obstacles()).toEqual(['db refused a login whose client certificate faultline cannot pass on']);
  });

  it('only relays a compressed connection, and says so', async () => {
    const { proxy, seen, connect } = await proxied();
    const [rows] = await (await connect({ compress: true })).query('SELECT name FROM stock WHERE id = 1');

    expect(rows).toEqual([{ name: 'tea' }]);
    expect(seen).toEqual([]);
    expect(await proxy.obstacles()).toEqual([expect.stringContaining('uses compression')]);
  });
}

const obstacle = await mariadbObstacle();
describe.skipIf(obstacle !== undefined)(`MariaDB (${obstacle ?? 'installed'})`, () => testsFor(startMariadbWithTls));
longerRuns(mysqlObstacle, () => testsFor(startMysql));
