import {
  defineDatabase,
  plural,
  type ClientAdapter,
  type DatabaseFacts,
  type DeployedSystem,
  type Node,
} from '../../src/internal.js';
import { firstBytes, namespaceOf } from '../deployed.js';
import { DAMAGE } from '../shared/databases.js';
import { brokersOf, type Broker } from './brokers.js';
import { KafkaClient } from './client.js';
import { KAFKA_HINTS } from './hints.js';
import type { Configs } from './requests.js';
import {
  adviceOf,
  conditionsOf,
  durabilityOf,
  MIN_IN_SYNC,
  OPTIONS,
  settingsSchema,
  UNCLEAN,
  UNSYNCED,
  USUAL_REPLICAS,
  type Settings,
} from './settings.js';
import { ClusterView } from './status.js';
import { create, remove, requireInSync, topicDefaults } from './topic.js';

/** ApiVersions in version 0, with the correlation ID "flin", so that the driver is loaded only for Kafka. */
const HELLO = '\0\0\0\x0a\0\x12\0\0flin\0\0';
const ANSWER = 'flin\0\0';
/** The controller looks for expired sessions only now and then, and the brokers must learn of its decision. */
const NOTICE_MS = 1000;
/** After a cut, a follower may wait 30 s for an answer that is lost before it connects again. */
const RECOVERY_MS = 60_000;
/** The default session of a broker, and the longest usual tick, to which ZooKeeper rounds its expiry up. */
const ZOOKEEPER = { sessionMs: 18_000, tickMs: 3000 };
const NO_RACES = 'the brokers report no candidates, so there is no election to steer';
const PRODUCTS = {
  kraft: 'Kafka with KRaft',
  zookeeper: 'Kafka with ZooKeeper',
  other: "A server with Kafka's protocol",
};
const CONTROLLER_MS = 5000;

/** What the clients of one run share. */
interface Session {
  readonly brokers: readonly Broker[];
  readonly topic: string;
  readonly view: ClusterView;
}

export const knownKafka = defineDatabase({
  ...KAFKA_HINTS,
  driver: '@platformatic/kafka',
  recognizes: async (endpoint, signal) => (await firstBytes(endpoint, HELLO, signal)).startsWith(ANSWER, 4),
  usuallySurvivesPower: () => false,
  inspect,
  system: ({ settings }) => systemOf(settingsSchema.parse(settings)),
});

async function inspect(nodes: readonly Node[], signal: AbortSignal): Promise<DatabaseFacts> {
  const brokers = await brokersOf(nodes, signal);
  const { configs } = brokers[0] as Broker;
  const defaults = await topicDefaults(brokers, signal);
  const controller = controllerOf(configs);
  const sessionMs = configs[controller === 'kraft' ? 'broker.session.timeout.ms' : 'zookeeper.session.timeout.ms'];
  const settings: Settings = {
    brokers: brokers.length,
    controller,
    deletesTopics: configs['delete.topic.enable'] !== 'false',
    ...(sessionMs !== undefined && { sessionMs: Number(sessionMs) }),
    // Each leader applies its own setting.
    minInSync: Math.min(...brokers.map((broker) => Number(broker.configs[MIN_IN_SYNC] ?? 1))),
    isUnclean: defaults[UNCLEAN] === 'true',
  };
  const product = `${PRODUCTS[controller]}, ${plural(brokers.length, 'broker')}`;
  return { summary: `${product}: the run checks that each confirmed record stays, once and in order.`, settings };
}

function controllerOf(configs: Configs): Settings['controller'] {
  if ((configs['process.roles'] ?? '') !== '') return 'kraft';
  return configs['zookeeper.connect'] === undefined ? 'other' : 'zookeeper';
}

function systemOf(settings: Settings): DeployedSystem {
  /** By each node of a run. */
  const sessions = new WeakMap<Node, Session>();
  const afterward = settings.deletesTopics ? 'deletes it afterward' : 'leaves it, because delete.topic.enable is false';
  return {
    client: clientsOf(settings, sessions),
    workloads: ['log'],
    options: OPTIONS,
    optionWorkloads: ['log'],
    // The clients send each record once.
    promise: () => 'exactly-once+fifo',
    footprint: (id) => `to a new topic, ${namespaceOf({ id })}, and ${afterward}`,
    status: async (node, _, signal) => sessions.get(node)?.view.status(node, signal),
    async complete(nodes, signal) {
      const session = sessions.get(nodes[0] as Node);
      if (session === undefined) await brokersOf(nodes, signal);
      else await requireInSync(session.brokers, session.topic, signal);
    },
    ...(settings.brokers === 1 && { failover: false }),
    recoveryMs: RECOVERY_MS,
    unbearable: DAMAGE,
    onlyIfNamed: { race: NO_RACES },
    ...(settings.controller !== 'other' && replicationOf(settings)),
    ...(settings.controller === 'zookeeper' && registrationOf(settings)),
  };
}

/**
 * A killed broker stays registered in ZooKeeper until its session expires, and exits if it starts before that. A
 * restart of ZooKeeper renews all sessions, so the wait alone cannot rule that exit out.
 */
function registrationOf({ sessionMs = ZOOKEEPER.sessionMs }: Settings): Partial<DeployedSystem> {
  return { restartDelayMs: sessionMs + ZOOKEEPER.tickMs, ignoredLogPatterns: ['NodeExistsException'] };
}

/** What follows from the way in which Kafka itself replicates. */
function replicationOf(settings: Settings): Partial<DeployedSystem> {
  const { brokers, sessionMs } = settings;
  return {
    conditions: ({ systemOptions }) => conditionsOf(durabilityOf(settings, systemOptions)),
    advice: (_, options) => adviceOf(durabilityOf(settings, options)),
    appointsLeaders: true,
    // Two brokers that are also the controllers cannot do without each other.
    ...(brokers >= USUAL_REPLICAS && { failover: true }),
    ...(brokers > 1 && sessionMs !== undefined && { detectionMs: sessionMs + NOTICE_MS }),
    survivesPower: () => UNSYNCED,
  };
}

function clientsOf(settings: Settings, sessions: WeakMap<Node, Session>): ClientAdapter {
  return {
    operations: ['send', 'poll'],
    readOnly: ['poll'],
    routes: () => true,
    async setup(run, signal) {
      const { nodes } = run.cluster;
      const brokers = await brokersOf(nodes, signal);
      const topic = namespaceOf(run);
      const view = new ClusterView(brokers, topic, settings.controller === 'kraft');
      const session = { brokers, topic, view };
      for (const node of nodes) sessions.set(node, session);
      await create(brokers, settings, run, signal);
      await view.findControllers(nodes, run.clock.within(CONTROLLER_MS, signal));
    },
    async open({ node }, run) {
      const session = sessions.get(node);
      if (session === undefined) throw new Error('the topic is not set up');
      return new KafkaClient(node, { ...session, ...durabilityOf(settings, run.systemOptions) });
    },
    async teardown(run) {
      const session = sessions.get(run.cluster.nodes[0] as Node);
      for (const node of run.cluster.nodes) sessions.delete(node);
      session?.view[Symbol.dispose]();
      if (session !== undefined && settings.deletesTopics) await remove(run);
    },
  };
}
