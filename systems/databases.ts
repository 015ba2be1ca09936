import type { DatabaseHints } from '../src/internal.js';
import { knownEtcd } from './etcd/known.js';
import { knownKafka } from './kafka/known.js';
import { knownMariadb } from './mariadb/known.js';
import { knownMongodb } from './mongodb/known.js';
import { knownNats } from './nats/known.js';
import { knownPostgres } from './postgres/known.js';
import { knownRabbitmq } from './rabbitmq/known.js';
import { knownRedis } from './redis/known/index.js';
import { knownS3 } from './s3/known.js';

/** The known databases whose nodes faultline can also start itself. */
export const BUNDLED = [knownRedis, knownEtcd, knownNats, knownRabbitmq, knownPostgres, knownMariadb];

/** The databases that need no client file, in the order in which their handshakes are tried. */
export const DATABASES = [...BUNDLED, knownMongodb, knownS3, knownKafka];

interface DatabaseWithoutClient extends DatabaseHints {
  /** The known database whose protocol it speaks. */
  readonly speaks?: string;
}

/** Databases that are spotted in a compose project, but need a client file. */
export const WITHOUT_CLIENT: readonly DatabaseWithoutClient[] = [
  {
    name: 'cockroach',
    port: 26_257,
    speaks: 'postgres',
    portVariables: ['--sql-addr', '--listen-addr'],
    dataVariables: ['--store'],
    toolCommand: /^cockroach (init|sql) /,
    rank: 40,
  },
  {
    name: 'tidb',
    port: 4000,
    hasCommonPort: true,
    speaks: 'mariadb',
    imageWords: ['tidb', 'tikv', 'tiflash'],
    serverCommand: /^(pd|tikv|tidb)-server\b/,
    tiers: [
      { name: 'pd', command: /^pd-server\b/, port: 2379, portVariables: ['--client-urls'] },
      { name: 'tikv', command: /^tikv(-server\b|$)/, port: 20_160, portVariables: ['--addr'] },
      { name: 'tiflash', command: /^tiflash\b/, port: 3930 },
      {
        name: 'tidb',
        command: /^tidb(-server\b|$)/,
        port: 4000,
        portVariables: ['-P'],
        hasClients: true,
        isStateless: true,
      },
    ],
    // A script may hide that a service runs PD, which has etcd built in.
    coordinatedBy: /tidb/,
    rank: 42,
    isOftenAuxiliary: true,
  },
  {
    name: 'yugabyte',
    port: 5433,
    hasCommonPort: true,
    speaks: 'postgres',
    imageWords: ['yugabyte', 'yugabytedb'],
    serverCommand: /^(yb-master|yb-tserver|yugabyted start)\b/,
    toolCommand: /\b(ysqlsh|ycqlsh|ysql_bench|yb-admin)\b/,
    dataVariables: ['--fs_data_dirs', '--base_dir'],
    tiers: [
      {
        name: 'tserver',
        command: /^(yb-tserver|yugabyted start)\b/,
        port: 5433,
        portVariables: ['--pgsql_proxy_bind_address', '--ysql_port'],
        hasClients: true,
      },
      { name: 'master', command: /^yb-master\b/, port: 7100, portVariables: ['--rpc_bind_addresses'] },
    ],
    rank: 44,
    isOftenAuxiliary: true,
  },
  { name: 'cassandra', port: 9042, imageWords: ['cassandra', 'scylla'], rank: 50 },
  {
    name: 'elasticsearch',
    port: 9200,
    imageWords: ['elasticsearch', 'opensearch'],
    portVariables: ['http.port'],
    rank: 60,
  },
  {
    name: 'clickhouse',
    port: 8123,
    hasCommonPort: true,
    dataFolders: ['/var/lib/clickhouse'],
    serverCommand: /^clickhouse[- ](server|keeper)\b/,
    toolCommand: /\bclickhouse[- ]client\b/,
    tiers: [{ name: 'keeper', command: /^clickhouse[- ]keeper\b/, port: 9181 }],
    coordinatedBy: /clickhouse/,
    rank: 115,
    isOftenAuxiliary: true,
  },
  { name: 'zookeeper', port: 2181, portVariables: ['ZOOKEEPER_CLIENT_PORT', 'ZOO_PORT_NUMBER', 'ZOO_PORT'], rank: 120 },
];
