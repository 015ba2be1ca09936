import { defineSystem, type Node, type Run } from '../../src/internal.js';
import { forKinds, LOSSES } from '../shared/advice.js';
import { RABBITMQ_LOGS } from '../shared/log-patterns.js';
import { UNSYNCED_CLASSIC, UNSYNCED_METADATA } from './power.js';
import { rabbitmqClients } from './rabbitmq-client.js';
import { isMirrored, rabbitmqOptions, type RabbitmqOptions } from './rabbitmq-options.js';
import { checkInstalled, mirrorQueue, serverProgram, TICK_SECONDS } from './server.js';
import { statusOf } from './status.js';

export const RECOVERY_MS = 120_000;
export const SLOW_RACES = 'RabbitMQ takes about five seconds to miss a leader, so steered rounds are slow';

const USE_QUORUM =
  'A mirrored queue can lose messages in a partition or a failover. Use a quorum queue: -o queue=quorum.';
const MNESIA = 'a RabbitMQ node that starts while it is cut off may wait for its Mnesia tables forever';

const clients = rabbitmqClients((node) => {
  const { host, port } = node.endpoint('client');
  return { hostname: host, port };
});

/** The adapter for RabbitMQ 3, which must be installed on the nodes. */
export const rabbitmqSystem = defineSystem({
  name: 'rabbitmq',
  description: 'A replicated queue in RabbitMQ (must be installed; tested with 3.10).',
  readsClock: 'libc',
  ports: { client: 5672, peer: 25672, epmd: 4369, status: 5680 },
  peerPorts: ['peer', 'epmd'],
  needs: ['addresses'],
  options: rabbitmqOptions,
  nodes: 3,
  detectionMs: 1250 * TICK_SECONDS,
  // A node needs about 7 s of CPU time to boot.
  startMs: 120_000,
  recoveryMs: RECOVERY_MS,
  workloads: ['queue'],
  ...RABBITMQ_LOGS,
  packages: ['rabbitmq-server'],
  unbearable: {
    'disk/lost-directory': 'a RabbitMQ node that has lost its data must be removed and added again',
    'race/second-winner': MNESIA,
    'race/unheard-winner': MNESIA,
    'race/half-caught-up': MNESIA,
    'race/comeback': MNESIA,
  },
  onlyIfNamed: { race: SLOW_RACES },
  survivesPower: (options) => (isMirrored(options) ? UNSYNCED_CLASSIC : UNSYNCED_METADATA),
  advice: (options) => (isMirrored(options) ? forKinds(LOSSES, USE_QUORUM) : undefined),
  install: checkInstalled,
  start: serverProgram,
  ready: (node, _, signal) => statusOf(node, signal),
  status: (node, _, signal) => statusOf(node, signal),
  oneLeaderPerTerm: (options) => !isMirrored(options),
  client: { ...clients, setup },
});

/** Declares the queue once all nodes have joined, because a quorum queue gets replicas only on the current members. */
async function setup(run: Run<RabbitmqOptions>, signal: AbortSignal): Promise<void> {
  const { nodes } = run.cluster;
  const first = nodes[0] as Node;
  const members = (await statusOf(first, signal)).gauges?.['members'];
  if (members !== nodes.length) throw new Error(`only ${members} of ${nodes.length} nodes have joined the cluster`);
  if (run.systemOptions.queue === 'mirrored') await mirrorQueue(first);
  await clients.setup?.(run, signal);
}
