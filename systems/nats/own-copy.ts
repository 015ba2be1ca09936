import { failed, groupBy, isRecord, NO_REPLICA, NS_PER_MS, type Clock, type Key } from '../../src/internal.js';
import type { NatsConnection } from './connection.js';
import { createReaderAt, pull, removeReader, requireInTurn, type Delivery } from './consumer.js';
import { ask, subjectOf } from './stream.js';

const BATCH = 2000;
/** A copy that has been read serves all keys for this long. */
const FRESH_NS = 1000 * NS_PER_MS;

/** The messages that the client's own server has stored. */
export class OwnCopy {
  #bySubject: ReadonlyMap<string, readonly Delivery[]> = new Map();
  #readNs = -Infinity;

  constructor(
    private readonly nats: NatsConnection,
    private readonly clock: Clock,
  ) {}

  /** Returns the values of a key's messages in order, with null for an empty message. */
  async valuesOf(key: Key | undefined, signal: AbortSignal): Promise<readonly unknown[]> {
    if (this.clock.now() - this.#readNs > FRESH_NS) {
      this.#bySubject = groupBy(await this.#readAll(signal), ({ subject }) => subject);
      this.#readNs = this.clock.now();
    }
    return this.#bySubject.get(subjectOf(this.nats, key))?.map(({ value }) => value) ?? [];
  }

  async #readAll(signal: AbortSignal): Promise<readonly Delivery[]> {
    const name = await this.#createOwnReader(signal);
    const all: Delivery[] = [];
    for (;;) {
      const deliveries = await pull(this.nats, name, BATCH, signal);
      if (deliveries.length === 0) break;
      requireInTurn(deliveries, all.length);
      all.push(...deliveries);
    }
    removeReader(this.nats, name, signal);
    return all;
  }

  async #createOwnReader(signal: AbortSignal): Promise<string> {
    const { nats } = this;
    const { cluster } = await ask(nats, `STREAM.INFO.${nats.stream}`, {}, signal);
    const holders = holdersIn(cluster);
    if (holders === undefined) throw failed('no-leader', 'the stream has no leader');
    if (!holders.includes(nats.serverName)) throw failed(NO_REPLICA, 'this server has no replica of the stream');
    return await createReaderAt(nats, '*', nats.serverName, signal);
  }
}

/** The names of the servers that store a stream, if it has a leader. */
function holdersIn(cluster: unknown): readonly unknown[] | undefined {
  if (!isRecord(cluster) || typeof cluster['leader'] !== 'string') return undefined;
  const followers: readonly unknown[] = Array.isArray(cluster['replicas']) ? cluster['replicas'] : [];
  return [cluster['leader'], ...followers.filter(isRecord).map(({ name }) => name)];
}
