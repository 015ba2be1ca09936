import { z } from 'zod';
import { TRANSACTION_WORKLOADS } from '../shared/databases.js';
import type { Dialect } from './client.js';
import { readsWait, type Waiting } from './waiting.js';

export const PREDICATES = 'predicates';
const SQL_TRANSACTIONS = [...TRANSACTION_WORKLOADS, PREDICATES];
/** The workloads that run only if `--workload` names them. */
export const NAMED_WORKLOADS = [...SQL_TRANSACTIONS, 'unique-ids'];

export function hasTransactions(workload: string): boolean {
  return SQL_TRANSACTIONS.includes(workload);
}

const ISOLATIONS = ['read-uncommitted', 'read-committed', 'repeatable-read', 'serializable'] as const;

/** One of SQL's four levels. What it guarantees depends on the database. */
export type Isolation = (typeof ISOLATIONS)[number];

/** Accepts a level as SQL and the servers' settings spell it, too: "READ COMMITTED", repeatable_read. */
export const isolationOption = z.preprocess(
  (name) =>
    typeof name === 'string'
      ? name
          .trim()
          .toLowerCase()
          .split(/[\s_]+/)
          .join('-')
      : name,
  z.enum(ISOLATIONS),
);

/** Where transactions that only read go: to the client's own node, or to the primary like all others. */
export const readsOption = z.enum(['own', 'primary']);

/** The level as SQL spells it. */
export function inSql(isolation: Isolation): string {
  return isolation.toUpperCase().replace('-', ' ');
}

/** The line with which the script of a finding starts a transaction. Only `predicates` has scripts. */
export function sqlBeginOf(dialect: Dialect, workload: string, setup: Setup | undefined): string | undefined {
  if (workload !== PREDICATES || setup === undefined) return undefined;
  return `${dialect.begin(inSql(setup.isolation)).join('; ')};`;
}

/** The settings that decide what transactions promise. */
export interface Setup extends Waiting {
  /** PostgreSQL, MariaDB, MySQL, or a product that speaks the protocol of one. */
  readonly product: string;
  readonly isolation: Isolation;
  readonly reads: z.infer<typeof readsOption>;
  /** One server, a primary with replicas, or several nodes that accept writes. */
  readonly layout: 'single' | 'replicas' | 'writers';
  /** MariaDB's innodb_snapshot_isolation, if the server has that setting. */
  readonly snapshotIsolation?: boolean | undefined;
}

/** Whether transactions that only read go to replicas. These offer no more than REPEATABLE READ. */
export function readsAtReplicas({ isolation, reads, layout }: Setup): boolean {
  return layout === 'replicas' && reads === 'own' && isolation !== 'serializable';
}

/**
 * Whether a standby can show two commits in another order than the primary, although the promise forbids that. A bank
 * cannot notice it, because its total is right in either order.
 */
export function mayFork(setup: Setup, workload: string): boolean {
  if (workload === 'bank') return false;
  return setup.product === 'PostgreSQL' && setup.isolation === 'repeatable-read' && readsAtReplicas(setup);
}

/** Returns what users expect from the name of the level, which may be more than the database delivers. */
export function promiseOf(setup: Setup): string {
  const { product, isolation, layout } = setup;
  if (isolation === 'read-uncommitted') return product === 'PostgreSQL' ? 'read-committed' : isolation;
  if (isolation === 'read-committed') return isolation;
  // Locks order only the transactions of one node. Between nodes, only writes conflict.
  if (isolation === 'serializable' && layout !== 'writers') return isolation;
  // Not the level repeatable-read, which forbids write skew.
  return readsWait(setup) ? 'strong-snapshot-isolation' : 'snapshot-isolation';
}
