import { announcedBy, type Node, type NodeStatus, type Run } from '../../src/internal.js';
import { rankedNodes } from '../shared/ranked.js';
import { GROUP } from './config.js';
import { askOnce } from './connection.js';
import { listIn, type Reply } from './resp.js';

/** The command that asks a sentinel for details of the master. */
export const ASK_MASTER = ['SENTINEL', 'MASTER', GROUP] as const;

/** The master according to one sentinel. */
export interface Belief {
  readonly master: Node;
  /** The configuration epoch. Higher is newer. */
  readonly epoch: number;
}

/** Parses the reply to ASK_MASTER. Returns undefined unless it names one of the run's nodes. */
export function beliefIn(reply: Reply | undefined, run: Run): Belief | undefined {
  const fields = pairsIn(reply);
  const { nodes } = run.cluster;
  const master = nodes.find((node) => {
    const { host, port } = announcedBy(node, 'redis', nodes);
    return fields.get('ip') === host && fields.get('port') === String(port);
  });
  return master === undefined ? undefined : { master, epoch: Number(fields.get('config-epoch') ?? 0) };
}

/** Parses an array of alternating names and values. */
export function pairsIn(reply: Reply | undefined): ReadonlyMap<string, string> {
  const words = listIn(reply).map(String);
  return new Map(words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1] ?? ''] as const] : [])));
}

/** Timeout for a status request. */
const ANSWER_MS = 2000;

/** The state that a node's server and sentinel report. */
export interface RedisView {
  readonly role: string;
  /** Whether this is a replica whose link to its master is up. */
  readonly following: boolean;
  /** The fields of INFO's replication and server sections. */
  readonly info: ReadonlyMap<string, string>;
  readonly belief?: Belief;
  /** The server's wall clock, milliseconds since 1970. */
  readonly wallMs: number;
}

/** Queries a node's server and sentinel. Returns undefined if the server does not respond in time. */
export async function viewOf(node: Node, run: Run, signal: AbortSignal): Promise<RedisView | undefined> {
  const bounded = run.clock.within(ANSWER_MS, signal);
  const [server, sentinel] = await Promise.all([
    askOnce(node.endpoint('redis'), [['INFO', 'replication'], ['INFO', 'server'], ['TIME']], bounded),
    askOnce(node.endpoint('sentinel'), [ASK_MASTER], bounded),
  ]);
  if (server === undefined) return undefined;
  const [seconds, micros] = listIn(server[2]).map(Number);
  const info = infoIn(server.slice(0, 2).map(String).join('\n'));
  const belief = beliefIn(sentinel?.[0], run);
  return {
    role: info.get('role') === 'master' ? 'master' : 'replica',
    following: info.get('master_link_status') === 'up',
    info,
    wallMs: (seconds ?? NaN) * 1000 + (micros ?? NaN) / 1000,
    ...(belief === undefined ? {} : { belief }),
  };
}

/** Converts a view to the monitor's format. A master counts as the leader if its own sentinel agrees. */
export function statusOf({ role, following, info, belief, wallMs }: RedisView): NodeStatus {
  const number = (name: string): number => Number(info.get(name) ?? 0);
  const offset = role === 'master' ? number('master_repl_offset') : number('slave_repl_offset');
  return {
    role: role === 'master' || following ? role : 'replica, cut off',
    life: info.get('run_id') ?? '',
    ...(Number.isFinite(wallMs) ? { wallMs } : {}),
    gauges: { offset, replicas: number('connected_slaves'), epoch: belief?.epoch ?? 0 },
    ...(belief === undefined ? {} : { leader: belief.master.name, term: String(belief.epoch) }),
  };
}

/**
 * Returns the nodes that act as master, newest configuration first. There can be two until a failover has propagated.
 */
export async function primariesOf(run: Run, signal: AbortSignal): Promise<readonly string[]> {
  return rankedNodes(run, async (node) => {
    const { role, belief } = (await viewOf(node, run, signal)) ?? {};
    return role === 'master' ? (belief?.epoch ?? 0) + (belief?.master === node ? 0.5 : 0) : undefined;
  });
}

/** Throws unless only one server acts as master, and all sentinels name it. */
export async function assertOneMaster(run: Run, signal: AbortSignal): Promise<void> {
  const { nodes } = run.cluster;
  const views = await Promise.all(nodes.map((node) => viewOf(node, run, signal)));
  const masters = nodes.filter((_, i) => views[i]?.role === 'master');
  if (masters.length !== 1) throw new Error(`${masters.length} servers act as master`);
  const other = nodes.find((_, i) => views[i]?.belief?.master !== masters[0]);
  if (other !== undefined) throw new Error(`the sentinel of ${other.name} does not name the master`);
}

/** Parses the reply to INFO. */
export function infoIn(text: string): ReadonlyMap<string, string> {
  return new Map(
    text.split(/\r?\n/).flatMap((line) => {
      const colon = line.indexOf(':');
      return colon < 0 ? [] : [[line.slice(0, colon), line.slice(colon + 1)] as const];
    }),
  );
}

/** Reads a reply to ROLE. An active replica of KeyDB that follows several servers has a list for each. */
export function acceptsWrites(reply: Reply | undefined): boolean {
  const [first] = listIn(reply);
  const [role = first] = listIn(first);
  return role === 'master' || role === 'active-replica';
}
