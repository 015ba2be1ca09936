import { setMaxListeners } from 'node:events';
import { z } from 'zod';
import { failed, FaultlineError, messageOf, type Clock } from '../../src/internal.js';
import type { NatsConnection } from './connection.js';
import { Durable, notRead } from './consumer.js';
import { ask, publish } from './stream.js';

/** The name of the queue's subject, and of its consumer. */
const QUEUE = 'queue';
const DRAIN_BATCH = 200;
/** How long a drain pauses if all remaining messages await acknowledgment. */
const PAUSE_MS = 200;

const streamSchema = z.object({ state: z.object({ messages: z.number(), last_seq: z.number() }) });
const position = z.object({ stream_seq: z.number() });
const consumerSchema = z.object({ num_ack_pending: z.number(), delivered: position, ack_floor: position });

/** One client's view of a work-queue stream. The server confirms every acknowledgment. */
export class NatsQueue {
  readonly consumer: Durable;
  /** The reply subjects of the elements that this client holds. */
  readonly #held = new Map<unknown, string>();
  /** The sequence number that the search for lost acknowledgments has reached. */
  #searchedUpTo = 0;

  constructor(
    private readonly nats: NatsConnection,
    private readonly clock: Clock,
  ) {
    this.consumer = new Durable(nats, QUEUE, QUEUE, -1);
  }

  enqueue(element: unknown, signal: AbortSignal): Promise<number> {
    return publish(this.nats, QUEUE, element, signal);
  }

  async dequeue(signal: AbortSignal): Promise<unknown> {
    const [delivery] = await this.consumer.pull(1, signal);
    if (delivery === undefined) return null;
    this.#held.set(delivery.value, delivery.reply);
    return delivery.value;
  }

  async settle(element: unknown, answer: '+ACK' | '-NAK', signal: AbortSignal): Promise<void> {
    const reply = this.#held.get(element);
    if (reply === undefined) throw failed('not-held', 'this client does not hold the message');
    this.#held.delete(element);
    await this.nats.request(reply, answer, signal);
  }

  /** Takes and acknowledges some messages. Returns none only if none is left or awaits redelivery. */
  async drain(signal: AbortSignal): Promise<readonly unknown[]> {
    if (await this.#isEmpty(signal).catch(notRead)) return [];
    // A pull alone removes nothing. If its outcome stayed unknown, it would excuse any number of lost messages.
    const deliveries = await this.consumer.pull(DRAIN_BATCH, signal).catch(notRead);
    setMaxListeners(2 * DRAIN_BATCH, signal);
    if (deliveries.length === 0) {
      await this.#repeatLostAcknowledgments(signal).catch(() => undefined);
      await this.clock.sleep(PAUSE_MS, signal).catch(() => undefined);
      throw failed('in-use', 'the remaining messages await acknowledgment or redelivery');
    }
    await Promise.all(deliveries.map(({ reply }) => this.nats.request(reply, '+ACK', signal))).catch(
      (cause: unknown) => {
        // Even if this acknowledgment has definitely failed, others may have arrived.
        throw new FaultlineError('not-confirmed', `an acknowledgment was not confirmed: ${messageOf(cause)}`, {
          cause,
        });
      },
    );
    return deliveries.map(({ value }) => value);
  }

  /**
   * An acknowledgment removes the message from the stream and from the consumer's list. After a kill, NATS 2.9 may
   * remember only the first step. The consumer then waits forever for a message that it cannot deliver again.
   * It does not say which, and its ack floor can be stuck far below, so each call searches one more batch above that.
   */
  async #repeatLostAcknowledgments(signal: AbortSignal): Promise<void> {
    const consumer = consumerSchema.parse(await this.consumer.state(signal));
    if (consumer.num_ack_pending === 0) return;
    // If the stream has lost its end, new messages may yet get the numbers beyond it.
    const last = Math.min(consumer.delivered.stream_seq, (await this.#streamState(signal)).last_seq);
    if (this.#searchedUpTo >= last) this.#searchedUpTo = 0;
    const after = Math.max(this.#searchedUpTo, consumer.ack_floor.stream_seq);
    const batch = Array.from({ length: Math.min(DRAIN_BATCH, last - after) }, (_, i) => after + i + 1);
    await Promise.all(batch.map((sequence) => this.#acknowledgeIfRemoved(sequence, signal)));
    this.#searchedUpTo = after + batch.length;
  }

  /** This hides no loss, because the history records neither a delivery nor an acknowledgment. */
  async #acknowledgeIfRemoved(seq: number, signal: AbortSignal): Promise<void> {
    const { stream } = this.nats;
    const { message } = await ask(this.nats, `STREAM.MSG.GET.${stream}`, { seq }, signal);
    if (message === undefined) await this.nats.request(`$JS.ACK.${stream}.${QUEUE}.1.${seq}.0.0.0`, '+ACK', signal);
  }

  /** The consumer's own count of pending messages would not do, because its replica may lag behind the stream. */
  async #isEmpty(signal: AbortSignal): Promise<boolean> {
    const state = await this.#streamState(signal);
    if (state.messages === 0) return true;
    const consumer = consumerSchema.parse(await this.consumer.state(signal));
    return consumer.num_ack_pending === 0 && consumer.delivered.stream_seq >= state.last_seq;
  }

  async #streamState(signal: AbortSignal): Promise<z.infer<typeof streamSchema>['state']> {
    return streamSchema.parse(await ask(this.nats, `STREAM.INFO.${this.nats.stream}`, {}, signal)).state;
  }
}
