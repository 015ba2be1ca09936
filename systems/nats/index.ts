import {
  announcedBy,
  defineSystem,
  FaultlineError,
  majoritySize,
  type CommandLine,
  type Node,
  type Run,
} from '../../src/internal.js';
import { NATS_LOGS } from '../shared/log-patterns.js';
import { adviceOf } from './advice.js';
import { NATS_BUGS } from './bugs.js';
import { natsClients } from './nats-client.js';
import { natsOptions, replicasOf, type NatsOptions } from './nats-options.js';
import { canSyncAlways, SYNCING_VERSION, UNSYNCED } from './power.js';
import { leadersOf, statusOf } from './status.js';

/** Elections take four to nine seconds, and the first one may fail. */
export const RECOVERY_MS = 60_000;

/** The setting has no flag, and a file in the data folder would be exposed to disk faults. */
const SYNCING = 'exec nats-server --config /dev/stdin "$@" <<END\njetstream { sync_interval: always }\nEND';

/** The adapter for NATS 2.9 or newer with JetStream, which must be installed on the nodes. */
export const natsSystem = defineSystem({
  name: 'nats',
  description: 'Replicated message streams in NATS JetStream (2.9 or newer must be installed).',
  readsClock: 'vdso',
  ports: ['client', 'peer', 'monitor'],
  peerPorts: ['peer'],
  links: 'packets',
  options: natsOptions,
  bugs: NATS_BUGS,
  promise: (options) => (natsOptions.parse(options).reads === 'confirmed' ? undefined : 'monotonic-reads'),
  quorum: (options, nodes) => {
    const replicas = replicasOf(natsOptions.parse(options), nodes);
    // In the worst case, the available nodes include every node that has no replica.
    return Math.max(majoritySize(nodes), nodes - replicas + majoritySize(replicas));
  },
  recoveryMs: RECOVERY_MS,
  workloads: ['register', 'set', 'append', 'counter', 'lock'],
  workloadsIfNamed: ['log', 'queue'],
  ...NATS_LOGS,
  packages: ['nats-server'],
  unbearable: { 'disk/lost-directory': 'a NATS server with an empty data folder starts over under its old name' },
  onlyIfNamed: { race: 'an election in NATS takes four to nine seconds, so a steered round takes about twenty' },
  survivesPower,
  advice: (options, workload, nodes) => adviceOf(workload, survivesPower(options), mayDiverge(options, nodes)),
  install: checkVersion,
  start: natsProgram,
  status: statusOf,
  primaries: leadersOf,
  client: natsClients,
});

/** The version is not known before the run, but one that can sync every write is newer than 2.9. */
function mayDiverge(options: unknown, nodes: number | undefined): boolean {
  return nodes !== 1 && natsOptions.parse(options).sync !== 'always';
}

function survivesPower(options: unknown): true | string {
  const { storage, sync } = natsOptions.parse(options);
  if (storage === 'memory') return 'the stream is kept only in memory; use -o storage=file -o sync=always';
  return sync === 'always' || `${UNSYNCED}; use -o sync=always with NATS ${SYNCING_VERSION} or newer`;
}

async function checkVersion(node: Node, run: Run<NatsOptions>): Promise<void> {
  if (run.systemOptions.sync !== 'always') return;
  const version = /v(\d\S*)/.exec((await node.exec(['nats-server', '--version'])).stdout)?.[1];
  if (version === undefined || canSyncAlways(version)) return;
  throw new FaultlineError('bad-option', `${node.name} has NATS ${version}, which cannot sync every write`, {
    kind: 'usage',
    hint: `Install NATS ${SYNCING_VERSION} or newer, or remove -o sync=always.`,
  });
}

/**
 * Builds the server command. Each server dials all others and advertises a single address, so no route between two
 * nodes bypasses their link.
 */
function natsProgram(node: Node, run: Run<NatsOptions>): CommandLine {
  const { nodes } = run.cluster;
  const client = node.listen('client');
  const peer = node.listen('peer');
  const announced = announcedBy(node, 'peer', nodes);
  const cluster = {
    cluster_name: 'faultline',
    cluster: `nats://${peer.host}:${peer.port}`,
    cluster_advertise: `${announced.host}:${announced.port}`,
    // Include the node itself, because the first leader counts the routes to know how many servers to wait for.
    routes: nodes.map((other) => routeTo(other === node ? peer : node.peer(other.name, 'peer'))).join(','),
  };
  const flags = {
    server_name: node.name,
    addr: client.host,
    port: client.port,
    http_port: node.listen('monitor').port,
    store_dir: node.dataDir,
    // A clustered server waits for a second one.
    ...(nodes.length > 1 ? cluster : {}),
  };
  const args = ['--jetstream', ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)];
  return run.systemOptions.sync === 'always' ? ['sh', '-c', SYNCING, 'sh', ...args] : ['nats-server', ...args];
}

function routeTo({ host, port }: { readonly host: string; readonly port: number }): string {
  return `nats://${host}:${port}`;
}
