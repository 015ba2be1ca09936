import type { ClientAdapter, DeployedSystem, Run } from '../../../src/index.js';
import { EVENTUAL } from '../../../src/internal.js';
import { builtIn, firstBytes, namespaceOf, PINGS, removeData, storedSurvival } from '../../deployed.js';
import { redisSystem } from '../index.js';
import { operationOf, OPERATIONS } from '../operations.js';
import { diskAdvice, failoverAdvice, promiseFor } from '../promises.js';
import { RedisClient } from '../redis-client.js';
import { redisOptions } from '../redis-options.js';
import { EvictionWatch } from './eviction.js';
import { inspect, settingsSchema, type Settings } from './inspect.js';
import { ask, serverOf } from './servers.js';
import { Topology } from './topology.js';

/** A sentinel does nothing for 30 seconds after a pause or clock jump, and polls the servers only every ten. */
const SENTINEL_RECOVERY_MS = 60_000;
/** The time from noticing a lost primary to promoting a replica. */
const ELECTION_MS = 2000;
const LOOKUP_MS = 1000;
const NO_REPLICA = 'reads: all at the primary, because no replica is among the nodes. Add the replicas to test them.';

export const knownRedis = builtIn(redisSystem, {
  name: 'redis',
  aliases: ['valkey'],
  port: 6379,
  imageWords: ['redis', 'valkey', 'keydb'],
  portVariables: ['REDIS_PORT_NUMBER', 'VALKEY_PORT_NUMBER'],
  otherPorts: [8001],
  toolCommand: /\b(redis|valkey)-cli\b/,
  rank: 100,
  recognizes: async (endpoint, signal) =>
    /^(\+PONG\r|-(NOAUTH|NOPERM|DENIED|LOADING|MASTERDOWN|MISCONF|BUSY) )/.test(
      await firstBytes(endpoint, PINGS, signal),
    ),
  inspect,
  system: ({ settings }) => deployed(settingsSchema.parse(settings)),
});

function deployed(settings: Settings): DeployedSystem {
  const { ports, group, failover, appendOnly } = settings;
  const primaries: DeployedSystem['primaries'] = async ({ cluster }, signal) =>
    (await new Topology(cluster.nodes, settings).primaries(signal)).map(({ name }) => name);
  return {
    workloads: redisSystem.workloads,
    workloadsIfNamed: redisSystem.workloadsIfNamed ?? [],
    promise: promiseFor,
    advice: () =>
      failover ? failoverAdvice('WAIT after each write and min-replicas-to-write') : diskAdvice(settings.survivesPower),
    conditions: ({ promise }) => (promise === EVENTUAL && Object.keys(ports).length <= 1 ? NO_REPLICA : undefined),
    failover,
    onlyIfNamed: { ...redisSystem.onlyIfNamed },
    durable: appendOnly,
    ...storedSurvival(settings),
    unbearable: {
      'disk lost-directory': 'a Redis primary without its files starts empty, and its replicas follow',
      'disk truncate': 'Redis loads what is left of a truncated append-only file',
      'disk bit-flip': 'the append-only file of Redis has no checksums',
      'disk misdirected-write': 'the append-only file of Redis has no checksums',
      'disk lost-write': 'the append-only file of Redis has no checksums',
    },
    // A failed failover is retried after twice its timeout.
    ...(group === undefined
      ? {}
      : {
          detectionMs: group.downAfterMs + ELECTION_MS,
          recoveryMs: SENTINEL_RECOVERY_MS + group.downAfterMs + 2 * group.failoverMs,
        }),
    ...(Object.keys(ports).length === 0 ? {} : { primaries }),
    footprint: (id) => `keys that start with ${namespaceOf({ id })}/, and removes them afterward`,
    complete: (nodes, signal) => new Topology(nodes, settings).complete(signal),
    client: clientsOf(settings),
  };
}

function clientsOf(settings: Settings): ClientAdapter {
  // The keys of each run. Finding them with SCAN would walk through all of the user's keys.
  const used = new Map<string, Set<string>>();
  const keysOf = ({ id }: Run): Set<string> => used.get(id) ?? (used.set(id, new Set()).get(id) as Set<string>);
  const watches = new Map<string, EvictionWatch>();
  return {
    operations: OPERATIONS,
    setup: async (run, signal) => {
      const topology = new Topology(run.cluster.nodes, settings);
      const watch = new EvictionWatch(run);
      // A replica ignores maxmemory until a failover promotes it.
      const mayLead = settings.failover && topology.servers.length > 0;
      await watch.start(mayLead ? topology.servers : await topology.primaries(signal), signal);
      watches.set(run.id, watch);
    },
    open: async ({ node, thread }, run) => {
      let server = node;
      const topology = new Topology(run.cluster.nodes, settings);
      const { sentinels } = topology;
      const client = new RedisClient(node, run, redisOptions.parse({}), {
        advisers: sentinels.map((_, i) => sentinels[(thread + i) % sentinels.length] ?? node),
        askMaster: topology.askMaster,
        isAtSentinel: sentinels.some(({ name }) => name === node.name),
        beliefIn: (reply, adviser) => topology.beliefIn(reply, adviser),
        claimant: (signal) => topology.claimant(signal),
        reach: (target, _, signal) => serverOf((server = target), signal),
      });
      return {
        invoke: async (call, signal) => {
          const key = `${namespaceOf(run)}/${call.key ?? ''}`;
          const outcome = await client.invoke({ ...call, key }, signal);
          // The workload counts `subscribe` as a read, but it creates the stream.
          if (!operationOf(run.workload, call).readOnly && outcome.type !== 'fail') keysOf(run).add(key);
          if (outcome.type === 'ok' || outcome.error.code === 'cas-mismatch')
            await watches.get(run.id)?.check(server, signal);
          return outcome;
        },
        [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
      };
    },
    teardown: async (run) => {
      const keys = keysOf(run);
      used.delete(run.id);
      watches.delete(run.id);
      if (keys.size === 0) return;
      await removeData(run, async (_, signal) => {
        const primaries = await new Topology(run.cluster.nodes, settings).primaries(run.clock.within(LOOKUP_MS));
        if (primaries.length === 0) throw new Error('there is no primary');
        await Promise.all(primaries.map((primary) => ask(primary, ['DEL', ...keys], signal)));
      });
    },
  };
}
