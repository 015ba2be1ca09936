import { defineDatabase, type DeployedSystem } from '../../src/index.js';
import { firstBytes, namespaceOf } from '../deployed.js';
import { MONGODB_LOGS } from '../shared/log-patterns.js';
import { DAMAGE, TRANSACTION_WORKLOADS } from '../shared/databases.js';
import { clientsOf } from './client.js';
import { adviceOf, concernsOf, conditionsOf, lossOf, OPTIONS } from './concerns.js';
import { checkCommand, findPrimary, inspect, settingsSchema, type Settings } from './inspect.js';

/** An OP_MSG with `{ isMaster: 1, $db: 'admin' }`, so that the driver is loaded only for MongoDB. */
const HELLO = Buffer.from(
  '\x37\0\0\0\x01\0\0\0\0\0\0\0\xdd\x07\0\0\0\0\0\0\0\x22\0\0\0\x10isMaster\0\x01\0\0\0\x02$db\0\x06\0\0\0admin\0\0',
  'latin1',
);
const WORKLOADS = ['set', 'register', 'append', 'counter'];
const HEARTBEAT_MS = 2000;
/** A transaction whose client was cut off holds its documents for up to 90 seconds. */
const RECOVERY_MS = 120_000;

export const knownMongodb = defineDatabase({
  name: 'mongodb',
  aliases: ['mongo'],
  port: 27_017,
  driver: 'mongodb',
  imageWords: ['mongo', 'mongod', 'mongodb'],
  portVariables: ['MONGODB_PORT_NUMBER'],
  serverCommand: /\bmongod\b/,
  toolCommand: /\bmongosh\b|^mongo(import|restore)? /,
  rank: 30,
  ...MONGODB_LOGS,
  recognizes: async (endpoint, signal) =>
    (await firstBytes(endpoint, HELLO, signal)).startsWith('\x01\0\0\0\xdd\x07', 8),
  checkCommand,
  usuallySurvivesPower: (_, { w = 'majority' }) => w === 'majority',
  inspect,
  system: ({ settings }) => deployed(settingsSchema.parse(settings)),
});

function deployed(settings: Settings): DeployedSystem {
  const { failover, electionTimeoutMillis, writeConcernMajorityJournalDefault: journals } = settings;
  const transactions = settings.isReplicaSet ? TRANSACTION_WORKLOADS : [];
  return {
    ...clientsOf(settings),
    workloads: WORKLOADS,
    workloadsIfNamed: transactions,
    options: OPTIONS,
    optionWorkloads: [...WORKLOADS, ...transactions],
    promise: (workload, options) => concernsOf(settings, workload, options).promise,
    advice: (workload, options) => adviceOf(settings, concernsOf(settings, workload, options)),
    conditions: (run) => conditionsOf(settings, concernsOf(settings, run.workload, run.systemOptions, run.promise)),
    survivesPower: (options) => {
      const { w, journal } = OPTIONS.parse(options);
      return lossOf(settings, concernsOf(settings, 'set', { w, journal }).write) ?? true;
    },
    durable: journals !== false,
    failover,
    // A member adds up to 15 % to its timeout.
    ...(failover &&
      electionTimeoutMillis !== undefined && { detectionMs: Math.round(1.15 * electionTimeoutMillis) + HEARTBEAT_MS }),
    recoveryMs: RECOVERY_MS + 2 * (electionTimeoutMillis ?? 0),
    unbearable: DAMAGE,
    onlyIfNamed: { race: 'the members do not report that they are candidates' },
    footprint: (id) => `to a new collection, ${settings.database}.${namespaceOf({ id })}, and drops it afterward`,
    complete: async (nodes, signal) => void (await findPrimary(nodes, signal)),
  };
}
