import { labelOf, opErrorOf, type Call, type Client, type Node, type Outcome } from '../../src/internal.js';
import type { Broker } from './brokers.js';
import { isKafkaError, KafkaError, Link } from './link.js';
import { fetch, metadata, produce } from './requests.js';
import { partitionOf } from './topic.js';

/**
 * The errors that a broker gives only before it appends a record. `not-leader-or-follower` is not among them: a leader
 * also gives it if it is deposed while it waits for its followers, which may have the record by then.
 */
const REFUSALS = [
  'not-enough-replicas',
  'unknown-topic-or-partition',
  'topic-authorization-failed',
  'invalid-timestamp',
  'invalid-record',
  'corrupt-message',
];

export interface ClientSettings {
  readonly topic: string;
  readonly brokers: readonly Broker[];
  readonly waitsForAll: boolean;
}

/**
 * Asks its own broker for a partition's leader, and then stays with that leader until a call fails, as Kafka's clients
 * do. So the clients of a broker that is cut off keep writing to it.
 */
export class KafkaClient implements Client {
  readonly #links = new Map<Node, Link>();
  /** By partition. */
  readonly #leaders = new Map<number, Node>();

  constructor(
    private readonly home: Node,
    private readonly settings: ClientSettings,
  ) {}

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    const partition = partitionOf(call.key);
    let link: Link;
    try {
      link = this.#linkTo(this.#leaders.get(partition) ?? (await this.#findLeader(partition, signal)));
      await link.connect(signal);
    } catch (error) {
      this.#leaders.delete(partition);
      return { type: 'fail', error: opErrorOf(error) };
    }
    const node = link.node.name;
    try {
      return { type: 'ok', value: await this.#perform(call, partition, link, signal), node };
    } catch (error) {
      this.#leaders.delete(partition);
      const hasNoEffect = call.f === 'poll' || isKafkaError(error, ...REFUSALS);
      return { type: hasNoEffect ? 'fail' : 'info', error: opErrorOf(error), node };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const link of this.#links.values()) link[Symbol.dispose]();
  }

  #perform({ f, value }: Call, partition: number, link: Link, signal: AbortSignal): Promise<unknown> {
    const { topic, waitsForAll } = this.settings;
    if (f === 'send') return link.ask(produce(topic, partition, value, waitsForAll ? -1 : 1), signal);
    return link.ask(fetch(topic, partition, Number(value)), signal).catch((error: unknown) => {
      // No record expires, so the offset is beyond the end.
      if (isKafkaError(error, 'offset-out-of-range')) return [];
      throw error;
    });
  }

  async #findLeader(partition: number, signal: AbortSignal): Promise<Node> {
    const { topic, brokers } = this.settings;
    const { partitions } = await this.#linkTo(this.home).ask(metadata(topic), signal);
    const state = partitions.find(({ partitionIndex }) => partitionIndex === partition);
    const leader = brokers.find(({ id }) => id === state?.leaderId)?.node;
    if (leader === undefined)
      throw new KafkaError('no-leader', `${labelOf(this.home)} knows no leader of partition ${partition}`);
    this.#leaders.set(partition, leader);
    return leader;
  }

  #linkTo(node: Node): Link {
    const link = this.#links.get(node) ?? new Link(node);
    this.#links.set(node, link);
    return link;
  }
}
