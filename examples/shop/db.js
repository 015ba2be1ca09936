import pg from 'pg';

export const db = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  // A connection can fall silent. Without these limits, it would keep its place in the pool, and its locks.
  connectionTimeoutMillis: 10_000,
  query_timeout: 10_000,
  idle_in_transaction_session_timeout: 10_000,
});

// A broken connection emits an error, which ends the process unless something listens. The pool repeats it if the
// connection was idle.
db.on('connect', (client) => client.on('error', (error) => console.error(`db: ${error.message}`)));
db.on('error', () => {});

export async function transaction(work) {
  const client = await db.connect();
  let committed = false;
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    committed = true;
    return result;
  } finally {
    // After an error the connection is closed, which rolls back. A ROLLBACK might not get through.
    client.release(!committed);
  }
}
