// A faultline client for the workload predicates on PostgreSQL.
export { connect, primary } from './postgres.mjs';

export const promise = 'serializable';
export const predicates = { rangeTxn };

export async function setup(db) {
  await db.query('CREATE TABLE IF NOT EXISTS faultline_rows (key text, id int, bucket int, PRIMARY KEY (key, id))');
  await db.query('CREATE INDEX IF NOT EXISTS faultline_buckets ON faultline_rows (key, bucket)');
}

const RANGE = 'WHERE key = $1 AND bucket BETWEEN $2 AND $3';
const QUERIES = {
  select: `SELECT id, bucket FROM faultline_rows ${RANGE}`,
  // These three occur only if --statements names them.
  'select-for-update': `SELECT id, bucket FROM faultline_rows ${RANGE} FOR UPDATE`,
  'update-where': `UPDATE faultline_rows SET bucket = bucket ${RANGE} RETURNING id, bucket`,
  'delete-where': `DELETE FROM faultline_rows ${RANGE}`,
};
const WRITES = {
  insert: 'INSERT INTO faultline_rows VALUES ($1, $2, $3)',
  update: 'UPDATE faultline_rows SET bucket = $3 WHERE key = $1 AND id = $2',
  delete: 'DELETE FROM faultline_rows WHERE key = $1 AND id = $2',
};
/** A serialization failure, a deadlock and a lock timeout. Any other error leaves the outcome in doubt. */
const CONFLICTS = ['40001', '40P01', '55P03'];

async function rangeTxn(db, key, steps) {
  const results = [];
  await db.query("BEGIN ISOLATION LEVEL SERIALIZABLE; SET LOCAL lock_timeout = '50ms'");
  try {
    for (const [f, subject, bucket] of steps) {
      if (f in QUERIES) {
        const [from, to] = subject;
        const { rows, rowCount } = await db.query(QUERIES[f], [key, from, to]);
        results.push(f === 'delete-where' ? rowCount : rows);
      } else {
        const { rowCount } = await db.query(WRITES[f], f === 'delete' ? [key, subject] : [key, subject, bucket]);
        if (rowCount === 0) return await rollBack(db);
      }
    }
    await db.query('COMMIT');
    return results;
  } catch (error) {
    if (!CONFLICTS.includes(error.code)) throw error;
    return rollBack(db);
  }
}

async function rollBack(db) {
  await db.query('ROLLBACK');
  return false;
}

export async function remove(db, key) {
  await db.query('DELETE FROM faultline_rows WHERE key = $1', [key]);
}
