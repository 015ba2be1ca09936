import { defineAdmin, EVENTUAL, type Admin, type DeployedSystem } from '../../../src/internal.js';
import { builtIn, firstBytes, namespaceOf, PINGS, storedSurvival } from '../../deployed.js';
import type { Advice } from '../../shared/advice.js';
import { unknownSurvival, untestedAdvice } from '../../shared/compatible.js';
import { DAMAGE } from '../../shared/databases.js';
import { heedingQuota } from '../../shared/quota.js';
import { redisSystem } from '../index.js';
import { ZERO_TAIL_ADVICE } from '../power.js';
import { clusterAdvice, diskAdvice, failoverAdvice, promiseFor } from '../promises.js';
import { requireWhole } from './cluster.js';
import { MEMORY_QUOTA } from './eviction.js';
import { inspect } from './inspect.js';
import { Keyspaces } from './keyspaces.js';
import { rewritingOf } from './rewriting.js';
import { settingsSchema, type Settings } from './settings.js';
import { Topology } from './topology.js';

/** A sentinel does nothing for 30 seconds after a pause or clock jump, and polls the servers only every ten. */
const SENTINEL_RECOVERY_MS = 60_000;
/** The time from noticing a lost primary to promoting a replica. */
const ELECTION_MS = 2000;
/** The time in which a member of a cluster rejoins it and copies its primary's data. */
const REJOIN_MS = 30_000;
/** Two keys in use for each shard, so that it is rarely without one. With too many, clients would hardly compete. */
const KEYS_PER_SHARD = 2;
const MAX_KEYS = 24;
/** The faults that stop a server. Several compatible products keep their data only in memory. */
const STOPPING = ['kill', 'terminate', 'memory', 'disk', 'power'];
const NO_REPLICA = 'reads: all at the primary, because no replica is among the nodes. Add the replicas to test them.';

export const knownRedis = builtIn(redisSystem, {
  name: 'redis',
  aliases: ['valkey'],
  port: 6379,
  imageWords: ['redis', 'valkey', 'keydb'],
  portVariables: ['REDIS_PORT_NUMBER', 'VALKEY_PORT_NUMBER'],
  dataVariables: ['--dir', 'dir', 'REDIS_DATA_DIR', 'VALKEY_DATA_DIR'],
  dataFolders: ['.', '/data', '/bitnami/redis/data', '/bitnami/valkey/data'],
  otherPorts: [8001],
  toolCommand: /\b(redis|valkey)-cli\b/,
  watcher: {
    name: 'sentinel',
    command: /(redis|valkey|-)-sentinel(\s|:|$)/,
    port: 26_379,
    portVariables: ['REDIS_SENTINEL_PORT_NUMBER', 'VALKEY_SENTINEL_PORT_NUMBER'],
  },
  rank: 100,
  usuallyDurable: (commands) => commands.some((command) => /appendonly\W+yes/.test(command)),
  recognizes: async (endpoint, signal) =>
    /^(\+PONG\r|-(NOAUTH|NOPERM|DENIED|LOADING|MASTERDOWN|MISCONF|BUSY) )/.test(
      await firstBytes(endpoint, PINGS, signal),
    ),
  inspect,
  system: ({ settings }) => systemOf(settingsSchema.parse(settings)),
});

function systemOf(settings: Settings): DeployedSystem {
  const { compatible } = settings;
  if (compatible === undefined) return deployed(settings);
  const system = deployed({ ...settings, survivesPower: undefined });
  return {
    ...system,
    advice: () => untestedAdvice(compatible),
    durable: true,
    unbearable: DAMAGE,
    onlyIfNamed: { ...system.onlyIfNamed, ...unknownSurvival(compatible, STOPPING) },
  };
}

function deployed(settings: Settings): DeployedSystem {
  const { ports, group, cluster, failover, appendOnly } = settings;
  const spaces = new Keyspaces(settings);
  const hasOnePrimary = cluster === undefined && Object.keys(ports).length > 0;
  const replicas = cluster?.replicas ?? Object.keys(ports).length - 1;
  return {
    workloads: redisSystem.workloads,
    workloadsIfNamed: redisSystem.workloadsIfNamed ?? [],
    promise: promiseFor,
    advice: () => ({ ...adviceOf(settings), ...ZERO_TAIL_ADVICE }),
    conditions: ({ promise }) => (promise === EVENTUAL && replicas <= 0 ? NO_REPLICA : undefined),
    failover,
    onlyIfNamed: { ...redisSystem.onlyIfNamed },
    durable: appendOnly,
    ...storedSurvival(settings),
    unbearable: {
      'disk/lost-directory': 'a Redis primary without its files starts empty, and its replicas follow',
      'disk/truncate': 'Redis loads what is left of a truncated append-only file',
      'disk/bit-flip': 'the append-only file of Redis has no checksums',
      'disk/misdirected-write': 'the append-only file of Redis has no checksums',
      'disk/lost-write': 'the append-only file of Redis has no checksums',
    },
    // A failed failover is retried after twice its timeout.
    ...(group === undefined
      ? {}
      : {
          detectionMs: group.downAfterMs + ELECTION_MS,
          recoveryMs: SENTINEL_RECOVERY_MS + group.downAfterMs + 2 * group.failoverMs,
        }),
    ...(hasOnePrimary && { primaries: (run, signal) => spaces.primaries(run, signal) }),
    footprint,
    complete: (nodes, signal) => new Topology(nodes, settings).complete(signal),
    client: heedingQuota(spaces.client, MEMORY_QUOTA),
    ...(cluster === undefined ? {} : clusterTraits(cluster, spaces)),
    ...(appendOnly && settings.compatible === undefined && { clusterControls: rewritingOf(settings) }),
    ...(mayReshard(settings) && { admin: reshardingOf(spaces) }),
  };
}

const footprint: NonNullable<DeployedSystem['footprint']> = (id, plan) => {
  const keys = `keys that start with ${namespaceOf({ id })}/, and removes them afterward`;
  if (plan?.admin?.calls.includes('reshard') !== true) return keys;
  return (
    `${keys}. The built-in reshard moves their slots to other shards, and the empty ones back at the end. ` +
    'If a shard has no empty slot, small keys of yours may move too'
  );
};

function adviceOf({ cluster, failover, appendOnly, syncsWrites = false, survivesPower }: Settings): Advice | undefined {
  // The other risks of a power failure keep a server from starting, and lose nothing.
  if (!failover) return syncsWrites ? undefined : diskAdvice(survivesPower);
  if (cluster !== undefined) return clusterAdvice(appendOnly, syncsWrites);
  return failoverAdvice(['WAIT after each write', 'min-replicas-to-write']);
}

function clusterTraits(cluster: NonNullable<Settings['cluster']>, spaces: Keyspaces): Partial<DeployedSystem> {
  const { timeoutMs, replicas, shards = 1 } = cluster;
  return {
    onlyIfNamed: { race: 'the members of a Redis Cluster do not report their elections' },
    // The ping that goes unanswered may be sent only after half the timeout.
    detectionMs: Math.ceil(1.5 * timeoutMs) + ELECTION_MS,
    // A failed election is retried after four timeouts, and a failed primary is trusted again after two.
    recoveryMs: REJOIN_MS + 6 * timeoutMs,
    ...(shards > 1 && { minKeys: Math.min(MAX_KEYS, KEYS_PER_SHARD * shards) }),
    status: async (node, _run, signal) => spaces.clusterAt(node)?.shards.status(node, signal),
    complete: async (nodes, signal) => {
      // A move that is half done may have left a slot without an owner, and the cluster down.
      await spaces.clusterAt(nodes[0])?.resharder.finish(signal);
      await requireWhole(nodes, replicas, signal);
    },
  };
}

/** Servers that only speak the protocol move their slots in ways of their own. */
function mayReshard({ cluster, compatible }: Settings): boolean {
  return compatible === undefined && (cluster?.shards ?? 1) > 1;
}

function reshardingOf(spaces: Keyspaces): Admin {
  return defineAdmin({
    reshard: (nodes, random, signal) => {
      const cluster = spaces.clusterAt(nodes[0]);
      if (cluster === undefined) throw new Error('the clients have not been set up');
      return cluster.resharder.reshard(random, signal);
    },
  });
}
