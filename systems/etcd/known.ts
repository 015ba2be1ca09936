import { z } from 'zod';
import {
  HttpClient,
  isRecord,
  labelOf,
  messageOf,
  plural,
  pollerFor,
  type Client,
  type DatabaseFacts,
  type DeployedSystem,
  type Node,
  type NodeStatus,
  type Run,
} from '../../src/internal.js';
import {
  builtIn,
  CHOOSE_NODES,
  firstBytes,
  flag,
  loginRefused,
  namespaceOf,
  refusal,
  removeData,
  storedSurvival,
  unrelated,
  withClients,
} from '../deployed.js';
import { heedingQuota } from '../shared/quota.js';
import { etcdControls, seatSchema, seatsOf, takesSettings } from './controls.js';
import { etcdClientsWith } from './etcd-client.js';
import { etcdOptions } from './etcd-options.js';
import { etcdSystem } from './index.js';
import { leaseFor } from './lease.js';
import { withLog } from './log.js';
import { ASKS_FOR_LOGIN, at, exchangerAt } from './login.js';
import { BACKEND_QUOTA, metricsAt } from './metrics.js';
import { survivesPower } from './power.js';
import { nodeStatusOf, raftStatusAt, type RaftStatus } from './raft-status.js';
import { compactsAfter } from './snapshots.js';
import { get, removeAll } from './store.js';

const DEFAULT_ELECTION_MS = 1000;
const LOGIN = 'ETCDCTL_USER=name:password';
/** A key that the account must be allowed to read. */
const KEY = 'faultline-';
const settingsSchema = z.object({
  electionMs: z.number(),
  hasRaftStatus: z.boolean().default(false),
  hasOutsiders: z.boolean().default(false),
  /** Present if the nodes are exactly the members, and the account may administer them. */
  seats: z.array(seatSchema).optional(),
  canRejoin: z.boolean().default(false),
  /** Present if all members are nodes, and keep a short log. */
  compactsAfter: z.number().optional(),
});
const statusSchema = z.object({
  header: z.object({ cluster_id: z.string(), member_id: z.string() }),
  version: z.string(),
  leader: z.string().optional(),
  raftTerm: z.string().default('0'),
});

export const knownEtcd = builtIn(etcdSystem, {
  name: 'etcd',
  port: 2379,
  portVariables: ['--listen-client-urls', 'ETCD_LISTEN_CLIENT_URLS', 'listen-client-urls'],
  dataVariables: ['--data-dir', 'ETCD_DATA_DIR', 'data-dir'],
  dataFolders: ['default.etcd', '/bitnami/etcd/data'],
  otherPorts: [2380],
  serverCommand: /(^|[;&\n/]|\.sh)\s*etcd( -|$)/,
  toolCommand: /\betcdctl\b/,
  rank: 110,
  usuallySurvivesPower: () => true,
  recognizes: async (endpoint, signal) => {
    const isComplete = (text: string): boolean => !text.startsWith('HTTP/') || text.includes('}');
    // Redis would log a Host header as an attack.
    return (await firstBytes(endpoint, 'GET /version HTTP/1.0\r\n\r\n', signal, isComplete)).includes('"etcdserver"');
  },
  inspect,
  system: ({ settings }) => ({ ...deployed(settingsSchema.parse(settings)), ...storedSurvival(settings) }),
});

async function inspect(all: readonly Node[], signal: AbortSignal): Promise<DatabaseFacts> {
  const nodes = withClients(all);
  const first = nodes[0] as Node;
  await checkReads(nodes, signal);
  const statuses = await Promise.all(nodes.map((node) => statusAt(node, nodes, signal)));
  if (new Set(statuses.map(({ header }) => header.cluster_id)).size > 1)
    throw unrelated(nodes, 'their cluster IDs differ');
  // Separate servers with default settings have identical IDs.
  if (new Set(statuses.map(({ header }) => header.member_id)).size < nodes.length)
    throw unrelated(nodes, 'two have the same member ID');
  const { members } = await at(first, nodes, (gateway) =>
    gateway.post('/v3/cluster/member/list', {}, signal).catch((error: unknown) => {
      // Only root may list the members in 3.5.28 and 3.6.9.
      if (!isDenied(error)) throw error;
      return { members: nodes };
    }),
  );
  const size = Array.isArray(members) ? members.length : nodes.length;
  const tested = size > nodes.length ? ` (${nodes.length} under test)` : '';
  const timeout = Number((await flag(first, '--election-timeout')) ?? first.instance?.env['ETCD_ELECTION_TIMEOUT']);
  using http = new HttpClient();
  const rafts = await Promise.all(nodes.map((node) => raftStatusAt(http, node.endpoint('client'), signal)));
  const ids = statuses.map(({ header }) => header.member_id);
  const isWhole = size === nodes.length && size === all.length;
  const seats = isWhole ? await at(first, nodes, (gateway) => seatsOf(gateway, ids, signal)) : undefined;
  const versions = statuses.map(({ version }) => version);
  const longestLog = isWhole ? await compactsAfter(nodes, versions, signal) : undefined;
  return {
    summary: `etcd ${statuses[0]?.version}, ${plural(size, 'member')}${tested}: reads and writes are linearizable.`,
    settings: {
      electionMs: timeout > 0 ? timeout : DEFAULT_ELECTION_MS,
      // A proxy may pass on only the API.
      hasRaftStatus: rafts.every((raft, i) => raft?.id === statuses[i]?.header.member_id),
      // The list of members may be hidden, but a leader that is none of the nodes gives them away.
      hasOutsiders: size > nodes.length || rafts.some((raft) => isLedFromOutside(raft, rafts)),
      ...(seats && { seats, canRejoin: (await Promise.all(nodes.map(takesSettings))).every(Boolean) }),
      ...(longestLog !== undefined && { compactsAfter: longestLog }),
      survivesPower: await survivesPower(all, signal),
    },
  };
}

function isLedFromOutside(raft: RaftStatus | undefined, all: readonly (RaftStatus | undefined)[]): boolean {
  return raft !== undefined && raft.lead !== '0' && !all.some((other) => other?.id === raft.lead);
}

async function checkReads(nodes: readonly Node[], signal: AbortSignal): Promise<void> {
  await Promise.all(nodes.map((node) => checkRead(node, nodes, signal)));
}

/** Tries a read. Throws a usage error if the node will never serve it. */
async function checkRead(node: Node, nodes: readonly Node[], signal: AbortSignal): Promise<void> {
  try {
    await at(node, nodes, (gateway) => get(gateway, KEY, false, signal));
  } catch (cause) {
    const label = labelOf(node);
    const message = messageOf(cause);
    if (message.includes(ASKS_FOR_LOGIN) || message.includes('authentication failed'))
      throw loginRefused(node, !message.includes(ASKS_FOR_LOGIN), LOGIN);
    if (isDenied(cause))
      throw refusal(`${label} denies access to the test keys`, 'Grant the user readwrite on the prefix "faultline-".');
    if (message.includes('status 404'))
      throw refusal(`${label} has no JSON API at /v3`, 'Use the client port of etcd 3.4+, with enable-grpc-gateway.');
    if (message.includes('learner')) throw refusal(`${label} is a learner, which serves no clients`, CHOOSE_NODES);
    throw new Error(`${label}: ${message}`, { cause });
  }
}

function deployed(settings: z.infer<typeof settingsSchema>): DeployedSystem {
  const { electionMs, hasRaftStatus, hasOutsiders, seats, canRejoin } = settings;
  const unwatched = etcdClientsWith(({ node }, run) => ({
    http: exchangerAt(node, run.cluster.nodes),
    prefix: namespaceOf(run),
  }));
  const clients = heedingQuota(withLog(unwatched, namespaceOf), BACKEND_QUOTA);
  const status = hasRaftStatus ? statusFromRaft : statusFromApi;
  return {
    workloads: etcdSystem.workloads,
    workloadsIfNamed: etcdSystem.workloadsIfNamed ?? [],
    options: etcdOptions.pick({ reads: true, leases: true }),
    leaseFor,
    optionWorkloads: ['register', 'append', 'set', 'counter', 'lock'],
    promise: (workload, options = {}) => etcdSystem.promise?.(options, workload),
    advice: (workload, options) => etcdSystem.advice?.(options, workload),
    conditions: ({ systemOptions }) =>
      etcdOptions.parse(systemOptions).reads === 'serializable'
        ? 'reads: serializable instead, so each member answers from its own copy, which may lag.'
        : undefined,
    unbearable: { ...etcdSystem.unbearable },
    // Members wait for up to twice the election timeout.
    ...(electionMs > DEFAULT_ELECTION_MS ? { detectionMs: 2 * electionMs, recoveryMs: 15 * electionMs } : {}),
    status,
    ...(settings.compactsAfter !== undefined && { compactsAfter: settings.compactsAfter }),
    ...(seats && { clusterControls: etcdControls(seats, canRejoin) }),
    // If another member led throughout, no node would claim a term, and the run would have no verdict.
    oneLeaderPerTerm: hasRaftStatus && !hasOutsiders,
    primaries: async (run, signal) =>
      (await Promise.all(run.cluster.nodes.map((node) => status(node, run, signal))))
        .filter((each) => each?.role === 'leader')
        .sort((a, b) => Number(b?.term) - Number(a?.term))
        .flatMap((each) => each?.leader ?? []),
    footprint: (id) =>
      `keys that start with ${namespaceOf({ id })}/, and removes them afterward. ` +
      'Their old revisions take space until you compact',
    complete: (nodes, signal) => checkReads(withClients(nodes), signal),
    client: {
      ...clients,
      open: async (context, run, signal) => needingPassword(await clients.open(context, run, signal), context.node),
      teardown: (run) =>
        removeData(run, (node, signal) =>
          at(node, run.cluster.nodes, (api) => removeAll(api, `${namespaceOf(run)}/`, signal)),
        ),
    },
  };
}

const namesByCluster = new WeakMap<Run['cluster'], Map<string | undefined, string>>();

/** The node at which each member first answered, by its ID. */
function namesOf({ cluster }: Run, id: string, node: Node): ReadonlyMap<string | undefined, string> {
  const names = namesByCluster.get(cluster) ?? new Map<string | undefined, string>();
  namesByCluster.set(cluster, names);
  return names.has(id) ? names : names.set(id, node.name);
}

async function statusFromRaft(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
  const raft = await raftStatusAt(pollerFor(run.cluster), node.endpoint('client'), signal);
  if (raft === undefined) return undefined;
  const names = namesOf(run, raft.id, node);
  // Behind a load balancer, one leader would look like two.
  return names.get(raft.id) === node.name ? nodeStatusOf(raft, names.get(raft.lead)) : undefined;
}

/** Its term is that of the last applied entry, which is enough to rank the leaders. */
async function statusFromApi(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
  const found = await statusAt(node, run.cluster.nodes, signal).catch(() => undefined);
  if (found === undefined) return undefined;
  const leader = namesOf(run, found.header.member_id, node).get(found.leader);
  const role = leader === node.name ? 'leader' : 'follower';
  return { role, term: found.raftTerm, ...(leader === undefined ? {} : { leader }) };
}

/** Ends the run if authentication begins and there is no password, because a correct cluster would look stuck. */
function needingPassword(client: Client, node: Node): Client {
  return {
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    invoke: async (call, signal) => {
      const outcome = await client.invoke(call, signal);
      if (outcome.type !== 'ok' && outcome.error.message?.includes(ASKS_FOR_LOGIN) === true)
        throw loginRefused(node, false, LOGIN);
      return outcome;
    },
  };
}

function statusAt(node: Node, nodes: readonly Node[], signal: AbortSignal): Promise<z.infer<typeof statusSchema>> {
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

function isDenied(error: unknown): boolean {
  return messageOf(error).includes('permission denied');
}
