/** Finds out which broker each node is. Advertised addresses cannot tell, because they may lead elsewhere. */
import { labelOf, plural, type Node } from '../../src/internal.js';
import { refusal, unrelated, withClients } from '../deployed.js';
import { isKafkaError, Link } from './link.js';
import { brokerConfigs, metadata, needsLogin, unknownRequests, type Configs, type Metadata } from './requests.js';
import { USUAL_REPLICAS } from './settings.js';

export interface Broker {
  readonly node: Node;
  readonly id: number;
  readonly configs: Configs;
  /** What it knew of the cluster when it was asked. */
  readonly cluster: Metadata;
}

const CONFIGS = [
  'process.roles',
  'listeners',
  'controller.listener.names',
  'min.insync.replicas',
  'broker.session.timeout.ms',
  'delete.topic.enable',
  'zookeeper.connect',
  'zookeeper.session.timeout.ms',
];
const USE_CLIENT = 'Write a client with your own driver. To start one, run faultline init compose other.';

/** Returns the brokers among the nodes. Rejects until they have all joined one cluster. */
export async function brokersOf(nodes: readonly Node[], signal: AbortSignal): Promise<readonly Broker[]> {
  const members = withClients(nodes);
  const brokers = await Promise.all(members.map((node) => identify(node, signal)));
  if (new Set(brokers.map(({ cluster }) => cluster.clusterId)).size > 1)
    throw unrelated(members, 'their cluster IDs differ');
  if (new Set(brokers.map(({ id }) => id)).size < brokers.length)
    throw unrelated(members, 'two of them are the same broker');
  for (const { node, cluster } of brokers) {
    const missing = brokers.find(({ id }) => !cluster.brokers.some(({ nodeId }) => nodeId === id));
    if (missing !== undefined) throw new Error(`${labelOf(node)} does not know ${labelOf(missing.node)} yet`);
  }
  requireEnough(brokers);
  return brokers;
}

/** One bootstrap address is enough for other clients. Here it would give a topic without replicas. */
function requireEnough(brokers: readonly Broker[]): void {
  const all = brokers[0]?.cluster.brokers ?? [];
  if (brokers.length >= Math.min(USUAL_REPLICAS, all.length)) return;
  const addresses = all.map(({ host, port }) => `${host}:${port}`).join(',');
  throw refusal(
    `the cluster has ${plural(all.length, 'broker')}, but the test would have only ${brokers.length}`,
    `faultline connects only to the brokers that you name with --at or --service. They advertise ${addresses}.`,
  );
}

async function identify(node: Node, signal: AbortSignal): Promise<Broker> {
  using link = new Link(node);
  await requireUsable(link, signal);
  const cluster = await link.ask(metadata(), signal);
  for (const { nodeId: id } of cluster.brokers) {
    const configs = await configsIfOwn(link, id, signal);
    if (configs !== undefined) return { node, id, configs, cluster };
  }
  throw new Error(`${labelOf(node)} has not joined its cluster yet`);
}

async function requireUsable(link: Link, signal: AbortSignal): Promise<void> {
  const label = labelOf(link.node);
  const unknown = await link.ask(unknownRequests, signal);
  if (unknown.some((request) => request.startsWith('Produce ')))
    throw refusal(`${label} takes no records at this port`, "It may be a controller's. Name a broker's listener.");
  if (unknown.length > 0)
    throw refusal(`${label} does not know ${unknown.join(', ')}, as Kafka does since 2.8`, USE_CLIENT);
  if (await link.ask(needsLogin, signal))
    throw refusal(`${label} requires a SASL login, which the bundled client cannot do`, USE_CLIENT);
}

async function configsIfOwn(link: Link, id: number, signal: AbortSignal): Promise<Configs | undefined> {
  try {
    return await link.ask(brokerConfigs(id, CONFIGS), signal);
  } catch (error) {
    if (isKafkaError(error, 'invalid-request')) return undefined;
    if (!isKafkaError(error, 'cluster-authorization-failed')) throw error;
    const hint = `Allow DescribeConfigs on the cluster. Or: ${USE_CLIENT}`;
    throw refusal(`${labelOf(link.node)} does not show its settings`, hint);
  }
}
