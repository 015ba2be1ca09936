import { FaultlineError, messageOf, type Node, type ProgramSpec, type Run } from '../../src/internal.js';
import { initialSettings, type Initial, type Seating } from './controls.js';
import { etcdOptions } from './etcd-options.js';

/** The seats of the nodes that faultline starts. A returning node joins as a new member with an empty disk. */
export const OWN_SEATING: Seating = {
  seatOf: (node, run) => ({ name: node.name, peerURLs: [peerUrlOf(node, run)] }),
  join: async (node, initial, run, untilServing) => {
    await untilServing(async () => {
      // etcd exits if it cannot fetch the member list from its peers.
      if ((await node.state()) !== 'stopped') return;
      await node
        .start(etcdProgram(node, run, initial))
        .catch((error: unknown) => run.log(`${node.name} cannot join yet: ${messageOf(error)}`));
      node.expectEnd(true);
    });
    node.expectEnd(false);
  },
};

/** Starts a node as a founding member. */
export function startMember(node: Node, run: Run): Promise<void> {
  const seats = run.cluster.nodes.map((each) => OWN_SEATING.seatOf(each, run));
  return node.start(etcdProgram(node, run, initialSettings(seats, 'new')));
}

/**
 * Returns the single address by which all members know a node. On relays, where each peer dials a different address to
 * reach it, this is the node's alias.
 */
function peerUrlOf(node: Node, run: Run): string {
  const { port } = node.listen('peer');
  const other = run.cluster.nodes.find(({ name }) => name !== node.name) ?? node;
  const host = node.alias?.host ?? other.peer(node.name, 'peer').host;
  return `http://${host}:${port}`;
}

function etcdProgram(node: Node, run: Run, initial: Initial): ProgramSpec {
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
    ...initial,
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
