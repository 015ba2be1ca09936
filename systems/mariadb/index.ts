import { defineSystem } from '../../src/index.js';
import { sqlClients } from '../sql/client.js';
import { mysqlDialect, mysqlTable, WORKLOADS } from './dialect.js';
import { mariadbOptions } from './mariadb-options.js';
import { installServer, loginAt, serverCommand } from './server.js';

const DAMAGED = 'Galera trusts its state files, so an operator must wipe a damaged node';

/** The adapter for MariaDB with Galera 4, which must be installed on the nodes. */
export const mariadbSystem = defineSystem({
  name: 'mariadb',
  description: 'MariaDB Galera Cluster, in which every node accepts writes (MariaDB and Galera 4 must be installed).',
  // The first port shows that a node is up. The client port stays closed until it has joined a primary component.
  ports: { galera: 4567, client: 3306, ist: 4568, sst: 4444 },
  peerPorts: ['galera', 'ist', 'sst'],
  needs: ['addresses'],
  nodes: 3,
  options: mariadbOptions,
  workloads: WORKLOADS,
  packages: ['mariadb-server'],
  // The default of evs.suspect_timeout.
  detectionMs: 5000,
  startMs: 30_000,
  // Joining can take several membership timeouts and a full state transfer.
  recoveryMs: 90_000,
  unbearable: {
    'disk lost-directory': 'a MariaDB node that has lost its files must be set up again',
    'disk bit-flip': DAMAGED,
    'disk truncate': DAMAGED,
  },
  install: installServer,
  start: serverCommand,
  client: sqlClients({ dialect: mysqlDialect, loginAt, table: (name, { workload }) => mysqlTable(name, workload) }),
});
