import { FaultlineError, messageOf, waitUntil, type Node, type Run, type System } from '../../src/internal.js';
import { REDIS_LOGS } from '../shared/log-patterns.js';
import { sentinelConfig, serverConfig } from './config.js';
import { askOnce } from './connection.js';
import { FAILOVER_LOSS, fsyncLoss, ZERO_TAIL_ADVICE } from './power.js';
import { diskAdvice, failoverAdvice, promiseFor } from './promises.js';
import { redisClients } from './redis-client.js';
import { redisOptions } from './redis-options.js';
import { assertOneMaster, primariesOf, statusOf, viewOf } from './status.js';
import type { Supervised } from './supervisor/main.js';

/**
 * Sentinel intervals in milliseconds, shortened for faults that last seconds. Versions before Redis 7 keep their
 * defaults.
 */
const SENTINEL_TIMES = {
  'INFO-PERIOD': 200,
  'PING-PERIOD': 100,
  'ASK-PERIOD': 100,
  'PUBLISH-PERIOD': 200,
  'MIN-LINK-RECONNECT-PERIOD': 200,
  'TILT-PERIOD': 1000,
  'ELECTION-TIMEOUT': 1000,
};

/** Timeout for each readiness probe. */
const ANSWER_MS = 2000;

/** Redis with asynchronous replication, and a sentinel on every node that takes part in its failover. */
export const redisSystem: System = {
  name: 'redis',
  description:
    'Redis with asynchronous replication and Sentinel failover, which can lose acknowledged writes by design.',
  readsClock: 'libc',
  ports: ['redis', 'sentinel'],
  peerPorts: ['redis', 'sentinel'],
  links: 'packets',
  options: redisOptions,
  workloads: ['set', 'register', 'counter', 'append'],
  workloadsIfNamed: ['log', 'unique-ids'],
  ...REDIS_LOGS,
  packages: ['redis-server', 'redis-sentinel'],
  promise: (_, workload) => promiseFor(workload),
  advice: (options, _, nodes) => ({
    ...(nodes === 1 ? diskAdvice(survivesPower(options, nodes)) : failoverAdvice(unusedReliefs(options))),
    ...ZERO_TAIL_ADVICE,
  }),
  onlyIfNamed: { race: 'Redis servers hold no elections, because the sentinels choose the primary' },
  survivesPower,
  start: startNode,
  ready: async (node, run, signal) => {
    await waitUntil(`a response from ${node.name}`, () => answers(node, run.clock.within(ANSWER_MS, signal)), {
      clock: run.clock,
      timeoutMs: 15_000,
      intervalMs: 25,
      signal,
    });
  },
  status: async (node, run, signal) => {
    const view = await viewOf(node, run, signal);
    return view === undefined ? undefined : statusOf(view);
  },
  primaries: primariesOf,
  settled: assertOneMaster,
  client: redisClients,
};

function survivesPower(options: unknown, nodes?: number): true | string {
  const { fsync } = redisOptions.parse(options);
  const cure = nodes === 1 ? '-o fsync=always' : '-o fsync=always --nodes 1, because a failover loses writes too';
  if (fsync !== 'always') return `${fsyncLoss(fsync)}; use ${cure}`;
  return nodes === 1 || `${FAILOVER_LOSS}; use --nodes 1`;
}

/**
 * Runs the server and the sentinel under one supervisor, so that a fault hits both. Configuration files are created
 * only if missing, because the sentinels rewrite them.
 */
async function startNode(node: Node, run: Run): Promise<void> {
  const supervised: Supervised = {
    files: { 'redis.conf': serverConfig(node, run), 'sentinel.conf': sentinelConfig(node, run) },
    programs: [
      ['redis-server', 'redis.conf'],
      ['redis-server', 'sentinel.conf', '--sentinel'],
    ],
  };
  const why = await node
    .exec(['redis-server', '--version'])
    .then(({ exitCode, stderr }) => (exitCode === 0 ? undefined : stderr.trim() || `exit code ${exitCode}`), messageOf);
  if (why !== undefined) {
    throw new FaultlineError('no-redis', `cannot run redis-server on ${node.name}: ${why}`, {
      kind: 'usage',
      hint: 'On Debian, run "apt-get install redis-server redis-sentinel" and disable both services.',
    });
  }
  await node.start({
    argv: [...node.javascript(new URL('./supervisor/main.js', import.meta.url)), JSON.stringify(supervised)],
    cwd: node.dataDir,
    logFile: 'redis.log',
  });
}

async function answers(node: Node, signal: AbortSignal): Promise<boolean> {
  const times = Object.entries(SENTINEL_TIMES).flatMap(([name, ms]) => [name, String(ms)]);
  const replies = await Promise.all([
    askOnce(node.endpoint('redis'), [['PING']], signal),
    askOnce(node.endpoint('sentinel'), [['SENTINEL', 'DEBUG', ...times]], signal),
  ]);
  return replies.every((reply) => reply !== undefined);
}

function unusedReliefs(options: unknown): readonly string[] {
  const parsed = redisOptions.parse(options);
  return (['wait', 'minReplicas'] as const).filter((name) => parsed[name] === 0).map((name) => `-o ${name}=1`);
}
