import { failed, FaultlineError, isShaped, isRecord, messageOf, type Key } from '../../src/internal.js';
import type { NatsConnection } from './connection.js';
import { ask, recordOf, subjectOf, valueIn } from './stream.js';
import type { Message } from './wire.js';

/** How long an abandoned consumer lasts before the server deletes it. */
export const CONSUMER_TTL_NS = 10e9;
/** How long a durable consumer waits for an acknowledgment before it delivers the message again. */
const ACK_WAIT_NS = 2e9;
/** How long a pull waits for its first message. With `no_wait` alone, a pull that is held back would never end. */
const PULL_WAIT_NS = 20e6;
/** A pull request for more messages than any test stream holds. `expires` is in nanoseconds. */
const EVERYTHING = { batch: 1_000_000, expires: 60e9 };
/** The statuses of a pull that has no more messages. */
const EXHAUSTED = [404, 408];
const NO_CONSUMER = '(10014)';

/** A message as a consumer delivers it. */
export interface Delivery {
  readonly subject: string;
  /** Its sequence number in the stream. */
  readonly sequence: number;
  /** Counts the consumer's deliveries from 1, so a gap shows that one did not arrive. */
  readonly serial: number;
  /** How many more messages the consumer has. */
  readonly pending: number;
  /** The subject for its acknowledgment. */
  readonly reply: string;
  readonly value: unknown;
}

/** Creates a consumer that one replica serves from its local copy, without acknowledgments. */
export async function createReader(
  nats: NatsConnection,
  key: Key | undefined,
  from: number,
  signal: AbortSignal,
): Promise<{ readonly name: string; readonly server: unknown }> {
  const config = {
    ...(from === 0 ? { deliver_policy: 'all' } : { deliver_policy: 'by_start_sequence', opt_start_seq: from }),
    ack_policy: 'none',
    replay_policy: 'instant',
    filter_subject: subjectOf(nats, key),
    num_replicas: 1,
    mem_storage: true,
    inactive_threshold: CONSUMER_TTL_NS,
  };
  const request = { stream_name: nats.stream, config };
  const { name, cluster } = await ask(nats, `CONSUMER.CREATE.${nats.stream}`, request, signal);
  return { name: String(name), server: isRecord(cluster) ? cluster['leader'] : undefined };
}

/** Does not wait, because the server also removes an unused reader by itself. */
export function removeReader(nats: NatsConnection, name: string, signal: AbortSignal): void {
  ask(nats, `CONSUMER.DELETE.${nats.stream}.${name}`, {}, signal).catch(() => undefined);
}

/** NATS places a reader on a random replica, so this creates readers until one is on the right server. */
export async function createReaderAt(nats: NatsConnection, key: Key | undefined, server: unknown, signal: AbortSignal) {
  for (;;) {
    const reader = await createReader(nats, key, 0, signal);
    if (reader.server === server) return reader.name;
    removeReader(nats, reader.name, signal);
  }
}

/** Returns a key's messages in order, up to the given sequence number, once a replica has them all. */
export async function messagesUpTo(
  nats: NatsConnection,
  key: Key | undefined,
  sequence: number,
  signal: AbortSignal,
): Promise<readonly unknown[]> {
  const { name, server } = await createReader(nats, key, 0, signal);
  const values = await valuesUpTo(nats, name, sequence, signal);
  if (values.length === 0 || !isShaped(key)) return values;
  // A replica that was behind may have delivered them before it applied their purge. By now, it has caught up.
  return await valuesUpTo(nats, await createReaderAt(nats, key, server, signal), sequence, signal);
}

async function valuesUpTo(nats: NatsConnection, name: string, sequence: number, signal: AbortSignal) {
  const messages = await nats.gather(
    `$JS.API.CONSUMER.MSG.NEXT.${nats.stream}.${name}`,
    JSON.stringify(EVERYTHING),
    (message) => message.status !== undefined || deliveryOf(message).sequence >= sequence,
    signal,
  );
  removeReader(nats, name, signal);
  const status = messages.at(-1)?.status;
  if (status !== undefined) throw ended(status);
  requireInTurn(messages.map(deliveryOf), 0);
  return messages.flatMap(({ body }) => (body === '' ? [] : [valueIn(body)]));
}

/**
 * Fails an operation unless its deliveries directly follow the one with this serial number. A broken route between two
 * servers drops deliveries silently, and the sequence numbers of a subject have gaps anyway.
 */
export function requireInTurn(deliveries: readonly Delivery[], serial: number): void {
  if (deliveries.some((delivery, i) => delivery.serial !== serial + i + 1))
    throw failed('delivery-lost', 'the consumer has restarted, or one of its deliveries did not arrive');
}

/** Returns up to `batch` messages that a consumer has ready. */
export async function pull(
  nats: NatsConnection,
  name: string,
  batch: number,
  signal: AbortSignal,
): Promise<readonly Delivery[]> {
  let count = 0;
  const messages = await nats.gather(
    `$JS.API.CONSUMER.MSG.NEXT.${nats.stream}.${name}`,
    JSON.stringify({ batch, no_wait: true, expires: PULL_WAIT_NS }),
    ({ status }) => status !== undefined || ++count === batch,
    signal,
  );
  const status = messages[0]?.status;
  if (status !== undefined && !EXHAUSTED.includes(status)) throw ended(status);
  return messages.slice(0, count).map(deliveryOf);
}

/** A replicated consumer that clients share. It delivers each message until one of them acknowledges it. */
export class Durable {
  #exists = false;

  constructor(
    private readonly nats: NatsConnection,
    private readonly name: string,
    private readonly key: Key | undefined,
    /** How many messages may await acknowledgment at a time, or -1 for any number. */
    private readonly window: number,
  ) {}

  /** Returns the consumer's state. Creates the consumer if it is new, or if a power failure has destroyed it. */
  async state(signal: AbortSignal): ReturnType<typeof ask> {
    const { nats, name } = this;
    const config = {
      durable_name: name,
      deliver_policy: 'all',
      ack_policy: 'explicit',
      ack_wait: ACK_WAIT_NS,
      max_ack_pending: this.window,
      filter_subject: subjectOf(nats, this.key),
    };
    return ask(nats, `CONSUMER.INFO.${nats.stream}.${name}`, {}, signal).catch((error: unknown) => {
      if (!messageOf(error).endsWith(NO_CONSUMER)) throw error;
      return ask(nats, `CONSUMER.CREATE.${nats.stream}.${name}`, { stream_name: nats.stream, config }, signal);
    });
  }

  async join(signal: AbortSignal): Promise<void> {
    await this.state(signal).catch(notRead);
    this.#exists = true;
  }

  async pull(batch: number, signal: AbortSignal): Promise<readonly Delivery[]> {
    if (!this.#exists) await this.join(signal);
    return pull(this.nats, this.name, batch, signal).catch((error: unknown) => {
      this.#exists = false;
      throw error;
    });
  }
}

/** Fails an operation whose first request has failed, which only asks. */
export function notRead(error: unknown): never {
  throw failed('not-read', messageOf(error));
}

/**
 * Reads the reply subject, `$JS.ACK.<stream>.<consumer>.<attempt>.<sequence>.<serial>.<time>.<pending>`. The longer
 * form of `js_ack_fc_v2` has a domain and an account before the stream.
 */
function deliveryOf(message: Message): Delivery {
  const { subject, reply = '' } = message;
  const tokens = reply.split('.');
  const [sequence = NaN, serial = NaN, , pending = NaN] = tokens.slice(tokens.length > 9 ? 7 : 5).map(Number);
  return { subject, sequence, serial, pending, reply, value: recordOf(message) };
}

function ended(status: number): FaultlineError {
  return new FaultlineError('nats-error', `the consumer ended with status ${status}`);
}
