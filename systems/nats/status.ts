import { exchangerFor, isRecord, type Endpoint, type Node, type NodeStatus, type Run } from '../../src/internal.js';
import { rankedNodes } from '../shared/ranked.js';
import { STREAM } from './stream.js';

/** Timeout for a status request, in milliseconds. */
const STATUS_MS = 2000;

type Fields = Readonly<Record<string, unknown>>;

/** Requests a page from a server's monitoring port. A missing page has no fields, and silence gives undefined. */
export type Monitoring = (path: string) => Promise<Fields | undefined>;

export function monitoringAt(
  endpoint: Endpoint,
  cluster: Pick<Run['cluster'], 'exchange'>,
  signal: AbortSignal,
): Monitoring {
  return async (path) => {
    using http = exchangerFor(cluster);
    const exchange = await http.exchange('GET', endpoint, path, undefined, { timeoutMs: STATUS_MS, signal });
    // An error page is plain text.
    if (exchange.kind !== 'answer') return exchange.kind === 'lost' && exchange.code === 'bad-answer' ? {} : undefined;
    return isRecord(exchange.body) ? exchange.body : {};
  };
}

/** Reads a node's view of the stream. Returns undefined if the node does not respond. */
export function statusOf(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
  const monitoring = monitoringAt(node.endpoint('monitor'), run.cluster, signal);
  return streamStatus(monitoring, node.name, STREAM, run.cluster.nodes.length === 1);
}

/**
 * Reads a server's view of a stream, with the leader's server name. Only NATS 2.10.17 and newer tell the term and the
 * candidates. For older ones, the stream's last sequence number stands in for the commit index.
 *
 * This cannot support `oneLeaderPerTerm`: NATS 2.10.17 adopts a newer term first, and steps down later.
 */
export async function streamStatus(
  monitoring: Monitoring,
  server: string,
  name: string,
  isAlone: boolean,
): Promise<NodeStatus | undefined> {
  const jsz = await monitoring('/jsz?accounts=true&streams=true&raft=true');
  if (jsz === undefined) return undefined;
  const streamOf = (account: Fields) => listAt(account, 'stream_detail').find((each) => each['name'] === name);
  const account = listAt(jsz, 'account_details').find(streamOf);
  const stream = account && streamOf(account);
  const { messages = 0, last_seq: lastSequence = 0 } = recordAt(stream, 'state');
  const gauges = {
    messages: Number(messages),
    lastSequence: Number(lastSequence),
    leadsMeta: recordAt(jsz, 'meta_cluster')['leader'] === server ? 1 : 0,
  };
  if (stream === undefined) return { role: 'no replica', gauges };
  const raft = await raftOf(monitoring, account?.['id'], stream['stream_raft_group']);
  if (raft === undefined) return undefined;
  if (typeof raft['state'] !== 'string') {
    // A standalone server names no leader.
    const leader = isAlone ? server : recordAt(stream, 'cluster')['leader'];
    return {
      role: leader === server ? 'leader' : 'replica',
      gauges: { ...gauges, commit: gauges.lastSequence },
      ...named(leader),
    };
  }
  const role = raft['state'].toLowerCase();
  return {
    role,
    term: String(raft['term']),
    gauges: { ...gauges, commit: Number(raft['committed']) },
    ...named(role === 'leader' ? server : recordAt(recordAt(raft, 'peers'), String(raft['leader']))['name']),
  };
}

/** Returns no fields if the server does not describe the group, and undefined if it does not respond. */
async function raftOf(monitoring: Monitoring, account: unknown, group: unknown): Promise<Fields | undefined> {
  if (typeof account !== 'string' || typeof group !== 'string') return {};
  const raftz = await monitoring(`/raftz?${new URLSearchParams({ acc: account, group }).toString()}`);
  return raftz && recordAt(recordAt(raftz, account), group);
}

function named(leader: unknown): Pick<NodeStatus, 'leader'> {
  return typeof leader === 'string' && leader !== '' ? { leader } : {};
}

/**
 * Returns the nodes that claim to lead the stream, with the highest term or sequence number first. A partitioned leader
 * may not know yet that it has been replaced.
 */
export async function leadersOf(run: Run, signal: AbortSignal): Promise<readonly string[]> {
  return rankedNodes(run, async (node) => {
    const status = await statusOf(node, run, signal);
    return status?.role === 'leader' ? Number(status.term ?? status.gauges?.['lastSequence']) : undefined;
  });
}

function recordAt(value: Fields | undefined, name: string): Fields {
  const found = value?.[name];
  return isRecord(found) ? found : {};
}

function listAt(value: Fields, name: string): readonly Fields[] {
  const found = value[name];
  return Array.isArray(found) ? found.filter(isRecord) : [];
}
