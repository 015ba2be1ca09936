import { defineSystem } from '../../src/index.js';
import { mariadbOptions } from './mariadb-options.js';
import { installServer, loginAt, serverCommand } from './server.js';
import { Session } from './session.js';
import { sqlClients } from './sql-client.js';

/** The adapter for MariaDB with Galera 4, which must be installed on the nodes. */
export const mariadbSystem = defineSystem({
  name: 'mariadb',
  description: 'MariaDB Galera Cluster, in which every node accepts writes (MariaDB and Galera 4 must be installed).',
  // SQL, replication, and incremental and full state transfers.
  ports: { client: 3306, galera: 4567, ist: 4568, sst: 4444 },
  peerPorts: ['galera', 'ist', 'sst'],
  needs: ['addresses'],
  nodes: 3,
  options: mariadbOptions,
  workloads: ['register', 'set'],
  packages: ['mariadb-server'],
  // The default of evs.suspect_timeout.
  detectionMs: 5000,
  startMs: 60_000,
  recoveryMs: 60_000,
  install: installServer,
  start: serverCommand,
  ready: async (node, _run, signal) => {
    using session = new Session(loginAt(node));
    await session.rows('SELECT 1 FROM information_schema.engines', [], signal);
  },
  client: sqlClients(loginAt),
});
