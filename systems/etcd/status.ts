/** The two ways to ask a member who leads. */
import { z } from 'zod';
import { isRecord, pollerFor, type Node, type NodeStatus, type Run } from '../../src/internal.js';
import { at, isDenied, KEY } from './login.js';
import { metricsAt } from './metrics.js';
import { nodeStatusOf, raftStatusAt } from './raft-status.js';

const statusSchema = z.object({
  header: z.object({ cluster_id: z.string(), member_id: z.string() }),
  version: z.string(),
  leader: z.string().optional(),
  raftTerm: z.string().default('0'),
});

const namesByCluster = new WeakMap<Run['cluster'], Map<string | undefined, string>>();

/** The node at which each member first answered, by its ID. */
function namesOf({ cluster }: Run, id: string, node: Node): ReadonlyMap<string | undefined, string> {
  const names = namesByCluster.get(cluster) ?? new Map<string | undefined, string>();
  namesByCluster.set(cluster, names);
  return names.has(id) ? names : names.set(id, node.name);
}

/** Asks the member's Raft loop, which also shows candidates and the current term. */
export async function statusFromRaft(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
  const raft = await raftStatusAt(pollerFor(run.cluster), node.endpoint('client'), signal);
  if (raft === undefined) return undefined;
  const names = namesOf(run, raft.id, node);
  // Behind a load balancer, one leader would look like two.
  return names.get(raft.id) === node.name ? nodeStatusOf(raft, names.get(raft.lead)) : undefined;
}

/** Its term is that of the last applied entry, which is enough to rank the leaders. */
export async function statusFromApi(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
  const found = await statusAt(node, run.cluster.nodes, signal).catch(() => undefined);
  if (found === undefined) return undefined;
  const leader = namesOf(run, found.header.member_id, node).get(found.leader);
  const role = leader === node.name ? 'leader' : 'follower';
  return { role, term: found.raftTerm, ...(leader === undefined ? {} : { leader }) };
}

/** Returns what the maintenance API says about a member. */
export function statusAt(
  node: Node,
  nodes: readonly Node[],
  signal: AbortSignal,
): Promise<z.infer<typeof statusSchema>> {
  return at(node, nodes, async (gateway) => {
    try {
      return statusSchema.parse(await gateway.post('/v3/maintenance/status', {}, signal));
    } catch (error) {
      if (!isDenied(error)) throw error;
    }
    // Only root may ask in 3.5.28 to 3.5.31 and 3.6.0 to 3.6.11. A local read and the metrics tell almost as much.
    const { header } = await gateway.post('/v3/kv/range', { key: btoa(KEY), serializable: true }, signal);
    const { member_id: id, raft_term: raftTerm } = isRecord(header) ? header : {};
    const metrics = await metricsAt(node, signal);
    const version = /^etcd_server_version\{server_version="(.*?)"/m.exec(metrics)?.[1] ?? '3';
    const leader = /^etcd_server_is_leader 1$/m.test(metrics) ? id : undefined;
    return statusSchema.parse({ header, version, leader, raftTerm });
  });
}
