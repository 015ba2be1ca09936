import { z } from 'zod';
import { defineSystem } from '../../src/internal.js';
import { DAMAGE } from '../shared/databases.js';
import { POSTGRES_LOGS } from '../shared/log-patterns.js';
import { bundledSql } from '../sql/bundled.js';
import {
  hasTransactions,
  isolationOption,
  mayFork,
  readsAtReplicas,
  readsOption,
  type Setup,
} from '../sql/isolation.js';
import { RARE_FORKS, UNFLUSHED, usualAsyncCommits } from '../sql/known-transactions.js';
import { whyAsynchronous } from '../sql/power.js';
import { SqlSession } from '../sql/session.js';
import { postgresDialect, postgresSequence, postgresTable, postgresTransactions, WORKLOADS } from './dialect.js';
import { NO_WAIT } from './power.js';
import { installServer, loginAt, serverCommand } from './server.js';

const options = z.strictObject({
  careless: z
    .boolean()
    .default(false)
    .describe('add to a counter by reading and then writing it in a READ COMMITTED transaction, which loses updates'),
  isolation: isolationOption
    .optional()
    .describe('transaction isolation level; defaults to serializable, or to repeatable-read with reads=own'),
  reads: readsOption
    .default('primary')
    .describe(
      "which node serves register reads and read-only transactions: the primary, or the client's own node; if that " +
        'is a standby, reads can be stale and show a long fork',
    ),
  synchronousCommit: z
    .enum(['on', 'off'])
    .default('on')
    .describe('whether commits wait for the disk (synchronous_commit); with off, a crash loses acknowledged writes'),
  asyncCommits: z
    .boolean()
    .optional()
    .describe(
      'commit half of the transactions with synchronous_commit=off, which exposes long forks but loses commits in ' +
        'a crash; if unset, such commits are used only when standbys are read at repeatable-read, and a run with ' +
        'faults flushes each one so that no acknowledged commit is lost',
    ),
});

/** The adapter for PostgreSQL, which must be installed on the nodes. */
export const postgresSystem = defineSystem({
  name: 'postgres',
  description:
    'A single PostgreSQL server, or a primary with standbys if there are several nodes (PostgreSQL must be ' +
    'installed).',
  readsClock: 'libc',
  links: 'packets',
  peerPorts: ['client'],
  nodes: 1,
  failover: false,
  primaries: ({ cluster }) => cluster.nodes.slice(0, 1).map(({ name }) => name),
  options,
  workloads: WORKLOADS,
  ...POSTGRES_LOGS,
  packages: ['postgresql'],
  // On SIGTERM, PostgreSQL waits for all clients to disconnect.
  stopSignal: 'SIGINT',
  unbearable: DAMAGE,
  survivesPower: (options) =>
    options.synchronousCommit === 'off'
      ? `with synchronous_commit=off, PostgreSQL ${NO_WAIT}; use -o synchronousCommit=on`
      : (whyAsynchronous(options) ?? true),
  install: (node, run) => installServer(node, run, run.systemOptions.synchronousCommit),
  start: serverCommand,
  ready: async (node, _run, signal) => {
    using session = new SqlSession(postgresDialect.driver, () => loginAt(node));
    await session.until(signal)('SELECT 1');
  },
  ...bundledSql<z.infer<typeof options>>({
    dialect: postgresDialect,
    setup: ({ isolation, reads }, nodes) => ({
      product: 'PostgreSQL',
      // A standby does not offer SERIALIZABLE.
      isolation: isolation ?? (reads === 'own' ? 'repeatable-read' : 'serializable'),
      reads,
      layout: nodes === 1 ? 'single' : 'replicas',
    }),
    promise: (setup, workload) => (lags(setup, workload) ? 'monotonic-reads' : undefined),
    advice: ({ asyncCommits }, setup, workload) => {
      if (asyncCommits === true) return { 'lost-acknowledged': UNFLUSHED, 'incompatible-order': UNFLUSHED };
      return mayFork(setup, workload) ? { valid: RARE_FORKS } : undefined;
    },
    servers: (setup, { workload, systemOptions, nemeses }) => ({
      dialect: postgresDialect,
      loginAt,
      onPrimary: setup.layout === 'single' ? undefined : () => undefined,
      lags: () => lags(setup, workload),
      table: (name) => {
        if (workload === 'unique-ids') return postgresSequence(name);
        if (!hasTransactions(workload)) return postgresTable(name, systemOptions.careless);
        const asyncCommits = systemOptions.asyncCommits ?? usualAsyncCommits(setup, { workload, nemeses });
        return postgresTransactions(name, { workload, isolation: setup.isolation, asyncCommits });
      },
    }),
  }),
});

/** Whether reads go to standbys. Those of counters and lists do only with --promise eventual. */
function lags(setup: Setup, workload: string): boolean {
  if (hasTransactions(workload)) return readsAtReplicas(setup);
  return workload === 'register' && setup.layout === 'replicas' && setup.reads === 'own';
}
