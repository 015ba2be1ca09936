import {
  BATCH,
  DELETE_KEY,
  failed,
  isRecord,
  READ_REPLICA,
  SCAN,
  type BatchStep,
  type ScanRange,
} from '../../src/internal.js';
import type { Dialect, Table } from '../sql/client.js';
import { inLockOrder, scanTable } from '../sql/key-value.js';
import { atLevel } from '../sql/level.js';
import type { Driver, Sql } from '../sql/session.js';
import { layoutOf, TRANSACTION_OPERATIONS, transactionTable, type TransactionSettings } from '../sql/transactions.js';

const ASYNC = 'SET LOCAL synchronous_commit = off';

export const WORKLOADS = ['register', 'counter', 'append'];

export const postgresDialect: Dialect = {
  driver,
  operations: [
    'read',
    'write',
    'cas',
    'add',
    'append',
    'generate',
    DELETE_KEY,
    SCAN,
    BATCH,
    READ_REPLICA,
    ...TRANSACTION_OPERATIONS,
  ],
  // A serialization failure, a deadlock, a read-only server, a lock timeout, or a statement that the server rejects.
  refusals: /^(40001|40P01|25006|55P03|(22|23|42)...)$/,
  denials: /^(42501|3F000)$/,
  isPrimary: async (sql) => (await sql('SHOW transaction_read_only')).rows[0]?.['transaction_read_only'] === 'off',
  identity: `pg_postmaster_start_time()::text || current_setting('transaction_read_only')`,
  begin: (level) => [`BEGIN ISOLATION LEVEL ${level}`],
};

async function driver(): Promise<Driver> {
  const { Client } = await import('pg');
  return async (stream, { password, tls, ...login }) => {
    const client = new Client({
      ...login,
      stream,
      ssl: tls === undefined ? false : { ...tls, host: login.host },
      application_name: 'faultline',
      // Without a password, pg's own error has no code and does not name the cause.
      password: () => {
        if (password !== '') return password;
        throw Object.assign(new Error('the server asks for a password'), { code: '28P01' });
      },
    });
    await client.on('error', () => void stream.destroy()).connect();
    let unreplicated: Error | undefined;
    // A canceled wait for a standby is only a warning, although a failover may lose the commit.
    client.on('notice', ({ routine, message }) => {
      if (routine === 'SyncRepWaitForLSN') unreplicated = Object.assign(new Error(message), { code: 'unreplicated' });
    });
    const sql: Sql = async (statement, ...values) => {
      unreplicated = undefined as Error | undefined;
      const { rows, rowCount, command } = await client.query(statement, values);
      if (unreplicated !== undefined) throw unreplicated;
      // The COMMIT of an aborted transaction gets no error.
      if (statement === 'COMMIT' && command === 'ROLLBACK') throw failed('rolled-back');
      return { rows, matched: rowCount ?? 0 };
    };
    return evenAtStandby(sql);
  };
}

/** A standby refuses to start any query if the default level is serializable. */
function evenAtStandby(plain: Sql): Sql {
  let wasRefused = false;
  const sql = atLevel(plain, postgresDialect.begin('REPEATABLE READ'), () => wasRefused);
  return (statement, ...values) =>
    sql(statement, ...values).catch((error: unknown) => {
      if (wasRefused || !isRecord(error) || error['routine'] !== 'GetSerializableTransactionSnapshot') throw error;
      wasRefused = true;
      return sql(statement, ...values);
    });
}

/** The table for the workloads with transactions. */
export function postgresTransactions(name: string, settings: TransactionSettings): Table {
  const { columns, key, index } = layoutOf(settings.workload);
  const onConflict = `ON CONFLICT (${key}) DO UPDATE SET`;
  let writers = 0;
  // An ordinary commit flushes all earlier ones. A standby receives only what is flushed.
  const write = `INSERT INTO ${name} VALUES ('flush by ' || pg_backend_pid(), '', '') ${onConflict} value = ''`;
  const flush = (begin: readonly string[], onlyReads: boolean): string | undefined => {
    if (onlyReads) return `DO $$ BEGIN IF NOT pg_is_in_recovery() THEN ${write}; END IF; END $$`;
    return begin.includes(ASYNC) ? write : undefined;
  };
  return transactionTable(
    {
      name,
      create: [
        `CREATE TABLE IF NOT EXISTS ${name} (${columns}, PRIMARY KEY (${key}))`,
        `CREATE INDEX IF NOT EXISTS ${name}_a ON ${name} (${index})`,
      ],
      drop: `DROP TABLE IF EXISTS ${name}`,
      begin: (level, onlyReads) => [
        ...postgresDialect.begin(level),
        ...(settings.asyncCommits && !onlyReads && writers++ % 2 === 0 ? [ASYNC] : []),
      ],
      ...(settings.asyncCommits === 'flushed' && { flush }),
      // PostgreSQL looks for a deadlock only after a second, and only a superuser may change that.
      limitWaits: "SET LOCAL lock_timeout = '50ms'",
      onConflict,
    },
    settings,
  );
}

/** A bare nextval would not do: it writes nothing, so its commit waits for neither the disk nor a standby. */
export function postgresSequence(name: string): Table {
  return {
    name,
    create: [`CREATE TABLE IF NOT EXISTS ${name} (name text, value bigserial)`],
    drop: `DROP TABLE IF EXISTS ${name}`,
    perform: async (sql, { key }) =>
      Number((await sql(`INSERT INTO ${name} (name) VALUES ($1) RETURNING value`, String(key))).rows[0]?.['value']),
  };
}

/** A table of JSON values. Each operation is one statement, except for a batch and a careless addition. */
export function postgresTable(name: string, careless = false): Table {
  const read = async (sql: Sql, key: string): Promise<unknown> =>
    (await sql(`SELECT value FROM ${name} WHERE name = $1`, key)).rows[0]?.['value'] ?? null;
  const put = async (sql: Sql, key: string, value: unknown, change = 'EXCLUDED.value'): Promise<undefined> =>
    void (await sql(
      `INSERT INTO ${name} AS t VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET value = ${change}`,
      key,
      JSON.stringify(value),
    ));
  return {
    name,
    create: [`CREATE TABLE IF NOT EXISTS ${name} (name text PRIMARY KEY, value jsonb NOT NULL)`],
    drop: `DROP TABLE IF EXISTS ${name}`,
    perform: async (sql, { f, value, ...call }, transaction) => {
      const key = String(call.key);
      if (f === 'read' || f === READ_REPLICA) return read(sql, key);
      if (f === DELETE_KEY) return void (await sql(`DELETE FROM ${name} WHERE name = $1`, key));
      if (f === SCAN) return scanTable(sql, name, value as ScanRange, ['$1', '$2']);
      if (f === BATCH) return transaction((inside) => applyBatch(inside, name, value as readonly BatchStep[]));
      if (f === 'write') return put(sql, key, value);
      if (f === 'append') return put(sql, key, [value], 't.value || EXCLUDED.value');
      if (f === 'cas') {
        const update = `UPDATE ${name} SET value = $3 WHERE name = $1 AND value = $2`;
        return (await sql(update, key, ...(value as readonly number[]))).matched === 1;
      }
      if (!careless) return put(sql, key, value, 'to_jsonb(t.value::bigint + EXCLUDED.value::bigint)');
      return transaction(async (inside) => put(inside, key, Number(await read(inside, key)) + Number(value)));
    },
  };
}

/**
 * Writes every key before it deletes some. A plain DELETE would not lock a key that is absent, so at READ COMMITTED two
 * batches could each miss the other's write.
 */
async function applyBatch(sql: Sql, table: string, steps: readonly BatchStep[]): Promise<undefined> {
  const rows = steps.map((_, i) => `($${2 * i + 1}, $${2 * i + 2})`).join();
  await sql(
    `INSERT INTO ${table} VALUES ${rows} ON CONFLICT (name) DO UPDATE SET value = EXCLUDED.value`,
    ...inLockOrder(steps).flatMap(([, key, value = null]) => [key, JSON.stringify(value)]),
  );
  const deleted = steps.filter(([f]) => f === DELETE_KEY).map(([, key]) => key);
  if (deleted.length > 0)
    await sql(`DELETE FROM ${table} WHERE name IN (${deleted.map((_, i) => `$${i + 1}`).join()})`, ...deleted);
}
