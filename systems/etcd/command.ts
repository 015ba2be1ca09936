import { FaultlineError, type Node, type ProgramSpec, type Run } from '../../src/internal.js';
import { etcdOptions } from './etcd-options.js';

/**
 * Returns the single address by which all members know a node. On relays, where each peer dials a different address to
 * reach it, this is the node's alias.
 */
export function peerUrlOf(node: Node, run: Run): string {
  const { port } = node.listen('peer');
  const other = run.cluster.nodes.find(({ name }) => name !== node.name) ?? node;
  const host = node.alias?.host ?? other.peer(node.name, 'peer').host;
  return `http://${host}:${port}`;
}

/**
 * Builds the etcd command for a node. `members` lists the initial cluster, or the cluster that the node joins,
 * including itself.
 */
export function etcdProgram(node: Node, run: Run, members: readonly Node[], state: 'new' | 'existing'): ProgramSpec {
  const { heartbeatMs, electionTimeoutMs, snapshotCount } = etcdOptions.parse(run.systemOptions);
  if (electionTimeoutMs < 5 * heartbeatMs)
    throw new FaultlineError(
      'bad-option',
      `electionTimeoutMs=${electionTimeoutMs} is too short; etcd requires ` +
        `at least five heartbeats of ${heartbeatMs} ms`,
      { kind: 'usage' },
    );
  const client = node.listen('client');
  const reached = node.endpoint('client');
  const peer = node.listen('peer');
  const metrics = node.listen('metrics');
  const flags = {
    name: node.name,
    'data-dir': `${node.dataDir}/etcd`,
    'listen-client-urls': `http://${client.host}:${client.port}`,
    'advertise-client-urls': `http://${reached.host}:${reached.port}`,
    'listen-peer-urls': `http://${peer.host}:${peer.port}`,
    'initial-advertise-peer-urls': peerUrlOf(node, run),
    'listen-metrics-urls': `http://${metrics.host}:${metrics.port}`,
    'initial-cluster': members.map((member) => `${member.name}=${peerUrlOf(member, run)}`).join(','),
    'initial-cluster-state': state,
    'initial-cluster-token': run.id,
    'heartbeat-interval': heartbeatMs,
    'election-timeout': electionTimeoutMs,
    'snapshot-count': snapshotCount,
    logger: 'zap',
    'log-outputs': 'stderr',
  };
  const proxy =
    node.alias === undefined ? {} : { HTTP_PROXY: `socks5://${node.alias.proxy.host}:${node.alias.proxy.port}` };
  return {
    argv: ['etcd', ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)],
    // Upstream's 3.4 refuses to start on arm64 without this. On other processors, etcd ignores it.
    env: { ETCD_UNSUPPORTED_ARCH: 'arm64', ...proxy },
    logFile: 'etcd.log',
  };
}
