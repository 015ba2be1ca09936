import { defineSystem, exchangerFor, waitUntil, withMembers } from '../../src/internal.js';
import { ETCD_LOGS } from '../shared/log-patterns.js';
import { ETCD_BUGS } from './bugs.js';
import { OWN_SEATING, startMember } from './command.js';
import { etcdCommands, etcdMembers } from './controls.js';
import { describeEtcd } from './description.js';
import { etcdOptions } from './etcd-options.js';

const described = describeEtcd({ hasRaftStatus: true, hasOutsiders: false });

const fixedCluster = defineSystem({
  ...described,
  ...etcdCommands(OWN_SEATING.seatOf),
  ...ETCD_LOGS,
  promise: (options, workload = '') => described.promise(workload, options),
  advice: (options, workload) => described.advice(workload, options),
  name: 'etcd',
  description: 'The etcd replicated key-value store (3.4 or newer must be installed).',
  readsClock: 'vdso',
  // The metrics port responds even before the node has found its peers.
  ports: ['client', 'peer', 'metrics'],
  peerPorts: ['peer'],
  links: 'packets',
  options: etcdOptions,
  bugs: ETCD_BUGS,
  // Members wait for up to twice the configured time.
  electionTimeoutMs: (options) => 2 * etcdOptions.parse(options).electionTimeoutMs,
  packages: ['etcd-server'],
  capabilities: ['transfer'],
  survivesPower: true,
  start: startMember,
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
});

/** The adapter for etcd 3.4 or newer, which must be installed on the nodes. */
export const etcdSystem = withMembers(fixedCluster, etcdMembers(OWN_SEATING));
