// A faultline client for MariaDB and MySQL. `env` is the environment of the node's service.
import mysql from 'mysql2/promise';

export async function connect({ host, port, env }) {
  // The account needs all privileges on the database faultline.
  const user = (env.MYSQL_PWD && env.MYSQL_USER) || 'root';
  const password = env.MYSQL_PWD ?? env.MARIADB_ROOT_PASSWORD ?? env.MYSQL_ROOT_PASSWORD;
  const db = await mysql.createConnection({ host, port, user, password, connectTimeout: 2000 });
  // Without these settings, Galera and Group Replication allow stale reads.
  for (const [name, value] of Object.entries({ wsrep_sync_wait: 7, group_replication_consistency: 'BEFORE' })) {
    const [found] = await db.query('SHOW VARIABLES LIKE ?', [name]);
    if (found.length > 0) await db.query(`SET SESSION ${name} = ?`, [value]);
  }
  return db;
}

export async function setup(db) {
  await db.query('CREATE DATABASE IF NOT EXISTS faultline');
  await db.query('CREATE TABLE IF NOT EXISTS faultline.kv (k varchar(190) PRIMARY KEY, v bigint)');
  await db.query('CREATE TABLE IF NOT EXISTS faultline.lists (k varchar(190) PRIMARY KEY, v text)');
}

export async function read(db, key) {
  const [rows] = await db.query('SELECT v FROM faultline.kv WHERE k = ?', [key]);
  return rows[0]?.v;
}

export async function write(db, key, value) {
  await db.query('INSERT INTO faultline.kv VALUES (?, ?) ON DUPLICATE KEY UPDATE v = ?', [key, value, value]);
}

export async function cas(db, key, from, to) {
  const [{ affectedRows }] = await db.query('UPDATE faultline.kv SET v = ? WHERE k = ? AND v = ?', [to, key, from]);
  return affectedRows === 1;
}

// For --workload list-append.
export async function txn(db, steps) {
  const append = "INSERT INTO faultline.lists VALUES (?, ?) ON DUPLICATE KEY UPDATE v = CONCAT(v, ',', ?)";
  const results = [];
  await db.query('SET TRANSACTION ISOLATION LEVEL SERIALIZABLE');
  await db.query('BEGIN');
  try {
    for (const [f, key, value] of steps) {
      if (f === 'append') await db.query(append, [key, value, value]);
      else results.push((await db.query('SELECT v FROM faultline.lists WHERE k = ?', [key]))[0][0]?.v);
    }
  } catch (error) {
    if (!['ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT', 'ER_CHECKREAD'].includes(error.code)) throw error;
    await db.query('ROLLBACK');
    return false;
  }
  // An error of COMMIT leaves the outcome in doubt, with Galera even a deadlock.
  await db.query('COMMIT');
  return results;
}

export async function remove(db, key) {
  await db.query('DELETE FROM faultline.kv WHERE k = ?', [key]);
  await db.query('DELETE FROM faultline.lists WHERE k = ?', [key]);
}

// Reads and writes go to the primary. Delete this if every node accepts writes, as with Galera.
export const primary = (nodes) => (nodes.length === 1 ? nodes[0] : Promise.any(nodes.map(ifPrimary)));

async function ifPrimary(node) {
  const db = await connect(node);
  try {
    const [[{ readOnly }]] = await db.query('SELECT @@read_only AS readOnly');
    const [sources] = await db.query('SHOW REPLICA STATUS');
    if (![0, 'OFF'].includes(readOnly) || sources.length > 0) throw new Error(`${node.service} is a replica`);
    return node;
  } finally {
    await db.end();
  }
}

// To read at the replicas too, which may lag behind:
// export const promise = 'monotonic-reads';

// For transactions at REPEATABLE READ, and at any level on several Galera nodes, promise 'snapshot-isolation'.
// Those that only read then go to the replicas too.
