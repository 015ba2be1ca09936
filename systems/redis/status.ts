import { announcedBy, type Node, type NodeStatus, type Run } from '../../src/index.js';
import { GROUP } from './config.js';
import { askOnce } from './connection.js';
import type { Reply } from './resp.js';

/** Asks a sentinel for all that it knows of the master. */
export const ASK_MASTER = ['SENTINEL', 'MASTER', GROUP] as const;

/** Whom a sentinel takes for the master. */
export interface Belief {
  readonly master: Node;
  /** The newer of two configurations has the higher one. */
  readonly epoch: number;
}

/** What a sentinel's answer to ASK_MASTER says; undefined if it knows no node of the run as the master. */
export function beliefIn(reply: Reply | undefined, run: Run): Belief | undefined {
  const fields = pairsIn(reply);
  const { nodes } = run.cluster;
  const master = nodes.find((node) => {
    const { host, port } = announcedBy(node, 'redis', nodes);
    return fields.get('ip') === host && fields.get('port') === String(port);
  });
  return master === undefined ? undefined : { master, epoch: Number(fields.get('config-epoch') ?? 0) };
}

/** Names and values that take turns. */
function pairsIn(reply: Reply | undefined): ReadonlyMap<string, string> {
  if (!Array.isArray(reply)) return new Map();
  const words = (reply as readonly Reply[]).map(String);
  return new Map(words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1] ?? ''] as const] : [])));
}

/** How long a node is given to answer. */
const ANSWER_MS = 2000;

/** How a node sees things: its server, and its sentinel. */
export interface RedisView {
  readonly role: string;
  /** A replica whose link to its master is up. */
  readonly following: boolean;
  /** What INFO says of replication and of the server, by name. */
  readonly info: ReadonlyMap<string, string>;
  readonly belief?: Belief;
  /** The server's wall clock, milliseconds since 1970. */
  readonly wallMs: number;
}

/** Asks both programs of a node; undefined if its server does not answer in time. */
export async function viewOf(node: Node, run: Run, signal: AbortSignal): Promise<RedisView | undefined> {
  const bounded = run.clock.within(ANSWER_MS, signal);
  const [server, sentinel] = await Promise.all([
    askOnce(node.endpoint('redis'), [['INFO', 'replication'], ['INFO', 'server'], ['TIME']], bounded),
    askOnce(node.endpoint('sentinel'), [ASK_MASTER], bounded),
  ]);
  if (server === undefined) return undefined;
  const time = server[2];
  const [seconds, micros] = Array.isArray(time) ? (time as readonly Reply[]).map(Number) : [];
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

/** What the monitor gets: a master leads if its own sentinel knows it as such. */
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
 * Nodes whose server is a master, the one of the newest configuration first: after a failover that was not heard of
 * everywhere there are two.
 */
export async function primariesOf(run: Run, signal: AbortSignal): Promise<readonly string[]> {
  const views = await Promise.all(
    run.cluster.nodes.map(async (node) => ({ node, view: await viewOf(node, run, signal) })),
  );
  return views
    .flatMap(({ node, view }) =>
      view?.role === 'master'
        ? [{ name: node.name, rank: (view.belief?.epoch ?? 0) + (view.belief?.master === node ? 0.5 : 0) }]
        : [],
    )
    .sort((a, b) => b.rank - a.rank)
    .map(({ name }) => name);
}

function infoIn(text: string): ReadonlyMap<string, string> {
  return new Map(
    text.split(/\r?\n/).flatMap((line) => {
      const colon = line.indexOf(':');
      return colon < 0 ? [] : [[line.slice(0, colon), line.slice(colon + 1)] as const];
    }),
  );
}
