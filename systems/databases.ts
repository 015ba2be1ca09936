import type { DatabaseHints } from '../src/index.js';
import { knownEtcd } from './etcd/known.js';
import { knownMariadb } from './mariadb/known.js';
import { knownMongodb } from './mongodb/known.js';
import { knownNats } from './nats/known.js';
import { knownPostgres } from './postgres/known.js';
import { knownRabbitmq } from './rabbitmq/known.js';
import { knownRedis } from './redis/known/index.js';

/** The known databases whose nodes faultline can also start itself. */
export const BUNDLED = [knownRedis, knownEtcd, knownNats, knownRabbitmq, knownPostgres, knownMariadb];

/** The databases that need no client file, in the order in which their handshakes are tried. */
export const DATABASES = [...BUNDLED, knownMongodb];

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
  { name: 'cassandra', port: 9042, imageWords: ['cassandra', 'scylla'], rank: 50 },
  {
    name: 'elasticsearch',
    port: 9200,
    imageWords: ['elasticsearch', 'opensearch'],
    portVariables: ['http.port'],
    rank: 60,
  },
  {
    name: 'kafka',
    port: 9092,
    imageWords: ['kafka', 'redpanda'],
    portVariables: [
      '--kafka-addr',
      'KAFKA_LISTENERS',
      'KAFKA_CFG_LISTENERS',
      'KAFKA_ADVERTISED_LISTENERS',
      'KAFKA_CFG_ADVERTISED_LISTENERS',
    ],
    dataVariables: ['KAFKA_LOG_DIRS', 'KAFKA_CFG_LOG_DIRS', 'log.dirs'],
    dataFolders: ['/var/lib/kafka/data', '/bitnami/kafka/data', '/tmp/kafka-logs', '/tmp/kraft-combined-logs'],
    toolCommand: /\bkafka-(topics|configs|acls|console-\w+)\b/,
    rank: 70,
  },
  { name: 'zookeeper', port: 2181, portVariables: ['ZOOKEEPER_CLIENT_PORT', 'ZOO_PORT_NUMBER', 'ZOO_PORT'], rank: 120 },
];
