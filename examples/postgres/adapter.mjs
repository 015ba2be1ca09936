// An example adapter for a SQL database. It tests one PostgreSQL server, and needs PostgreSQL and the pg package. The
// second command turns on a bug in the client and exits with code 1.
//
//   npx faultline test --plugin examples/postgres/adapter.mjs --system postgres --workload counter \
//     --nemesis kill,pause --time 20s
//   npx faultline test --plugin examples/postgres/adapter.mjs --system postgres --workload counter \
//     --nemesis none --time 5s -o careless=true
import { existsSync, readdirSync } from 'node:fs';
import { defineSystem } from 'faultline';
import pg from 'pg';

// Debian installs each version's programs in a separate folder that is not on the PATH.
const DEBIAN = '/usr/lib/postgresql';
const BIN = existsSync(DEBIAN) ? `${DEBIAN}/${readdirSync(DEBIAN).sort((a, b) => b - a)[0]}/bin/` : '';
// PostgreSQL refuses to run as root. In a user namespace it sees another user ID, while we still own its files.
const AS = process.getuid() === 0 ? ['unshare', '--user', '--map-user=1000', '--map-group=1000'] : [];
// Commands run in the node's data folder. initdb admits only 127.0.0.1, but clients connect over the cluster's network.
const INSTALL = `${BIN}initdb -D pg -U postgres -A trust && echo host all all samenet trust >> pg/pg_hba.conf`;

async function dial({ host, port }) {
  const db = new pg.Client({ host, port, user: 'postgres', database: 'postgres' });
  // Without a handler, an error on an idle connection would be an uncaught exception.
  db.on('error', () => {});
  await db.connect();
  return db;
}

const valueOf = async (db, key) =>
  (await db.query('SELECT value FROM kv WHERE key = $1', [key])).rows[0]?.value ?? null;
const put = (db, key, value, change = 'EXCLUDED.value') =>
  db.query(`INSERT INTO kv VALUES ($1, $2::jsonb) ON CONFLICT (key) DO UPDATE SET value = ${change}`, [
    key,
    JSON.stringify(value),
  ]);

/** A common mistake: a read-modify-write in a transaction that does not stop others from doing the same. */
async function addCarelessly(db, key, amount) {
  await db.query('BEGIN');
  await put(db, key, ((await valueOf(db, key)) ?? 0) + amount);
  await db.query('COMMIT');
}

export default defineSystem({
  name: 'postgres',
  links: 'packets',
  nodes: 1,
  workloads: ['register', 'counter', 'append'],
  options: { careless: false },
  // On SIGTERM, PostgreSQL waits for all clients to disconnect.
  stopSignal: 'SIGINT',
  install: (node) => node.exec([...AS, 'sh', '-c', INSTALL], { timeoutMs: 60_000 }),
  start: (node) => {
    const { host, port } = node.listen('client');
    return [
      ...AS,
      `${BIN}postgres`,
      '-D',
      'pg',
      '-h',
      host,
      '-p',
      String(port),
      '-k',
      '',
      '-c',
      'dynamic_shared_memory_type=mmap',
    ];
  },
  ready: async (node) => (await dial(node.endpoint('client'))).end(),
  client: {
    setup: async ({ cluster }) => {
      const db = await dial(cluster.nodes[0].endpoint('client'));
      await db.query('CREATE TABLE IF NOT EXISTS kv (key text PRIMARY KEY, value jsonb)');
      await db.end();
    },
    connect: async ({ node }, run) =>
      Object.assign(await dial(node.endpoint('client')), { careless: run.systemOptions.careless }),
    operations: {
      read: (db, { key }) => valueOf(db, key),
      write: async (db, { key, value }) => void (await put(db, key, value)),
      cas: async (db, { key, value: [from, to] }) =>
        (
          await db.query('UPDATE kv SET value = $3::jsonb WHERE key = $1 AND value = $2::jsonb', [
            key,
            JSON.stringify(from),
            JSON.stringify(to),
          ])
        ).rowCount === 1,
      add: async (db, { key, value }) =>
        void (await (db.careless
          ? addCarelessly(db, key, value)
          : put(db, key, value, 'to_jsonb(kv.value::int + EXCLUDED.value::int)'))),
      append: async (db, { key, value }) => void (await put(db, key, [value], 'kv.value || EXCLUDED.value')),
    },
    // A client is replaced after an unknown outcome. Treat read errors as unknown too, so that a broken connection is
    // reopened.
    readOnly: [],
    // These SQLSTATE codes mean that the transaction was rolled back. After any other error, it may have committed.
    isDefinite: ({ code }) => ['40001', '40P01'].includes(code) || /^(22|23|42)/.test(code),
    close: (db) => db.connection.stream.destroy(),
  },
});
