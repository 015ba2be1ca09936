import { once } from 'node:events';
import type { ResultSetHeader, RowDataPacket } from 'mysql2';
import { BATCH, SCAN, type BatchStep, type ScanRange } from '../../src/internal.js';
import type { Dialect, Table } from '../sql/client.js';
import { inLockOrder, scanTable } from '../sql/key-value.js';
import { atLevel } from '../sql/level.js';
import { codeOf, type Driver, type Result, type Sql } from '../sql/session.js';
import { layoutOf, TRANSACTION_OPERATIONS, transactionTable, type TransactionSettings } from '../sql/transactions.js';

export const WORKLOADS = ['register', 'set'];

/**
 * ER_ERROR_DURING_COMMIT is not among these: a node that is cut off reports it for writes that others may commit. Nor
 * is ER_LOCK_DEADLOCK, which Galera reports instead if a local lock conflict has hit the same write (`certify_commit`
 * in wsrep-lib). The other nodes need not see that conflict.
 */
const REFUSALS = [
  // Galera refuses statements on a node that is not ready.
  'ER_UNKNOWN_COM_ERROR',
  // The statement gave up waiting for a lock, or for its node to catch up.
  'ER_LOCK_WAIT_TIMEOUT',
  // With innodb_snapshot_isolation, a row has changed since the transaction's snapshot (error 1020).
  'ER_CHECKREAD',
  // The server is read-only.
  'ER_OPTION_PREVENTS_STATEMENT',
];

/** The SQL that MariaDB and MySQL have in common. */
export const mysqlDialect: Dialect = {
  driver,
  operations: ['read', 'write', 'cas', 'add', 'generate', SCAN, BATCH, ...TRANSACTION_OPERATIONS],
  refusals: new RegExp(`^(${REFUSALS.join('|')})$`),
  denials: /^ER_(DB|TABLE)ACCESS_DENIED_ERROR$/,
  isPrimary,
  identity: `CONCAT(@@hostname, ':', @@port, ':', @@server_id)`,
  begin: (level) => [`SET TRANSACTION ISOLATION LEVEL ${level}`, 'BEGIN'],
};

async function isPrimary(sql: Sql): Promise<boolean> {
  // A reader of Aurora has only the second setting.
  const settings = await show(sql, 'VARIABLES', ['read_only', 'innodb_read_only']);
  const isWritable = [settings.read_only, settings.innodb_read_only].every((value = 'OFF') => /^(OFF|0)$/.test(value));
  // A replica need not be read-only, and a write there could break its replication.
  return isWritable && !(await sourcesOf(sql))?.length;
}

async function driver(): Promise<Driver> {
  const { createConnection } = await import('mysql2');
  return async (socket, { database, tls, ...login }) => {
    const opening = createConnection({
      ...login,
      ...(database === undefined ? {} : { database }),
      ...(tls === undefined ? {} : { ssl: { ...tls } }),
      stream: socket.connect(login.port, login.host),
      connectTimeout: 0,
      // Otherwise every statement captures a stack trace.
      trace: false,
    });
    // Listen from the start: after a failed login, closing the socket causes a second error.
    await once(
      opening.on('error', () => void socket.destroy()),
      'connect',
    );
    const connection = opening.promise();
    const sql: Sql = async (statement, ...values) => {
      const [result] = await connection.query<RowDataPacket[] | ResultSetHeader>(statement, [...values]);
      return Array.isArray(result) ? { rows: result, matched: 0 } : { rows: [], matched: result.affectedRows };
    };
    // With either of these defaults, a correct server would show writes that it later rolls back.
    const { autocommit, [RETRIES]: retries = '0', ...levels } = await show(sql, 'VARIABLES', SESSION);
    if (autocommit === 'OFF') await sql('SET autocommit = 1');
    // Galera repeats a statement after a deadlock. A refusal of the repetition would say nothing about the first try.
    if (retries !== '0') await sql(`SET SESSION ${RETRIES} = 0`);
    if (!Object.values(levels).includes('READ-UNCOMMITTED')) return sql;
    return atLevel(sql, mysqlDialect.begin('REPEATABLE READ'), (statement) => statement.startsWith('SELECT'));
  };
}

const RETRIES = 'wsrep_retry_autocommit';
const LEVEL = ['transaction_isolation', 'tx_isolation'];
const SESSION = ['autocommit', ...LEVEL, RETRIES];

/** The level that a connection starts with, such as REPEATABLE-READ. */
export async function defaultLevel(sql: Sql): Promise<string | undefined> {
  return Object.values(await show(sql, 'VARIABLES', LEVEL))[0];
}

/** Returns those of the named variables that this server has. */
export async function show<Name extends string>(
  sql: Sql,
  kind: 'VARIABLES' | 'GLOBAL VARIABLES' | 'STATUS',
  names: readonly Name[],
): Promise<Partial<Record<Name, string>>> {
  const { rows } = await sql(`SHOW ${kind} WHERE Variable_name IN (${names.map(() => '?').join()})`, ...names);
  return Object.fromEntries(rows.map((row) => [row['Variable_name'], row['Value']])) as Record<Name, string>;
}

/** Returns a row for each server that this one replicates, or undefined if the account may not ask. */
export async function sourcesOf(sql: Sql): Promise<Result['rows'] | undefined> {
  // The syntax of MariaDB, of MySQL since 8.0.22, and of older MySQL.
  for (const subject of ['ALL SLAVES', 'REPLICA', 'SLAVE'])
    try {
      return (await sql(`SHOW ${subject} STATUS`)).rows;
    } catch (error) {
      if (codeOf(error) === 'ER_SPECIFIC_ACCESS_DENIED_ERROR') break;
      if (codeOf(error) !== 'ER_PARSE_ERROR') throw error;
    }
  return undefined;
}

/** Names, creates and drops a table. If the login names no database, the table gets its own. */
function definitionOf(id: string, hasDatabase: boolean) {
  const name = hasDatabase ? id : `${id}.${id}`;
  return {
    name,
    create: (columns: string) => [
      ...(hasDatabase ? [] : [`CREATE DATABASE IF NOT EXISTS ${id}`]),
      `CREATE TABLE IF NOT EXISTS ${name} (${columns}) ENGINE = InnoDB`,
    ],
    drop: `DROP ${hasDatabase ? 'TABLE' : 'DATABASE'} IF EXISTS ${id}`,
  };
}

/** The table for the workloads with transactions. */
export function mysqlTransactions(id: string, settings: TransactionSettings, hasDatabase = true): Table {
  const { name, create, drop } = definitionOf(id, hasDatabase);
  const { columns, key, index } = layoutOf(settings.workload);
  return transactionTable(
    {
      name,
      create: create(`${columns}, PRIMARY KEY (${key}), INDEX (${index})`),
      drop,
      begin: (level) => mysqlDialect.begin(level),
      locksReads: settings.isolation === 'serializable',
      onConflict: 'ON DUPLICATE KEY UPDATE',
    },
    settings,
  );
}

function mysqlSequence(id: string, hasDatabase: boolean): Table {
  const { name, create, drop } = definitionOf(id, hasDatabase);
  return {
    name,
    create: create('name VARCHAR(100), value BIGINT AUTO_INCREMENT PRIMARY KEY'),
    drop,
    perform: (_sql, { key }, transaction) =>
      transaction(async (sql) => {
        await sql(`INSERT INTO ${name} (name) VALUES (?)`, String(key));
        return (await sql('SELECT LAST_INSERT_ID() AS id')).rows[0]?.['id'];
      }),
  };
}

/** Counts the writes that flush the log, because each must change its row. */
let flushes = 0;
/** Writes to one row would conflict between the nodes of a Galera cluster. */
const FLUSH_ROWS = 256;

/** A table with a row for each register, element or identifier. */
export function mysqlTable(id: string, workload: string, { hasDatabase = true, flushesReads = false } = {}): Table {
  if (workload === 'unique-ids') return mysqlSequence(id, hasDatabase);
  const { name, create, drop } = definitionOf(id, hasDatabase);
  const sets = workload === 'set';
  // Older row formats index at most 767 bytes of a column, and a character can take four.
  const columns = `name VARCHAR(191), value INT NOT NULL, PRIMARY KEY (${sets ? 'name, value' : 'name'})`;
  const insert = `INSERT INTO ${name} VALUES (?, ?)`;
  const put = (sql: Sql, key: string, value: number) =>
    sql(`${insert} ON DUPLICATE KEY UPDATE value = ?`, key, value, value);
  // InnoDB writes its log in order, so a later commit makes everything that was read durable.
  const flush = async (sql: Sql): Promise<void> => {
    if (flushesReads) await put(sql, `flush ${++flushes % FLUSH_ROWS}`, flushes);
  };
  return {
    name,
    create: create(columns),
    drop,
    perform: async (sql, { f, ...call }, transaction) => {
      const key = String(call.key);
      if (f === 'read') {
        const values = (await sql(`SELECT value FROM ${name} WHERE name = ?`, key)).rows.map(({ value }) => value);
        await flush(sql);
        return sets ? values : (values[0] ?? null);
      }
      if (f === SCAN) {
        const pairs = await scanTable(sql, name, call.value as ScanRange, ['?', '?']);
        await flush(sql);
        return pairs;
      }
      // In a transaction, a deadlock before the COMMIT is a definite failure even in Galera.
      if (f === BATCH) return transaction((inside) => applyBatch(inside, name, call.value as readonly BatchStep[]));
      if (f === 'cas') {
        const [from, to] = call.value as readonly [number, number];
        const { matched } = await sql(`UPDATE ${name} SET value = ? WHERE name = ? AND value = ?`, to, key, from);
        if (matched !== 1) await flush(sql);
        return matched === 1;
      }
      const value = call.value as number;
      if (f === 'add') await sql(insert, key, value);
      else await put(sql, key, value);
      return undefined;
    },
  };
}

/** Every step is a write, because the dialect has no `deleteKey`. */
async function applyBatch(sql: Sql, table: string, steps: readonly BatchStep[]): Promise<undefined> {
  const rows = steps.map(() => '(?, ?)').join();
  await sql(
    `INSERT INTO ${table} VALUES ${rows} ON DUPLICATE KEY UPDATE value = VALUES(value)`,
    ...inLockOrder(steps).flatMap(([, ...row]) => row),
  );
}
