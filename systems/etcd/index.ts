import { defineSystem, EVENTUAL, exchangerFor, waitUntil } from '../../src/internal.js';
import { ETCD_LOGS } from '../shared/log-patterns.js';
import { ETCD_BUGS } from './bugs.js';
import { etcdProgram } from './command.js';
import { etcdClients } from './etcd-client.js';
import { etcdOptions } from './etcd-options.js';
import { leaseFor } from './lease.js';
import { withLog } from './log.js';
import { etcdMembers, transferLeadership } from './members.js';
import { leadersOf, statusOf } from './status.js';

const STALE = 'A serializable read may be out of date. Where that matters, use -o reads=linearizable, the default.';

/** The adapter for etcd 3.4 or newer, which must be installed on the nodes. */
export const etcdSystem = defineSystem({
  name: 'etcd',
  description: 'The etcd replicated key-value store (3.4 or newer must be installed).',
  readsClock: 'vdso',
  // The metrics port responds even before the node has found its peers.
  ports: ['client', 'peer', 'metrics'],
  peerPorts: ['peer'],
  links: 'packets',
  options: etcdOptions,
  bugs: ETCD_BUGS,
  leaseFor,
  promise: (options, workload = '') => {
    if (workload === 'log') return undefined;
    if (etcdOptions.parse(options).reads !== 'serializable') return undefined;
    return ['append', 'set', 'counter'].includes(workload) ? EVENTUAL : 'sequential';
  },
  advice: (options) => (etcdOptions.parse(options).reads === 'serializable' ? { 'stale-read': STALE } : undefined),
  // Members wait for up to twice the configured time.
  electionTimeoutMs: (options) => 2 * etcdOptions.parse(options).electionTimeoutMs,
  workloads: ['register', 'append', 'set', 'counter', 'lock'],
  workloadsIfNamed: ['log', 'unique-ids'],
  ...ETCD_LOGS,
  packages: ['etcd-server'],
  capabilities: ['membership', 'transfer'],
  // A member with an empty disk and no reachable peer starts over under its old name. It has lost entries that it
  // acknowledged, so it must not count toward a majority.
  unbearable: { 'disk/lost-directory': 'an etcd member that has lost its data must be replaced' },
  survivesPower: () => true,
  members: etcdMembers,
  transfer: transferLeadership,
  start: async (node, run) => node.start(etcdProgram(node, run, run.cluster.nodes, 'new')),
  ready: async (node, run, signal) => {
    using http = exchangerFor(run.cluster);
    const answers = async (): Promise<boolean> =>
      (await http.exchange('GET', node.endpoint('metrics'), '/health', undefined, { timeoutMs: 3000, signal })).kind ===
      'answer';
    await waitUntil(`a response from ${node.name}`, answers, {
      clock: run.clock,
      timeoutMs: 30_000,
      intervalMs: 50,
      signal,
    });
  },
  status: statusOf,
  oneLeaderPerTerm: true,
  primaries: leadersOf,
  client: withLog(etcdClients, () => 'faultline'),
});
