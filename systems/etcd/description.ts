/** The description of etcd that `--system etcd` and the known database share. */
import { EVENTUAL, type DeployedSystem, type Run } from '../../src/internal.js';
import { rankedNodes } from '../shared/ranked.js';
import { etcdClients } from './etcd-client.js';
import { etcdOptions } from './etcd-options.js';
import { leaseFor } from './lease.js';
import { withLog } from './log.js';
import { statusFromApi, statusFromRaft } from './status.js';

const STALE = 'A serializable read may be out of date. Where that matters, use -o reads=linearizable, the default.';

interface Facts {
  /** Whether every node shows its Raft state. */
  readonly hasRaftStatus: boolean;
  /** Whether the cluster has members that are not nodes. */
  readonly hasOutsiders: boolean;
}

/** Returns what etcd promises, and how to talk to a cluster with these facts. */
export function describeEtcd({ hasRaftStatus, hasOutsiders }: Facts) {
  const status = hasRaftStatus ? statusFromRaft : statusFromApi;
  return {
    workloads: ['register', 'append', 'set', 'counter', 'lock'],
    workloadsIfNamed: ['log', 'unique-ids'],
    leaseFor,
    promise: (workload: string, options: unknown = {}) => {
      if (workload === 'log' || !readsLocally(options)) return undefined;
      return ['append', 'set', 'counter'].includes(workload) ? EVENTUAL : 'sequential';
    },
    advice: (_workload: string, options: unknown) => (readsLocally(options) ? { 'stale-read': STALE } : undefined),
    // A member with an empty disk and no reachable peer starts over under its old name. It has lost entries that it
    // acknowledged, so it must not count toward a majority.
    unbearable: { 'disk/lost-directory': 'an etcd member that has lost its data must be replaced' },
    status,
    // If another member led throughout, no node would claim a term, and the run would have no verdict.
    oneLeaderPerTerm: hasRaftStatus && !hasOutsiders,
    primaries: (run: Run, signal: AbortSignal) =>
      rankedNodes(run, async (node) => {
        const { role, term } = (await status(node, run, signal)) ?? {};
        return role === 'leader' ? Number(term) : undefined;
      }),
    client: { ...withLog(etcdClients), takesLongKeys: () => true },
  } satisfies DeployedSystem;
}

/** Whether the options let each member answer reads from its own copy. */
export function readsLocally(options: unknown): boolean {
  return etcdOptions.parse(options).reads === 'serializable';
}
