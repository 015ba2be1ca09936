import { failed, type Call } from '../../src/index.js';
import { BANK } from '../../src/internal.js';
import type { Table } from './client.js';
import { inSql, type Isolation } from './isolation.js';
import type { Sql } from './session.js';

export const TRANSACTION_OPERATIONS = ['txn', 'transfer', 'balances'];

/** What differs between the databases. */
export interface Syntax extends Pick<Table, 'name' | 'drop'> {
  /** Creates a table with these columns, and with an index on `alias`. */
  create(columns: string): readonly string[];
  /** Starts a transaction at a level, without changing the level of later ones. */
  begin(level: string, onlyReads: boolean): readonly string[];
  /** A statement that must succeed after the COMMIT of a transaction that began with `begin`. */
  flush?(begin: readonly string[], onlyReads: boolean): string | undefined;
  /** Follows an INSERT, and precedes the assignment for a row that exists. */
  readonly onConflict: string;
}

export interface TransactionSettings {
  readonly workload: string;
  readonly isolation: Isolation;
  /** Whether a transaction that only reads also writes a row of its own, so that what it read becomes durable. */
  readonly flushesReads?: boolean;
  /**
   * For PostgreSQL, whether every second writer commits without waiting for the disk. It then overtakes earlier commits
   * at the primary but not at a standby, which makes a long fork far more likely. A crash loses such commits.
   * With `flushed`, an operation succeeds only once what it wrote or read is as durable as an ordinary commit.
   */
  readonly asyncCommits?: boolean | 'flushed';
}

type Step = readonly [f: string, name: string, value: unknown];

interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

const ACCOUNTS = Array.from({ length: BANK.accounts }, (_, account) => account);

/** Counts the clients, so that their flushes do not conflict. */
let clients = 0;

/**
 * A table with a row for each list, register or account. Reads are plain SELECTs, because locking reads would hide the
 * anomalies. The statements take turns, because each kind takes other locks: `alias` is a copy of the primary key.
 */
export function transactionTable(syntax: Syntax, { workload, isolation, flushesReads }: TransactionSettings): Table {
  const { name: table, drop, onConflict } = syntax;
  const level = inSql(isolation);
  const flushRow = `flush ${clients++}`;
  let turn = 0;
  const where = (row: string): string => `WHERE ${turn++ % 2 === 0 ? 'name' : 'alias'} = ${quoted(row)}`;
  const insert = (rows: readonly (string | number)[], value: string): string =>
    `INSERT INTO ${table} VALUES ${rows.map((row) => `(${[row, row, value].map(quoted).join(', ')})`).join(', ')}`;
  const update = (sql: Sql, row: string, value: string) => sql(`UPDATE ${table} SET value = ${value} ${where(row)}`);
  const read = async (sql: Sql, row: string): Promise<string | undefined> =>
    (await sql(`SELECT value FROM ${table} ${where(row)}`)).rows[0]?.['value'] as string | undefined;
  const put = async (sql: Sql, row: string, text: string, appends = false): Promise<void> => {
    const value = appends ? `CONCAT(${table}.value, ${quoted(` ${text}`)})` : quoted(text);
    if (turn++ % 3 === 0) await sql(`${insert([row], text)} ${onConflict} value = ${value}`);
    // If another transaction inserts the row first, the primary key makes this one fail.
    else if ((await update(sql, row, value)).matched === 0) await sql(insert([row], text));
  };

  const txn = async (sql: Sql, call: Call): Promise<unknown> => {
    const done = [];
    for (const [f, name, value] of call.value as readonly Step[]) {
      const row = `${call.key} ${name}`;
      if (f === 'r') {
        const values = (await read(sql, row))?.split(' ').map(Number) ?? [];
        done.push([f, name, workload === 'list-append' ? values : (values[0] ?? null)]);
      } else {
        await put(sql, row, String(value), f === 'append');
        done.push([f, name, value]);
      }
    }
    return done;
  };
  const transfer = async (sql: Sql, call: Call): Promise<void> => {
    const { from, to, amount } = call.value as Transfer;
    const after = new Map<number, number>();
    // In the order of the accounts, so that transfers do not deadlock.
    for (const account of from < to ? [from, to] : [to, from]) {
      const balance = await read(sql, String(account));
      if (balance === undefined) throw failed('missing-account', `there is no account ${account}`);
      if (account === from && Number(balance) < amount) throw failed('insufficient-funds');
      after.set(account, Number(balance) + (account === from ? -amount : amount));
    }
    for (const [account, balance] of after) await update(sql, String(account), quoted(balance));
  };
  let looks = 0;
  const balances = async (sql: Sql): Promise<unknown> => {
    const select = `SELECT name, value FROM ${table}`;
    const rows = [];
    if (looks++ % 2 === 0) rows.push(...(await sql(`${select} WHERE name NOT LIKE 'flush %'`)).rows);
    else for (const account of ACCOUNTS) rows.push(...(await sql(`${select} ${where(String(account))}`)).rows);
    return Object.fromEntries(rows.map(({ name, value }) => [String(name), Number(value)]));
  };

  const create = syntax.create('name VARCHAR(100) PRIMARY KEY, alias VARCHAR(100) NOT NULL, value TEXT NOT NULL');
  const open = `${insert(ACCOUNTS, String(BANK.balance))} ${onConflict} value = ${table}.value`;
  return {
    name: table,
    create: workload === 'bank' ? [...create, open] : create,
    hasRows: workload === 'bank',
    drop,
    perform: (_, call, transaction, onlyReads) => {
      const begin = syntax.begin(level, onlyReads);
      return transaction(
        async (sql) => {
          const result = await (call.f === 'txn' ? txn : call.f === 'transfer' ? transfer : balances)(sql, call);
          // The value must change, or the commit has nothing to wait for.
          if (onlyReads && flushesReads === true) await put(sql, flushRow, String(turn));
          return result;
        },
        begin,
        syntax.flush?.(begin, onlyReads),
      );
    },
  };
}

/** Values are part of the statement, which the drivers send faster. The workloads' names need no escaping. */
function quoted(value: string | number): string {
  if (/['\\]/.test(String(value))) throw failed('bad-name', `cannot store ${value}`);
  return `'${value}'`;
}
