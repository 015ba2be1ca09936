import { BANK, failed, RANGE_TXN, type Call } from '../../src/internal.js';
import type { Table } from './client.js';
import { inSql, PREDICATES, type Isolation } from './isolation.js';
import { quoted } from './quoted.js';
import { locksRanges, performRanges, RANGE_LAYOUT } from './ranges.js';
import type { Sql } from './session.js';

export const TRANSACTION_OPERATIONS = ['txn', 'transfer', 'balances', RANGE_TXN];

/** The table of a workload. It begins with the columns `name`, `alias` and `value`. */
export interface Layout {
  readonly columns: string;
  /** The columns of the primary key, and those of a secondary index. */
  readonly key: string;
  readonly index: string;
}

/** What differs between the databases. */
export interface Syntax extends Pick<Table, 'name' | 'drop'> {
  /** The statements that create the table. */
  readonly create: readonly string[];
  /** Starts a transaction at a level, without changing the level of later ones. */
  begin(level: string, onlyReads: boolean): readonly string[];
  /** Follows `begin` in a transaction that is likely to deadlock, if the server would be slow to notice. */
  readonly limitWaits?: string;
  /** A statement that must succeed after the COMMIT of a transaction that began with `begin`. */
  flush?(begin: readonly string[], onlyReads: boolean): string | undefined;
  /** Whether a transaction blocks the writers of what it has read. It then never pauses. */
  readonly locksReads?: boolean;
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

/** `alias` is a copy of the primary key, so that a row can also be found through a secondary index. */
const KEY_LAYOUT: Layout = {
  columns: 'name VARCHAR(100) NOT NULL, alias VARCHAR(100) NOT NULL, value TEXT NOT NULL',
  key: 'name',
  index: 'alias',
};
const ACCOUNTS = Array.from({ length: BANK.accounts }, (_, account) => account);
/** Counts the clients, so that their flushes do not conflict. */
let clients = 0;

export function layoutOf(workload: string): Layout {
  return workload === PREDICATES ? RANGE_LAYOUT : KEY_LAYOUT;
}

/** A table of lists, registers, accounts or rows for range queries. Each client needs an instance of its own. */
export function transactionTable(syntax: Syntax, { workload, isolation, flushesReads }: TransactionSettings): Table {
  const level = inSql(isolation);
  const rows = new Rows(syntax);
  const isBank = workload === 'bank';
  const { create, limitWaits } = syntax;
  return {
    name: syntax.name,
    create: isBank ? [...create, rows.openAccounts()] : create,
    hasRows: isBank,
    drop: syntax.drop,
    pauses: syntax.locksReads !== true,
    perform: (_, call, transaction, onlyReads) => {
      const limits = limitWaits !== undefined && locksRanges(call) ? [limitWaits] : [];
      const begin = [...syntax.begin(level, onlyReads), ...limits];
      const body = async (sql: Sql): Promise<unknown> => {
        const isOnRanges = call.f === RANGE_TXN;
        const result = await (isOnRanges ? performRanges(sql, syntax.name, call) : perform(sql, rows, workload, call));
        if (onlyReads && flushesReads === true) await rows.touchFlushRow(sql);
        return result;
      };
      return transaction(body, begin, syntax.flush?.(begin, onlyReads));
    },
  };
}

function perform(sql: Sql, rows: Rows, workload: string, call: Call): Promise<unknown> {
  if (call.f === 'txn') return performSteps(sql, rows, workload, call);
  if (call.f === 'transfer') return transfer(sql, rows, call.value as Transfer);
  return rows.balances(sql, call.pauseMs !== undefined);
}

/** Returns the steps with their reads filled in. */
async function performSteps(sql: Sql, rows: Rows, workload: string, call: Call): Promise<readonly Step[]> {
  const done: Step[] = [];
  for (const [f, name, value] of call.value as readonly Step[]) {
    const row = `${call.key} ${name}`;
    if (f === 'r') {
      const text = await rows.read(sql, row);
      const values = text?.split(' ').map(Number) ?? [];
      done.push([f, name, workload === 'list-append' ? values : (values[0] ?? null)]);
    } else {
      if (f === 'append') await rows.append(sql, row, String(value));
      else await rows.write(sql, row, String(value));
      done.push([f, name, value]);
    }
  }
  return done;
}

async function transfer(sql: Sql, rows: Rows, { from, to, amount }: Transfer): Promise<void> {
  const newBalances = new Map<number, number>();
  // In the order of the accounts, so that transfers do not deadlock.
  const accounts = from < to ? [from, to] : [to, from];
  for (const account of accounts) {
    const balance = await rows.read(sql, String(account));
    if (balance === undefined) throw failed('missing-account', `there is no account ${account}`);
    if (account === from && Number(balance) < amount) throw failed('insufficient-funds');
    newBalances.set(account, Number(balance) + (account === from ? -amount : amount));
  }
  for (const [account, balance] of newBalances) await rows.update(sql, String(account), quoted(balance));
}

/**
 * The statements with which one client reads and writes rows. Reads are plain SELECTs, because locking reads would hide
 * the anomalies. Equivalent statements take turns, because each kind takes other locks.
 */
class Rows {
  readonly #table: string;
  readonly #onConflict: string;
  readonly #flushRow = `flush ${clients++}`;
  #turn = 0;
  #balanceReads = 0;

  constructor({ name, onConflict }: Syntax) {
    this.#table = name;
    this.#onConflict = onConflict;
  }

  /** The statement that gives the bank its accounts. It leaves existing ones as they are, so it can be repeated. */
  openAccounts(): string {
    return `${this.#insertion(ACCOUNTS, String(BANK.balance))} ${this.#onConflict} value = ${this.#table}.value`;
  }

  async read(sql: Sql, row: string): Promise<string | undefined> {
    const { rows } = await sql(`SELECT value FROM ${this.#table} ${this.#where(row)}`);
    return rows[0]?.['value'] as string | undefined;
  }

  /** Reads all accounts, in turn with one statement and with one for each account. */
  async balances(sql: Sql, isLongReader: boolean): Promise<Record<string, number>> {
    const select = `SELECT name, value FROM ${this.#table}`;
    const readsAtOnce = !isLongReader && this.#balanceReads++ % 2 === 0;
    const rows = [];
    if (readsAtOnce) {
      rows.push(...(await sql(`${select} WHERE name NOT LIKE 'flush %'`)).rows);
    } else {
      for (const account of ACCOUNTS) rows.push(...(await sql(`${select} ${this.#where(String(account))}`)).rows);
    }
    return Object.fromEntries(rows.map(({ name, value }) => [String(name), Number(value)]));
  }

  write(sql: Sql, row: string, text: string): Promise<void> {
    return this.#upsert(sql, row, text, quoted(text));
  }

  append(sql: Sql, row: string, text: string): Promise<void> {
    return this.#upsert(sql, row, text, `CONCAT(${this.#table}.value, ${quoted(` ${text}`)})`);
  }

  /** Writes the client's own row. The value must change, or the commit has nothing to wait for. */
  touchFlushRow(sql: Sql): Promise<void> {
    return this.write(sql, this.#flushRow, String(this.#turn));
  }

  update(sql: Sql, row: string, expression: string): ReturnType<Sql> {
    return sql(`UPDATE ${this.#table} SET value = ${expression} ${this.#where(row)}`);
  }

  /** Gives a new row the value `text`, and sets an existing one to `expression`. */
  async #upsert(sql: Sql, row: string, text: string, expression: string): Promise<void> {
    const usesOneStatement = this.#turn++ % 3 === 0;
    if (usesOneStatement) {
      await sql(`${this.#insertion([row], text)} ${this.#onConflict} value = ${expression}`);
      return;
    }
    const { matched } = await this.update(sql, row, expression);
    // If another transaction inserts the row first, the primary key makes this one fail.
    if (matched === 0) await sql(this.#insertion([row], text));
  }

  #insertion(rows: readonly (string | number)[], value: string): string {
    const tuples = rows.map((row) => `(${quoted(row)}, ${quoted(row)}, ${quoted(value)})`);
    return `INSERT INTO ${this.#table} (name, alias, value) VALUES ${tuples.join(', ')}`;
  }

  #where(row: string): string {
    const column = this.#turn++ % 2 === 0 ? 'name' : 'alias';
    return `WHERE ${column} = ${quoted(row)}`;
  }
}
