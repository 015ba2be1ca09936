import type { NodeStatus, System } from '../../src/internal.js';
import { SERVICE_LOGS } from '../shared/log-patterns.js';
import { initNode, serviceDefaults, STATUS_MS } from '../shared/service.js';
import { PAXOS_BUGS, PAXOS_CONTROLS } from './bugs.js';
import { PROGRAM, quorumsOf, startNode } from './command.js';
import { paxosMembers, transferLeadership } from './members.js';
import { paxosClients } from './paxos-client.js';
import { paxosOptions } from './paxos-options.js';
import { paxosSimulation } from './simulation.js';
import { askStatus, placeOf, type PaxosStatus } from './status.js';

/** The bundled target: a Multi-Paxos replicated register service. */
export const paxosSystem: System = {
  name: 'paxos',
  description: 'The bundled Multi-Paxos replicated register service, with switchable bugs.',
  readsClock: 'libc',
  ...serviceDefaults(askStatus),
  ...SERVICE_LOGS,
  options: paxosOptions,
  bugs: PAXOS_BUGS,
  bugsMayCrash: true,
  controls: PAXOS_CONTROLS,
  promise: (options) => (paxosOptions.parse(options).reads === 'stale' ? 'sequential' : undefined),
  quorum: (options, nodes) => {
    const { q1, q2 } = quorumsOf(paxosOptions.parse(options), nodes);
    return Math.max(q1, q2);
  },
  electionTimeoutMs: (options) => 2 * paxosOptions.parse(options).electionTimeoutMs,
  workloads: ['register', 'append', 'counter'],
  workloadsIfNamed: ['unique-ids', 'log'],
  capabilities: ['power-loss', 'membership', 'transfer'],
  install: async (node, run) => initNode(PROGRAM, node, run, node.index + 1),
  oneLeaderPerTerm: true,
  compactsAfter: 100,
  members: paxosMembers,
  transfer: transferLeadership,
  simulate: paxosSimulation,
  start: async (node, run) => startNode(node, run),
  status: async (node, run, signal) => {
    const status = await askStatus(node, run, { timeoutMs: STATUS_MS, signal });
    return status === undefined ? undefined : nodeStatusOf(status);
  },
  primaries: async (run, signal) => {
    const answers = await Promise.all(
      run.cluster.nodes.map(async (node) => ({
        node,
        status: await askStatus(node, run, { timeoutMs: STATUS_MS, signal }),
      })),
    );
    return answers
      .flatMap(({ node, status }) => (status?.role === 'leader' ? [{ name: node.name, ballot: status.ballot }] : []))
      .sort((a, b) => roundOf(b.ballot) - roundOf(a.ballot))
      .map(({ name }) => name);
  },
  client: paxosClients,
};

/** An elected node is reported as the leader only once its barrier is chosen. Until then, nothing depends on it. */
function nodeStatusOf(status: PaxosStatus): NodeStatus {
  const { role, ballot, leader, established, member, membership } = status;
  const { commit, applied, leaseMs, snapshot, incarnation, counters, wallMs } = status;
  const believed =
    (role === 'leader' && !established) || leader === undefined ? undefined : placeOf(membership, leader);
  return {
    role: member ? role : 'no member',
    term: ballot,
    life: String(incarnation),
    gauges: { commit, applied, leaseMs, snapshot, epoch: membership.epoch, members: membership.voters.length },
    counters,
    ...(wallMs === undefined ? {} : { wallMs }),
    ...(believed === undefined ? {} : { leader: believed }),
  };
}

/** Returns a sort key that orders ballots by epoch, then by round. */
function roundOf(ballot: string): number {
  const [epoch, round] = ballot.includes(':') ? ballot.split(':') : ['0', ballot];
  return Number(epoch) * 1e9 + Number(round?.split('.')[0]);
}
