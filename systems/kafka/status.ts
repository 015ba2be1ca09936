/** Each partition is a group of its replicas, and the controllers are another. Every node tells its own view. */
import { LOG_PARTITIONS, type GroupStatus, type Node, type NodeStatus } from '../../src/internal.js';
import { isContainer } from '../deployed.js';
import type { Broker } from './brokers.js';
import { isKafkaError, Link } from './link.js';
import { activeController, metadata, type Metadata, type PartitionState } from './requests.js';

const CONTROLLERS = 'controllers';

type Views = Readonly<Record<string, GroupStatus>>;

export class ClusterView implements Disposable {
  readonly #toBrokers = new Map<Node, Link>();
  readonly #toControllers = new Map<Node, Link>();

  constructor(
    private readonly brokers: readonly Broker[],
    private readonly topic: string,
    private readonly isKraft: boolean,
  ) {
    for (const { node } of brokers) this.#toBrokers.set(node, new Link(node));
  }

  /** Call it before any fault. A listener that demands TLS or a login gives no answer, and is not asked again. */
  async findControllers(nodes: readonly Node[], signal: AbortSignal): Promise<void> {
    const attempts = (this.isKraft ? nodes : []).map(async (node) => {
      const link = controllerLink(node, this.#brokerAt(node));
      if (link === undefined) return;
      if ((await controllerViews(link, signal)) === undefined) link[Symbol.dispose]();
      else this.#toControllers.set(node, link);
    });
    await Promise.all(attempts);
  }

  async status(node: Node, signal: AbortSignal): Promise<NodeStatus | undefined> {
    const [asBroker, asController] = await Promise.all([
      this.#brokerViews(node, signal),
      controllerViews(this.#toControllers.get(node), signal),
    ]);
    return (asBroker ?? asController) && { groups: { ...asBroker, ...asController } };
  }

  [Symbol.dispose](): void {
    for (const link of [...this.#toBrokers.values(), ...this.#toControllers.values()]) link[Symbol.dispose]();
  }

  async #brokerViews(node: Node, signal: AbortSignal): Promise<Views | undefined> {
    const broker = this.#brokerAt(node);
    const cluster = await this.#toBrokers.get(node)?.ask(metadata(this.topic), signal);
    if (broker === undefined || cluster === undefined) return undefined;
    const views: Record<string, GroupStatus> = this.isKraft ? {} : this.#electedBroker(broker, cluster);
    for (const partition of cluster.partitions) {
      const name = LOG_PARTITIONS[partition.partitionIndex];
      if (name !== undefined && partition.replicaNodes.includes(broker.id))
        views[name] = this.#replicaView(broker, partition);
    }
    return views;
  }

  #replicaView(broker: Broker, { leaderId, leaderEpoch, isrNodes }: PartitionState): GroupStatus {
    return {
      ...this.#viewOf(broker, leaderId),
      ...(!isrNodes.includes(broker.id) && { role: 'replica out of sync' }),
      term: String(leaderEpoch),
      gauges: { inSync: isrNodes.length },
    };
  }

  /** With ZooKeeper, one of the brokers is the controller. */
  #electedBroker(broker: Broker, { controllerId }: Metadata): Views {
    return { [CONTROLLERS]: this.#viewOf(broker, controllerId) };
  }

  #viewOf(broker: Broker, leaderId: number): GroupStatus {
    const leader = this.brokers.find(({ id }) => id === leaderId)?.node.name;
    return { role: leaderId === broker.id ? 'leader' : 'follower', ...(leader !== undefined && { leader }) };
  }

  #brokerAt(node: Node): Broker | undefined {
    return this.brokers.find((broker) => broker.node === node);
  }
}

/** Returns undefined if the controller does not tell. That must not hide the node's partitions. */
async function controllerViews(link: Link | undefined, signal: AbortSignal): Promise<Views | undefined> {
  if (link === undefined) return undefined;
  try {
    const { leaderEpoch } = await link.ask(activeController, signal);
    return { [CONTROLLERS]: { role: 'leader', leader: link.node.name, term: String(leaderEpoch) } };
  } catch (error) {
    return isKafkaError(error, 'not-controller') ? { [CONTROLLERS]: { role: 'follower' } } : undefined;
  }
}

/**
 * Leads to a node's own controller, if it has one. A broker could forward the question, but during a failover it would
 * wait for the old controller.
 */
function controllerLink(node: Node, broker: Broker | undefined): Link | undefined {
  if (broker === undefined) return new Link(node);
  const { listeners = '', 'controller.listener.names': names = '' } = broker.configs;
  const prefix = `${names.split(',')[0]?.trim()}://`.toUpperCase();
  const listener = listeners.split(',').find((one) => one.trim().toUpperCase().startsWith(prefix));
  // At any other address than that of its container, the port may be another program's.
  const isDirect = isContainer(node) && node.instance?.hosts().includes(node.endpoint('client').host) === true;
  return listener !== undefined && isDirect ? new Link(node, Number(listener.split(':').at(-1))) : undefined;
}
