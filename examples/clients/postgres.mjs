// A faultline client for PostgreSQL. `env` is the environment of the node's service.
import pg from 'pg';

export async function connect({ host, port, env }) {
  const db = new pg.Client({
    host,
    port,
    user: env.POSTGRES_USER ?? env.POSTGRESQL_USERNAME ?? env.PGUSER ?? 'postgres',
    password: env.POSTGRES_PASSWORD ?? env.POSTGRESQL_PASSWORD ?? env.PGPASSWORD,
    database: env.POSTGRES_DB ?? env.POSTGRESQL_DATABASE,
    connectionTimeoutMillis: 2000,
  });
  await db.connect();
  return db;
}

export async function setup(db) {
  await db.query('CREATE TABLE IF NOT EXISTS faultline (key text PRIMARY KEY, value bigint)');
  await db.query('CREATE TABLE IF NOT EXISTS faultline_lists (key text PRIMARY KEY, list int[])');
}

export async function read(db, key) {
  const { rows } = await db.query('SELECT value FROM faultline WHERE key = $1', [key]);
  return rows[0]?.value;
}

export async function write(db, key, value) {
  await db.query('INSERT INTO faultline VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = $2', [key, value]);
}

export async function cas(db, key, from, to) {
  const { rowCount } = await db.query('UPDATE faultline SET value = $3 WHERE key = $1 AND value = $2', [key, from, to]);
  return rowCount === 1;
}

// For --workload list-append.
export async function txn(db, steps) {
  const append = 'INSERT INTO faultline_lists AS t VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET list = t.list || $2';
  const results = [];
  await db.query('BEGIN ISOLATION LEVEL SERIALIZABLE');
  try {
    for (const [f, key, value] of steps) {
      if (f === 'append') await db.query(append, [key, [value]]);
      else results.push((await db.query('SELECT list FROM faultline_lists WHERE key = $1', [key])).rows[0]?.list);
    }
    await db.query('COMMIT');
    return results;
  } catch (error) {
    // After a serialization failure or a deadlock, nothing was committed. Any other error leaves that in doubt.
    if (!['40001', '40P01'].includes(error.code)) throw error;
    await db.query('ROLLBACK');
    return false;
  }
}

export async function remove(db, key) {
  await db.query('DELETE FROM faultline WHERE key = $1', [key]);
  await db.query('DELETE FROM faultline_lists WHERE key = $1', [key]);
}

// Reads and writes go to the primary. If it never changes, its name is enough: export const primary = 'db';
export const primary = (nodes) => (nodes.length === 1 ? nodes[0] : Promise.any(nodes.map(ifPrimary)));

async function ifPrimary(node) {
  const db = await connect(node);
  const { rows } = await db.query('SELECT pg_is_in_recovery() AS standby').finally(() => db.end());
  if (rows[0].standby) throw new Error(`${node.service} is a standby`);
  return node;
}

// To read at the standbys too, which may lag behind:
// export const promise = 'monotonic-reads';

// For transactions at REPEATABLE READ, promise 'snapshot-isolation'. Those that only read then go to the standbys too.

// If nothing promotes a standby, so that the run need not wait for a failover:
// export const failover = false;
