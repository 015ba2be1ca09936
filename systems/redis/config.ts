import { createHash } from 'node:crypto';
import { announcedBy, majoritySize, type Node, type Run } from '../../src/internal.js';
import { redisOptions, type RedisOptions } from './redis-options.js';

/** The name of the single master group that the sentinels monitor. */
export const GROUP = 'faultline';

type Setting = readonly (string | number)[];

/** The configuration of a node's server. The first node begins as the master; later the sentinels rewrite the file. */
export function serverConfig(node: Node, run: Run): string {
  const options = redisOptions.parse(run.systemOptions);
  const announced = announcedBy(node, 'redis', run.cluster.nodes);
  const first = run.cluster.nodes[0] ?? node;
  return lines([
    ...listening(node, 'redis'),
    ['replica-announce-ip', announced.host],
    ['replica-announce-port', announced.port],
    ['appendonly', 'yes'],
    ['appendfsync', options.fsync],
    ['save', '""'],
    ['min-replicas-to-write', options.minReplicas],
    ['min-replicas-max-lag', options.minReplicasLagS],
    // Short intervals, because faults last seconds instead of minutes.
    ['repl-diskless-sync-delay', 0],
    ['repl-ping-replica-period', 1],
    ['repl-timeout', 3],
    ...(node === first ? [] : [['replicaof', ...placeOf(first, 'redis', run)] as const]),
  ]);
}

/** The configuration of a node's sentinel, which lists all replicas and sentinels up front. */
export function sentinelConfig(node: Node, run: Run): string {
  const options = redisOptions.parse(run.systemOptions);
  const { nodes } = run.cluster;
  const announced = announcedBy(node, 'sentinel', nodes);
  const [first = node, ...replicas] = nodes;
  return lines([
    ...listening(node, 'sentinel'),
    ['sentinel', 'myid', idOf(node, run)],
    ['sentinel', 'announce-ip', announced.host],
    ['sentinel', 'announce-port', announced.port],
    ['sentinel', 'monitor', GROUP, ...placeOf(first, 'redis', run), quorumOf(options, nodes.length)],
    ['sentinel', 'down-after-milliseconds', GROUP, options.downAfterMs],
    ['sentinel', 'failover-timeout', GROUP, options.failoverTimeoutMs],
    ['sentinel', 'parallel-syncs', GROUP, nodes.length],
    ...replicas.map((replica) => ['sentinel', 'known-replica', GROUP, ...placeOf(replica, 'redis', run)]),
    ...nodes
      .filter((other) => other !== node)
      .map((other) => ['sentinel', 'known-sentinel', GROUP, ...placeOf(other, 'sentinel', run), idOf(other, run)]),
  ]);
}

/** How many sentinels must agree that the master is down. */
function quorumOf({ quorum }: Pick<RedisOptions, 'quorum'>, nodes: number): number {
  return quorum ?? majoritySize(nodes);
}

function listening(node: Node, portName: string): readonly Setting[] {
  const { host, port } = node.listen(portName);
  const source = node.source === undefined ? [] : [['bind-source-addr', node.source]];
  return [['bind', host], ['port', port], ['protected-mode', 'no'], ...source];
}

/** The host and port by which the others know a node. */
function placeOf(node: Node, portName: string, run: Run): Setting {
  const { host, port } = announcedBy(node, portName, run.cluster.nodes);
  return [host, port];
}

/** Returns a sentinel ID of 40 hexadecimal digits. */
function idOf(node: Node, run: Run): string {
  return createHash('sha1').update(`${run.id} ${node.name}`).digest('hex');
}

function lines(settings: readonly Setting[]): string {
  return settings.map((words) => `${words.join(' ')}\n`).join('');
}
