import { defineAdmin, defineDatabase, type DeployedSystem, type Key } from '../../src/internal.js';
import { firstBytes, namespaceOf } from '../deployed.js';
import { unknownSurvival, untestedAdvice, type Compatible } from '../shared/compatible.js';
import { MONGODB_LOGS } from '../shared/log-patterns.js';
import { DAMAGE, TRANSACTION_WORKLOADS } from '../shared/databases.js';
import { clientsOf } from './client.js';
import { adviceOf, concernsOf, conditionsOf, lossOf, OPTIONS } from './concerns.js';
import { inspect, requireComplete } from './inspect.js';
import { stepKey } from './operations.js';
import { settingsSchema, spansShards, type Settings } from './settings.js';
import type { ShardedCluster } from './sharded/cluster.js';

/** An OP_MSG with `{ isMaster: 1, $db: 'admin' }`, so that the driver is loaded only for MongoDB. */
const HELLO = Buffer.from(
  '\x37\0\0\0\x01\0\0\0\0\0\0\0\xdd\x07\0\0\0\0\0\0\0\x22\0\0\0\x10isMaster\0\x01\0\0\0\x02$db\0\x06\0\0\0admin\0\0',
  'latin1',
);
const WORKLOADS = ['set', 'register', 'append', 'counter'];
const NO_CANDIDATES = 'the members do not report that they are candidates';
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
  dataVariables: ['--dbpath', 'dbPath', 'MONGODB_DATA_DIR'],
  dataFolders: ['/data/db', '/bitnami/mongodb/data'],
  serverCommand: /\bmongod\b|^mongos\b/,
  tiers: [
    // Bitnami's image has the same default port in every mode.
    { name: 'config', command: /SHARDING_MODE=configsvr/, port: 27_017 },
    { name: 'shard', command: /SHARDING_MODE=shardsvr/, port: 27_017 },
    { name: 'config', command: /(--|clusterRole:\W*)configsvr\b/, port: 27_019, dataFolders: ['/data/configdb'] },
    { name: 'shard', command: /(--|clusterRole:\W*)shardsvr\b/, port: 27_018 },
    { name: 'router', command: /^mongos\b|SHARDING_MODE=mongos/, port: 27_017, hasClients: true, isStateless: true },
  ],
  toolCommand: /\bmongosh\b|^mongo(import|restore)? /,
  rank: 30,
  ...MONGODB_LOGS,
  recognizes: async (endpoint, signal) =>
    (await firstBytes(endpoint, HELLO, signal)).startsWith('\x01\0\0\0\xdd\x07', 8),
  usuallySurvivesPower: (_, { w = 'majority' }) => w === 'majority',
  inspect,
  system: ({ settings }) => systemOf(settingsSchema.parse(settings)),
});

function systemOf(settings: Settings): DeployedSystem {
  const { client, primaries, sharded } = clientsOf(settings);
  const { compatible, sharding } = settings;
  const leaders = sharding === undefined ? { primaries } : shardedTraits(settings, sharded);
  return {
    client,
    workloads: WORKLOADS,
    options: OPTIONS,
    promise: (workload, options) => concernsOf(settings, workload, options).promise,
    recoveryMs: RECOVERY_MS + 2 * (settings.electionTimeoutMillis ?? 0),
    unbearable: DAMAGE,
    footprint: (id) => footprintOf(settings, id),
    complete: (nodes, signal) => requireComplete(settings, nodes, signal),
    ...(compatible === undefined ? { ...leaders, ...originalTraits(settings) } : compatibleTraits(compatible)),
  };
}

function footprintOf({ database, sharding }: Settings, id: string): string {
  const collection = `collection, ${database}.${namespaceOf({ id })}, and drops it afterward`;
  if (sharding === undefined) return `to a new ${collection}`;
  return (
    `to a new sharded ${collection}. The setup runs enableSharding on ${database}, turns off the balancer for that ` +
    'collection in config.collections, and moves its empty chunks'
  );
}

/** `current` returns undefined before the client's setup. */
function shardedTraits(settings: Settings, current: () => ShardedCluster | undefined): Partial<DeployedSystem> {
  const admin = defineAdmin({
    'move-chunk': (_, random, signal) => {
      const cluster = current();
      if (cluster === undefined) throw new Error('the collection is not set up');
      return cluster.moveChunk(random, signal);
    },
  });
  const shardOf = (group: Key | undefined, name: Key) => current()?.chunks.shardOf(stepKey(group, name));
  return {
    status: async (node, _, signal) => current()?.status(node, signal),
    oneLeaderPerTerm: true,
    ...(spansShards(settings) && { admin, shardOf }),
  };
}

/** Every node may claim to be the primary, so none counts as the leader. */
function compatibleTraits(compatible: Compatible): Partial<DeployedSystem> {
  return {
    optionWorkloads: WORKLOADS,
    advice: () => untestedAdvice(compatible),
    onlyIfNamed: { race: NO_CANDIDATES, ...unknownSurvival(compatible, ['power']) },
  };
}

function originalTraits(settings: Settings): Partial<DeployedSystem> {
  const { failover, electionTimeoutMillis, writeConcernMajorityJournalDefault: journals } = settings;
  const transactions = settings.isReplicaSet ? TRANSACTION_WORKLOADS : [];
  return {
    workloadsIfNamed: transactions,
    optionWorkloads: [...WORKLOADS, ...transactions],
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
    onlyIfNamed: { race: NO_CANDIDATES },
  };
}
