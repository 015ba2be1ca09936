import { defineSystem, type Node } from '../../src/internal.js';
import { MARIADB_LOGS } from '../shared/log-patterns.js';
import { bundledSql } from '../sql/bundled.js';
import { hasTransactions } from '../sql/isolation.js';
import type { Dialect } from '../sql/client.js';
import { mysqlDialect, mysqlTable, mysqlTransactions, show, WORKLOADS } from './dialect.js';
import { mariadbOptions, type MariadbOptions } from './mariadb-options.js';
import { FLUSHES_RARELY } from './power.js';
import { installServer, loginAt, serverCommand } from './server.js';

const DAMAGED = 'Galera trusts its state files, so an operator must wipe a damaged node';
const SYNCS_LOCALLY =
  'Galera acknowledges a commit when only the node that accepted it has synced it, so the cluster loses it by ' +
  'restarting without that node; restart from the most advanced of all nodes';
const UNFLUSHED = 'Use -o flush=1 (innodb_flush_log_at_trx_commit=1), so that a commit waits for the disk.';

/** The adapter for MariaDB with Galera 4, which must be installed on the nodes. */
export const mariadbSystem = defineSystem({
  name: 'mariadb',
  description: 'MariaDB Galera Cluster, in which every node accepts writes (MariaDB and Galera 4 must be installed).',
  readsClock: 'libc',
  // The first port shows that a node is up. The client port stays closed until it has joined a primary component.
  ports: { galera: 4567, client: 3306, ist: 4568, sst: 4444 },
  peerPorts: ['galera', 'ist', 'sst'],
  needs: ['addresses'],
  nodes: 3,
  options: mariadbOptions,
  workloads: WORKLOADS,
  ...MARIADB_LOGS,
  packages: ['mariadb-server'],
  // The default of evs.suspect_timeout.
  detectionMs: 5000,
  startMs: 30_000,
  // Joining can take several membership timeouts and a full state transfer.
  recoveryMs: 90_000,
  unbearable: {
    'disk/lost-directory': 'a MariaDB node that has lost its files must be set up again',
    'disk/bit-flip': DAMAGED,
    'disk/truncate': DAMAGED,
    'disk/misdirected-write': DAMAGED,
    'disk/lost-write': DAMAGED,
  },
  survivesPower: ({ flush }, nodes = 1) => {
    if (flush !== 1) return `with innodb_flush_log_at_trx_commit=${flush}, MariaDB ${FLUSHES_RARELY}; use -o flush=1`;
    return nodes === 1 || SYNCS_LOCALLY;
  },
  install: installServer,
  start: serverCommand,
  ...bundledSql<MariadbOptions>({
    dialect: mysqlDialect,
    setup: ({ isolation, reads, syncWait, snapshotIsolation }, nodes) => ({
      product: 'MariaDB',
      isolation,
      reads,
      snapshotIsolation,
      ...(nodes === 1 || reads === 'primary' ? { layout: 'single' } : { layout: 'writers', syncWait }),
    }),
    advice: ({ flush }) => (flush === 1 ? undefined : { 'lost-acknowledged': UNFLUSHED }),
    servers: ({ isolation, reads }, { workload, cluster, nemeses, needs }) => {
      // InnoDB shows commits before they are durable, which matters if no other node keeps them.
      const flushesReads = cluster.nodes.length === 1 ? nemeses.length > 0 : needs.includes('power-loss');
      return {
        loginAt,
        ...(reads === 'own'
          ? { dialect: mysqlDialect }
          : { dialect: ledBy(cluster.nodes[0]), onPrimary: () => undefined }),
        table: (name) =>
          hasTransactions(workload)
            ? mysqlTransactions(name, { workload, isolation, flushesReads })
            : mysqlTable(name, workload, { flushesReads }),
      };
    },
  }),
});

/** Galera has no primary, so the clients agree on one. */
function ledBy(node: Node | undefined): Dialect {
  return {
    ...mysqlDialect,
    isPrimary: async (sql) => (await show(sql, 'VARIABLES', ['wsrep_node_name'])).wsrep_node_name === node?.name,
  };
}
