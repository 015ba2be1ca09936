import { exchangerFor, isRecord, pollerFor, type Node, type NodeStatus, type Run } from '../../src/internal.js';
import { rankedNodes } from '../shared/ranked.js';
import { peerUrlOf } from './command.js';
import { Gateway, textOf } from './gateway.js';
import { nodeStatusOf, raftStatusAt, STATUS_MS } from './raft-status.js';

export interface EtcdMember {
  readonly id: string;
  /** The node that the member runs on, or undefined if it is not part of this run. */
  readonly node: string | undefined;
  /** Whether it has ever started. */
  readonly started: boolean;
}

/** Calls `use` with a client for the node's API. */
export async function withGateway<T>(node: Node, run: Run, use: (gateway: Gateway) => Promise<T>): Promise<T> {
  using http = exchangerFor(run.cluster);
  return await use(new Gateway(http, node.endpoint('client')));
}

/** Returns the members that a node knows, or undefined if it does not respond in time. */
export function askMembers(node: Node, run: Run, signal: AbortSignal): Promise<readonly EtcdMember[] | undefined> {
  const bounded = run.clock.within(STATUS_MS, signal);
  return withGateway(node, run, (gateway) => membersAt(gateway, run, bounded)).catch(() => undefined);
}

/** Returns one node's view of the membership. */
export async function membersAt(gateway: Gateway, run: Run, signal: AbortSignal): Promise<readonly EtcdMember[]> {
  const { body } = await gateway.ask('/v3/cluster/member/list', {}, signal);
  const nodes = new Map(run.cluster.nodes.map((node) => [peerUrlOf(node, run), node.name]));
  const list: readonly unknown[] = Array.isArray(body['members']) ? body['members'] : [];
  return list.filter(isRecord).map((member) => {
    const [url] = Array.isArray(member['peerURLs']) ? (member['peerURLs'] as readonly unknown[]) : [];
    return {
      id: textOf(member['ID']),
      node: nodes.get(String(url)),
      started: typeof member['name'] === 'string' && member['name'] !== '',
    };
  });
}

/** Returns the node's status, or undefined if it does not respond in time. */
export async function statusOf(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
  const [raft, members] = await Promise.all([
    raftStatusAt(pollerFor(run.cluster), node.endpoint('client'), signal),
    askMembers(node, run, signal),
  ]);
  if (raft === undefined || members === undefined) return undefined;
  const status = nodeStatusOf(raft, members.find(({ id }) => id === raft.lead)?.node);
  const isRemoved = status.role !== 'leader' && !members.some(({ id }) => id === raft.id);
  return {
    ...status,
    ...(isRemoved ? { role: 'no member' } : {}),
    gauges: { ...status.gauges, members: members.length },
  };
}

/** Returns the names of the nodes that claim to be leader, highest term first. */
export async function leadersOf(run: Run, signal: AbortSignal): Promise<readonly string[]> {
  return rankedNodes(run, async (node) => {
    const raft = await raftStatusAt(pollerFor(run.cluster), node.endpoint('client'), signal);
    return raft !== undefined && raft.lead === raft.id ? raft.term : undefined;
  });
}
