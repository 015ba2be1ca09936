import { createHash } from 'node:crypto';
import { announcedBy, majoritySize, type Endpoint, type Node, type Run } from '../../src/index.js';
import { redisOptions, type RedisOptions } from './redis-options.js';

/** The name of the single master group that the sentinels monitor. */
export const GROUP = 'faultline';

/** The configuration of a node's server. The first node begins as the master; later the sentinels rewrite the file. */
export function serverConfig(node: Node, run: Run): string {
  const options = redisOptions.parse(run.systemOptions);
  const { host, port } = node.listen('redis');
  const announced = announcedBy(node, 'redis', run.cluster.nodes);
  const first = run.cluster.nodes[0] ?? node;
  return lines([
    ['bind', host],
    ['port', port],
    ['protected-mode', 'no'],
    ...(node.source === undefined ? [] : [['bind-source-addr', node.source] as const]),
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
    ...(node === first ? [] : [['replicaof', ...placeOf(announcedBy(first, 'redis', run.cluster.nodes))] as const]),
  ]);
}

/** The configuration of a node's sentinel, which lists all replicas and sentinels up front. */
export function sentinelConfig(node: Node, run: Run): string {
  const options = redisOptions.parse(run.systemOptions);
  const { nodes } = run.cluster;
  const { host, port } = node.listen('sentinel');
  const announced = announcedBy(node, 'sentinel', nodes);
  const [first = node, ...replicas] = nodes;
  return lines([
    ['bind', host],
    ['port', port],
    ['protected-mode', 'no'],
    ...(node.source === undefined ? [] : [['bind-source-addr', node.source] as const]),
    ['sentinel', 'myid', idOf(node, run)],
    ['sentinel', 'announce-ip', announced.host],
    ['sentinel', 'announce-port', announced.port],
    ['sentinel', 'monitor', GROUP, ...placeOf(announcedBy(first, 'redis', nodes)), quorumOf(options, nodes.length)],
    ['sentinel', 'down-after-milliseconds', GROUP, options.downAfterMs],
    ['sentinel', 'failover-timeout', GROUP, options.failoverTimeoutMs],
    ['sentinel', 'parallel-syncs', GROUP, nodes.length],
    ...replicas.map((replica) => [
      'sentinel',
      'known-replica',
      GROUP,
      ...placeOf(announcedBy(replica, 'redis', nodes)),
    ]),
    ...nodes
      .filter((other) => other !== node)
      .map((other) => [
        'sentinel',
        'known-sentinel',
        GROUP,
        ...placeOf(announcedBy(other, 'sentinel', nodes)),
        idOf(other, run),
      ]),
  ]);
}

/** How many sentinels must agree that the master is down. */
export function quorumOf({ quorum }: Pick<RedisOptions, 'quorum'>, nodes: number): number {
  return quorum ?? majoritySize(nodes);
}

function placeOf({ host, port }: Endpoint): readonly [string, number] {
  return [host, port];
}

/** Returns a sentinel ID of 40 hexadecimal digits. */
function idOf(node: Node, run: Run): string {
  return createHash('sha1').update(`${run.id} ${node.name}`).digest('hex');
}

function lines(settings: readonly (readonly (string | number)[])[]): string {
  return settings.map((words) => `${words.join(' ')}\n`).join('');
}
