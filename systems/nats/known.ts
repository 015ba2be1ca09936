import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import {
  isRecord,
  labelOf,
  messageOf,
  plural,
  realClock,
  within,
  type DatabaseFacts,
  type Node,
  type NodeStatus,
  type Run,
} from '../../src/internal.js';
import {
  builtIn,
  firstBytes,
  loginRefused,
  namespaceOf,
  perNode,
  PINGS,
  refusal,
  removeData,
  storedSurvival,
  unrelated,
  withClients,
} from '../deployed.js';
import { heedingQuota, type Quota } from '../shared/quota.js';
import { adviceOf } from './advice.js';
import { NatsConnection, type Target } from './connection.js';
import { natsSystem, RECOVERY_MS } from './index.js';
import { loginsOf, type Login } from './login.js';
import { canBePolled, MONITORING_PORT, monitoringOf } from './monitoring.js';
import { natsClientsWith } from './nats-client.js';
import { replicasOf } from './nats-options.js';
import { powerRisk } from './power.js';
import { streamStatus } from './status.js';
import { ask } from './stream.js';

const ANSWER_MS = 2000;
const greetingSchema = z.object({
  server_id: z.string(),
  server_name: z.string().optional(),
  version: z.string(),
  cluster: z.string().optional(),
  jetstream: z.boolean().default(false),
  tls_required: z.boolean().default(false),
});
const accountSchema = z.object({ storage: z.number(), limits: z.object({ max_storage: z.number() }) });

const ACCOUNT_QUOTA: Quota = {
  setting: "the account's max_file",
  async usageAt(node, signal) {
    const { storage, limits } = accountSchema.parse(await askAt(node, 'INFO', signal));
    return { used: storage, limit: limits.max_storage };
  },
};

export const knownNats = builtIn(natsSystem, {
  name: 'nats',
  port: 4222,
  portVariables: ['NATS_CLIENT_PORT_NUMBER', 'listen'],
  dataVariables: ['--store_dir', '-sd', 'store_dir'],
  dataFolders: ['/tmp/nats/jetstream', '/bitnami/nats/data'],
  otherPorts: [6222, MONITORING_PORT],
  rank: 90,
  recognizes: async (endpoint, signal) => (await firstBytes(endpoint, PINGS, signal)).startsWith('INFO {'),
  inspect: (nodes, signal) => inspect(withClients(nodes), signal),
  system: ({ settings }) => ({
    workloads: natsSystem.workloads,
    workloadsIfNamed: natsSystem.workloadsIfNamed ?? [],
    recoveryMs: RECOVERY_MS,
    unbearable: { ...natsSystem.unbearable },
    onlyIfNamed: { ...natsSystem.onlyIfNamed },
    ...storedSurvival(settings),
    advice: (workload) => adviceOf(workload, settings['survivesPower'], settings['mayDiverge'] === true),
    ...(settings['monitoring'] === true ? { status: statusOf } : {}),
    primaries: leadersOf,
    footprint: (id) => `to a new stream, ${namespaceOf({ id })}, and removes it afterward`,
    complete: (nodes, signal) => checkJetStream(withClients(nodes), signal),
    client: {
      ...heedingQuota(
        natsClientsWith((node, run) => targetOf(node, namespaceOf(run))),
        ACCOUNT_QUOTA,
      ),
      teardown: (run) =>
        removeData(run, (node, signal) =>
          askAt(node, `STREAM.DELETE.${namespaceOf(run)}`, signal).catch((error: unknown) => {
            if (!messageOf(error).includes('stream not found')) throw error;
          }),
        ),
    },
  }),
});

const greetingOf = perNode(async (node) => {
  const text = await firstBytes(node.endpoint('client'), '', within(ANSWER_MS), (sent) => sent.includes('\n'));
  const json = /^INFO (.*)/.exec(text)?.[1];
  if (json === undefined) throw new Error(`${labelOf(node)} sent no NATS greeting`);
  return greetingSchema.parse(JSON.parse(json));
});

/** The login with which each node has served the JetStream API. */
const accepted = new WeakMap<Node, Login>();

async function inspect(nodes: readonly Node[], signal: AbortSignal): Promise<DatabaseFacts> {
  for (const node of nodes) {
    const label = labelOf(node);
    const { version, jetstream, tls_required: tls } = await greetingOf(node);
    if (tls) throw refusal(`${label} requires TLS`, 'The bundled client has no TLS. Write a client file (--client).');
    if (/^(1|2\.[0-8])\./.test(version)) throw refusal(`${label} runs NATS ${version}`, 'Use NATS 2.9 or newer.');
    if (!jetstream)
      throw refusal(
        `${label} runs NATS without JetStream, so it stores nothing to check`,
        'Start it with --jetstream.',
      );
  }
  const greetings = await Promise.all(nodes.map(greetingOf));
  if (new Set(greetings.map(({ server_id: id }) => id)).size < nodes.length)
    throw unrelated(nodes, 'two addresses lead to the same server');
  if (new Set(greetings.map(({ cluster, server_id: id }) => cluster ?? id)).size > 1)
    throw unrelated(nodes, 'they do not share a cluster name');
  await checkJetStream(nodes, signal);
  const shape = `NATS ${greetings[0]?.version} with JetStream, ${plural(nodes.length, 'server')}`;
  const replicas = plural(replicasOf({}, nodes.length), 'replica');
  const risks = await Promise.all(nodes.map(async (node) => powerRisk(node, (await greetingOf(node)).version)));
  const polled = nodes.map(async (node) => canBePolled(node, (await greetingOf(node)).server_id, signal));
  const monitoring = nodes.length > 1 && !(await Promise.all(polled)).includes(false);
  const mayDiverge = nodes.length > 1 && greetings.some(({ version }) => version.startsWith('2.9.'));
  return {
    summary: `${shape}: writes to a stream with ${replicas} on disk are linearizable.`,
    settings: { monitoring, mayDiverge, survivesPower: risks.find((risk) => risk !== undefined) ?? true },
  };
}

/** Rejects unless the JetStream API works at every node. */
async function checkJetStream(nodes: readonly Node[], signal: AbortSignal): Promise<void> {
  for (const node of nodes) {
    await greetingOf(node);
    const known = accepted.get(node);
    await logIn(node, known === undefined ? await loginsOf(node, nodes) : [known], signal);
  }
}

async function logIn(node: Node, logins: readonly Login[], signal: AbortSignal): Promise<void> {
  let barred: string | undefined;
  let failure: Error | undefined;
  for (const login of logins) {
    try {
      await askAt(node, 'INFO', within(ANSWER_MS, signal), login);
      accepted.set(node, login);
      return;
    } catch (cause) {
      const message = `${labelOf(node)}: ${messageOf(cause)}`;
      if (/not enabled for account|Permissions Violation/.test(message)) barred ??= message;
      // The system account gets no answer at all, just like any other while the cluster has no leader.
      else if (!message.includes('Authorization Violation')) failure = new Error(message, { cause });
    }
  }
  if (failure !== undefined) throw failure;
  if (barred !== undefined) throw refusal(barred, 'Set NATS_USER and NATS_PASSWORD to a user who may create streams.');
  const hadCredentials = logins.some((login) => Object.keys(login).length > 0);
  throw loginRefused(node, hadCredentials, 'NATS_USER and NATS_PASSWORD, or NATS_TOKEN,');
}

async function statusOf(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
  const nodes = withClients(run.cluster.nodes);
  const monitoring = await monitoringOf(node, signal);
  if (monitoring === undefined || !nodes.includes(node)) return undefined;
  const names = await Promise.all(nodes.map(async (each) => (await greetingOf(each)).server_name));
  const found = await streamStatus(monitoring, names[nodes.indexOf(node)] ?? '', namespaceOf(run), false);
  if (found?.leader === undefined) return found;
  const { leader: server, ...status } = found;
  const leader = nodes[names.indexOf(server)]?.name;
  return leader === undefined ? status : { ...status, leader };
}

/** Uses the client port, because the monitoring port is off by default. */
async function leadersOf(run: Run, signal: AbortSignal): Promise<readonly string[]> {
  const claims = run.cluster.nodes.map(async (node) => {
    const { cluster } = await askAt(node, `STREAM.INFO.${namespaceOf(run)}`, signal);
    const greeting = await greetingOf(node);
    if (greeting.cluster === undefined || (isRecord(cluster) && cluster['leader'] === greeting.server_name))
      return [node.name];
    throw new Error('not the leader');
  });
  return Promise.any(claims).catch(() => []);
}

function targetOf(node: Node, stream: string, login?: Login): Target {
  return { stream, endpoint: () => node.endpoint('client'), login: async () => login ?? accepted.get(node) ?? {} };
}

async function askAt(node: Node, request: string, signal: AbortSignal, login?: Login): ReturnType<typeof ask> {
  using nats = new NatsConnection(targetOf(node, '', login), randomUUID(), realClock());
  return await ask(nats, request, {}, signal);
}
