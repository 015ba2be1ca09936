import type { Clock, Key } from '../../src/internal.js';
import type { NatsConnection } from './connection.js';
import {
  CONSUMER_TTL_NS,
  createReader,
  Durable,
  pull,
  removeReader,
  requireInTurn,
  type Delivery,
} from './consumer.js';
import { purge } from './stream.js';

const POLL_BATCH = 1000;
/** How long one `consume` goes on taking records. */
const CONSUME_NS = 50e6;

type Records = readonly (readonly [offset: number, value: unknown])[];

/** A consumer that has delivered everything below `offset`, in `serial` deliveries. */
interface Reader {
  readonly name: string;
  readonly offset: number;
  readonly serial: number;
  /** When it was created, or last delivered something. */
  readonly since: number;
}

/** One client's view of a log. Each partition is a subject, and an offset is a sequence number of the whole stream. */
export class NatsLog {
  readonly #readers = new Map<Key | undefined, Reader>();
  readonly #groups = new Map<string, Durable>();

  constructor(
    private readonly nats: NatsConnection,
    private readonly clock: Clock,
  ) {}

  /** Returns the next records from an offset on. A reader that has failed or lost a delivery is never used again. */
  async poll(key: Key | undefined, offset: number, signal: AbortSignal): Promise<Records> {
    const { name, serial, since } = await this.#takeReader(key, offset, signal);
    const deliveries = await pull(this.nats, name, POLL_BATCH, signal);
    requireInTurn(deliveries, serial);
    // A replica that has not reached the offset yet starts the consumer at its own end.
    const fromOffset = deliveries.filter(({ sequence }) => sequence >= offset);
    this.#readers.set(key, {
      name,
      offset: (fromOffset.at(-1)?.sequence ?? offset - 1) + 1,
      serial: serial + deliveries.length,
      since: deliveries.length > 0 ? this.clock.now() : since,
    });
    return recordsOf(fromOffset);
  }

  /** Discards the records of a partition below an offset. */
  async trim(key: Key | undefined, offset: number, signal: AbortSignal): Promise<void> {
    // Nothing lies below the first sequence number.
    if (offset <= 1) return;
    await purge(this.nats, key, signal, offset);
  }

  /**
   * A group has one record in flight at a time. With more, it would read past a record that awaits redelivery, and at
   * the end of a run that would look like a skip.
   */
  group(key: Key | undefined, group: string): Durable {
    const name = `${group}-${key}`;
    const durable = this.#groups.get(name) ?? new Durable(this.nats, name, key, 1);
    this.#groups.set(name, durable);
    return durable;
  }

  /** Takes and acknowledges the group's next records. Once it has one, it returns it whatever happens. */
  async consume(key: Key | undefined, group: string, signal: AbortSignal): Promise<Records> {
    const taken: Delivery[] = [];
    const end = this.clock.now() + CONSUME_NS;
    try {
      do {
        const [delivery] = await this.group(key, group).pull(1, signal);
        if (delivery === undefined) break;
        taken.push(delivery);
        await this.nats.request(delivery.reply, '+ACK', signal);
      } while (taken.at(-1)?.pending !== 0 && this.clock.now() < end);
    } catch (error) {
      if (taken.length === 0) throw error;
    }
    return recordsOf(taken);
  }

  /** Replaces a silent reader too: the server may have removed it, or its last deliveries may have been lost. */
  async #takeReader(key: Key | undefined, offset: number, signal: AbortSignal): Promise<Reader> {
    const reader = this.#readers.get(key);
    this.#readers.delete(key);
    if (reader?.offset === offset && this.clock.now() - reader.since < CONSUMER_TTL_NS / 2) return reader;
    const { name } = await createReader(this.nats, key, offset, signal);
    if (reader !== undefined) removeReader(this.nats, reader.name, signal);
    return { name, offset, serial: 0, since: this.clock.now() };
  }
}

function recordsOf(deliveries: readonly Delivery[]): Records {
  return deliveries.map(({ sequence, value }) => [sequence, value]);
}
