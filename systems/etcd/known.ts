import { z } from 'zod';
import {
  HttpClient,
  labelOf,
  messageOf,
  plural,
  type Client,
  type DatabaseFacts,
  type DeployedSystem,
  type Node,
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
import { describeEtcd, readsLocally } from './description.js';
import { etcdOptions } from './etcd-options.js';
import { etcdSystem } from './index.js';
import { ASKS_FOR_LOGIN, at, isDenied, KEY } from './login.js';
import { BACKEND_QUOTA } from './metrics.js';
import { survivesPower } from './power.js';
import { raftStatusAt, type RaftStatus } from './raft-status.js';
import { controlsOf, seatSchema, seatsOf, takesSettings } from './seats.js';
import { compactsAfter } from './snapshots.js';
import { statusAt } from './status.js';
import { get, removeAll } from './store.js';

const DEFAULT_ELECTION_MS = 1000;
const LOGIN = 'ETCDCTL_USER=name:password';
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

/** Adds to the description what matters only on servers that faultline has not set up. */
function deployed(settings: z.infer<typeof settingsSchema>): DeployedSystem {
  const { electionMs, seats, canRejoin } = settings;
  const described = describeEtcd(settings);
  const clients = heedingQuota(described.client, BACKEND_QUOTA);
  return {
    ...described,
    options: etcdOptions.pick({ reads: true, leases: true }),
    optionWorkloads: described.workloads,
    conditions: ({ systemOptions }) =>
      readsLocally(systemOptions)
        ? 'reads: serializable instead, so each member answers from its own copy, which may lag.'
        : undefined,
    // Members wait for up to twice the election timeout.
    ...(electionMs > DEFAULT_ELECTION_MS ? { detectionMs: 2 * electionMs, recoveryMs: 15 * electionMs } : {}),
    ...(settings.compactsAfter !== undefined && { compactsAfter: settings.compactsAfter }),
    ...(seats && { clusterControls: controlsOf(seats, canRejoin) }),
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
