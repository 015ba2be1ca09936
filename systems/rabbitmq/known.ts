import {
  labelOf,
  messageOf,
  plural,
  type ClientAdapter,
  type DatabaseFacts,
  type DeployedSystem,
  type Node,
  type Run,
} from '../../src/internal.js';
import {
  builtIn,
  firstBytes,
  isContainer,
  namespaceOf,
  outputOf,
  refusal,
  removeData,
  storedSurvival,
  withClients,
} from '../deployed.js';
import { DropWatch, probedLength, refuseLimits, type Probed } from './drops.js';
import { rabbitmqSystem, RECOVERY_MS, SLOW_RACES } from './index.js';
import { hasSlowManagement, leaderParts } from './leaders.js';
import { isReachedDirectly } from './listeners.js';
import { at, brokerOf, logIn } from './login.js';
import { askManagement, MANAGEMENT_PORT } from './management.js';
import { policyOf, type Policy } from './policy.js';
import { powerRisk, UNSYNCED_CLASSIC, UNSYNCED_METADATA } from './power.js';
import { declare, rabbitmqClients } from './rabbitmq-client.js';
import { isMirrored, rabbitmqOptions } from './rabbitmq-options.js';
import { canaryOf, holdsMessage, passMessage, probe, SHOW_POLICIES, tryAt } from './trial.js';

const PROTOCOL_HEADER = 'AMQP\x00\x00\x09\x01';
const METHOD_FRAME = '\x01\x00\x00';
const MIRRORED = 'queue: a mirrored classic queue instead, which notices a partition within 1.25 times net_ticktime.';
/** The default of net_ticktime, in seconds. */
const TICK_TIME = 60;

export const knownRabbitmq = builtIn(rabbitmqSystem, {
  name: 'rabbitmq',
  port: 5672,
  driver: 'amqplib',
  schemes: ['amqp'],
  portVariables: ['RABBITMQ_NODE_PORT', 'RABBITMQ_NODE_PORT_NUMBER', 'listeners.tcp.default'],
  dataVariables: ['RABBITMQ_MNESIA_DIR', 'RABBITMQ_MNESIA_BASE'],
  dataFolders: ['/var/lib/rabbitmq/mnesia', '/bitnami/rabbitmq/mnesia'],
  otherPorts: [MANAGEMENT_PORT, 15_692],
  toolCommand: /^rabbitmqadmin /,
  rank: 80,
  recognizes: async (endpoint, signal) => {
    const isComplete = (text: string): boolean => !text.startsWith(METHOD_FRAME) || text.endsWith('\xce');
    const text = await firstBytes(endpoint, PROTOCOL_HEADER, signal, isComplete);
    return text.startsWith(METHOD_FRAME) && /rabbitmq/i.test(text);
  },
  inspect: (nodes, signal) => inspect(withClients(nodes), signal),
  system: ({ settings }, _, isSteered = false) => deployed(settings, isSteered),
});

function deployed(settings: DatabaseFacts['settings'], isSteered: boolean): DeployedSystem {
  const { tickTime } = settings;
  const isDirect = settings['direct'] === true;
  const listens = isDirect && isSteered;
  const { survivesPower } = storedSurvival(settings);
  return {
    workloads: rabbitmqSystem.workloads,
    options: rabbitmqOptions.pick({ queue: true }),
    optionWorkloads: rabbitmqSystem.workloads,
    advice: (workload, options) => rabbitmqSystem.advice?.(options, workload),
    conditions: ({ systemOptions }) => (isMirrored(systemOptions) ? MIRRORED : undefined),
    unbearable: { ...rabbitmqSystem.unbearable },
    onlyIfNamed: { race: isDirect ? `${SLOW_RACES}. Add --schedule races to try them` : SLOW_RACES },
    ...(survivesPower && {
      survivesPower: (options) => (isMirrored(options) ? UNSYNCED_CLASSIC : survivesPower(options)),
    }),
    // By default, quorum queues poll their members every five seconds.
    ...(settings['clustered'] === true ? { detectionMs: 10_000 } : {}),
    detectionFor: (options) => (isMirrored(options) && typeof tickTime === 'number' ? 1250 * tickTime : undefined),
    recoveryMs: RECOVERY_MS,
    footprint: (id) =>
      `to a new queue, ${namespaceOf({ id })}, and removes it afterward. If it cannot read the broker's policies, ` +
      'it first fills a second queue with as many small messages as the run may hold, at most 20,000' +
      (listens ? '. Each broker gets a status port, which closes by itself' : ''),
    complete: async (nodes, signal) => {
      await logIn(withClients(nodes), signal);
      await checkClustered(withClients(nodes), signal);
    },
    ...leaderParts(watchedClients(), {
      isSteered: listens,
      hasManagement: settings['management'] === true,
      isSlow: isDirect && settings['slowManagement'] === true,
    }),
  };
}

async function inspect(nodes: readonly Node[], signal: AbortSignal): Promise<DatabaseFacts> {
  const first = nodes[0] as Node;
  const [version = ''] = await logIn(nodes, signal);
  if (/^3\.[0-7]\./.test(version))
    throw refusal(`RabbitMQ ${version} has no quorum queues`, 'Use RabbitMQ 3.8 or newer.');
  const clustered = nodes.length > 1;
  if (clustered && isContainer(first)) await checkClustered(nodes, signal);
  const answers = (await askManagement(first, 'whoami', signal)) !== undefined;
  const sentences = [
    `RabbitMQ ${version}, ${plural(nodes.length, 'node')}: a quorum queue loses no confirmed message.`,
  ];
  if (!answers && !isContainer(first))
    sentences.push('Its policies are only probed, unless RABBITMQ_MANAGEMENT_URL leads to the management API.');
  else if (!answers && clustered) sentences.push('Without the management API, only steered runs know its leader.');
  const survivesPower =
    (await Promise.all(nodes.map(powerRisk))).find((risk) => risk !== undefined) ?? UNSYNCED_METADATA;
  return {
    summary: sentences.join(' '),
    settings: {
      management: answers && isContainer(first),
      direct: nodes.every(isReachedDirectly),
      clustered,
      ...(clustered && hasSlowManagement(version) && { slowManagement: true }),
      ...(clustered && version.startsWith('3.') && { tickTime: await tickTimeOf(first) }),
      survivesPower,
    },
  };
}

async function tickTimeOf(node: Node): Promise<number> {
  const output = await outputOf(node, 'rabbitmqctl', 'eval', 'net_kernel:get_net_ticktime().');
  return Number(/^\d+$/m.exec(output)?.[0] ?? TICK_TIME);
}

/** Cluster names prove nothing, so this checks that all nodes see a queue, which vanishes with its connection. */
async function checkClustered(nodes: readonly Node[], signal: AbortSignal): Promise<void> {
  const first = nodes[0] as Node;
  await at(first, signal, async (session) => {
    const { queue } = await session.channel.assertQueue('', { exclusive: true, durable: false });
    for (const node of nodes.slice(1)) {
      const answer = await at(node, signal, ({ channel }) => channel.checkQueue(queue)).then(() => '', messageOf);
      if (/NOT.FOUND/.test(answer)) throw new Error(`${labelOf(first)} and ${labelOf(node)} do not form one cluster`);
      if (answer !== '' && !/RESOURCE.LOCKED/.test(answer)) throw new Error(`${labelOf(node)}: ${answer}`);
    }
  });
}

function watchedClients(): ClientAdapter {
  const clients = rabbitmqClients(brokerOf, namespaceOf);
  const watches = new Map<string, DropWatch>();
  return {
    ...clients,
    setup: async (run, signal) => {
      const node = run.cluster.nodes[0] as Node;
      const queue = namespaceOf(run);
      await tryAt(node, run, signal, async (session) => {
        await declare(session, queue, run);
        await passMessage(session, queue);
      });
      const policy = await policyOf(node, run, signal);
      if (isMirrored(run.systemOptions)) requireMirrors(policy);
      if (policy !== undefined) refuseLimits(policy, run);
      watches.set(run.id, new DropWatch(run, policy ?? (await probeAt(node, run, signal))));
    },
    open: async (context, run, signal) => {
      const client = await clients.open(context, run, signal);
      return watches.get(run.id)?.watch(client) ?? client;
    },
    teardown: async (run) => {
      watches.delete(run.id);
      await removeData(run, (node, signal) =>
        at(node, signal, async ({ channel }) => {
          for (const queue of [namespaceOf(run), canaryOf(run)]) await channel.deleteQueue(queue);
        }),
      );
    },
  };
}

/** Only a policy can mirror a queue. Without one, the run would pass on a queue that has a single copy. */
function requireMirrors(policy: Policy | undefined): void {
  if (policy === undefined) throw refusal("cannot tell whether a policy mirrors the run's queue", SHOW_POLICIES);
  if (!policy.mirrors)
    throw refusal(
      "no policy mirrors the run's queue",
      'Let a policy with ha-mode match the queues "^faultline-". RabbitMQ 4 has no mirrored queues.',
    );
}

async function probeAt(node: Node, run: Run, signal: AbortSignal): Promise<Probed> {
  const holds = probedLength(run);
  run.waiting?.('a probe of the policies, which cannot be read');
  await tryAt(node, run, signal, (session) => probe(session, run, holds, signal));
  run.log(`the policies cannot be read; a probe found that the queue can hold ${holds} messages`);
  return { holds, isCanaryAlive: (inTime) => at(node, inTime, (session) => holdsMessage(session, canaryOf(run))) };
}
