import type { Message } from 'amqplib';
import { defineClient, failed, type ClientAdapter, type Node, type Run } from '../../src/internal.js';
import { Connection, type Broker, type AmqpSession } from './connection.js';
import { isMirrored } from './rabbitmq-options.js';

export const QUEUE = 'faultline';
/** The maximum number of messages that one drain takes. */
export const BATCH = 500;
/** How long a drain waits for its batch, in milliseconds. */
const FILL_MS = 800;
/** How often a drain looks for messages, and the pause in between, in milliseconds. */
const LOOKS = 4;
const WAIT_MS = 200;

interface Consumer {
  readonly connection: Connection;
  readonly run: Run;
  readonly queue: string;
  /** The message of the last dequeue. Its delivery tag means something only in that session. */
  held?: { readonly session: AmqpSession; readonly message: Message } | undefined;
}

/** Creates the clients for the `queue` workload. They use only AMQP, at the address that `brokerOf` returns. */
export function rabbitmqClients(
  brokerOf: (node: Node) => Broker | Promise<Broker>,
  queueOf: (run: Run) => string = () => QUEUE,
): ClientAdapter {
  return defineClient({
    routes: false,
    connect: async ({ node }, run, signal): Promise<Consumer> => {
      const connection = new Connection(() => brokerOf(node));
      await connection.open(signal);
      return { connection, run, queue: queueOf(run) };
    },
    operations: {
      enqueue: ({ connection, queue }, { value }, signal) =>
        connection.use(signal, (session) => publish(session, queue, value)),
      dequeue: (consumer, _, signal) =>
        consumer.connection.use(signal, async (session) => {
          const message = await session.channel.get(consumer.queue);
          consumer.held = message === false ? undefined : { session, message };
          return message === false ? null : elementOf(message);
        }),
      ack: (consumer, { value }, signal) => settle(consumer, 'ack', value, signal),
      nack: (consumer, { value }, signal) => settle(consumer, 'nack', value, signal),
      drain: (consumer, _, signal) => consumer.connection.use(signal, (session) => drain(session, consumer, signal)),
    },
    // If they throw, they have removed nothing: a drain acknowledges as its last step, without waiting.
    readOnly: ['dequeue', 'drain'],
    close: ({ connection }) => connection.close(),
    setup: async (run, signal) => {
      const connection = new Connection(() => brokerOf(run.cluster.nodes[0] as Node));
      await connection.use(signal, (session) => declare(session, queueOf(run), run));
      connection.close();
    },
  });
}

export async function declare({ model, channel }: AmqpSession, queue: string, run: Run): Promise<void> {
  const quorum = {
    'x-queue-type': 'quorum',
    'x-quorum-initial-group-size': run.cluster.nodes.length,
    // By default, RabbitMQ 4 drops a message after 20 redeliveries.
    ...(model.connection.serverProperties.version.startsWith('3.') ? {} : { 'x-delivery-limit': 1e9 }),
  };
  const type = isMirrored(run.systemOptions) ? { 'x-queue-type': 'classic' } : quorum;
  // These overrule a policy that would pass dropped messages on to the user's queues.
  const deadLetters = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': `${queue}-none` };
  await channel.assertQueue(queue, { durable: true, arguments: { ...type, ...deadLetters } });
}

/** Publishes a persistent message and waits for its confirmation. After a nack, the queue may still have it. */
function publish({ channel }: AmqpSession, queue: string, element: unknown): Promise<void> {
  return new Promise((resolve, reject) => {
    // The server also confirms a message that reached no queue, but returns it first.
    const returned = (): void => reject(failed('unroutable', 'the server routed the message to no queue'));
    channel.once('return', returned);
    channel.sendToQueue(queue, Buffer.from(String(element)), { persistent: true, mandatory: true }, (error) => {
      channel.off('return', returned);
      if (error === null) resolve();
      else reject(error as Error);
    });
  });
}

/**
 * AMQP answers neither call, so success means that the node has read it: it has answered a later call on the channel.
 * No client can learn whether the queue has stored it. A nack requeues the message.
 */
async function settle(consumer: Consumer, how: 'ack' | 'nack', element: unknown, signal: AbortSignal): Promise<void> {
  const { connection, held } = consumer;
  if (held === undefined || held.session !== connection.current || elementOf(held.message) !== element)
    throw failed('not-held', 'the connection that got the message is closed');
  consumer.held = undefined;
  await connection.use(signal, ({ channel }) => {
    channel[how](held.message);
    return channel.prefetch(0);
  });
}

/** Takes some messages. Returns none only if the queue is empty and unused both before and after a wait. */
async function drain(session: AmqpSession, { queue, run }: Consumer, signal: AbortSignal): Promise<readonly unknown[]> {
  let wasIdle = false;
  for (let look = 0; look < LOOKS; look++) {
    if (look > 0) await run.clock.sleep(WAIT_MS, signal);
    const { messageCount, consumerCount } = await session.channel.checkQueue(queue);
    const share = Math.min(BATCH, Math.floor(messageCount / run.concurrency));
    const batch = share > 1 ? await consume(session, queue, share, () => run.clock.sleep(FILL_MS, signal)) : [];
    if (batch.length > 0) return batch;
    // The counts may be stale, but a get goes through the queue's leader.
    const message = await session.channel.get(queue);
    if (message !== false) {
      session.channel.ack(message);
      return [elementOf(message)];
    }
    const isIdle = messageCount === 0 && consumerCount === 0;
    if (isIdle && wasIdle) return [];
    wasIdle = isIdle;
  }
  throw failed('in-use', 'other consumers may still hold unacknowledged messages');
}

/**
 * Asks for no more messages than are likely to come. One that is still on its way at the end goes back unseen, and
 * would look overtaken. Uses a separate channel, because closing it requeues such messages.
 */
async function consume(
  { model }: AmqpSession,
  queue: string,
  count: number,
  giveUp: () => Promise<void>,
): Promise<readonly unknown[]> {
  const messages: Message[] = [];
  const channel = await model.createChannel();
  // The next call on a broken channel throws.
  channel.on('error', () => undefined);
  await channel.prefetch(count);
  let onFull = (): void => undefined;
  const full = new Promise<void>((resolve) => (onFull = resolve));
  const { consumerTag } = await channel.consume(queue, (message) => {
    if (message !== null && messages.push(message) >= count) onFull();
  });
  await Promise.race([full, giveUp()]);
  // Otherwise the acknowledgment would fetch the next batch, whose return counts toward a delivery limit.
  await channel.cancel(consumerTag);
  const last = messages.at(-1);
  if (last !== undefined) channel.ack(last, true);
  channel.close().catch(() => undefined);
  return messages.map(elementOf);
}

/** Returns a damaged body as text, so that the checker reports it. */
function elementOf({ content }: Message): number | string {
  const text = content.toString();
  return /^-?\d{1,10}$/.test(text) ? Number(text) : text;
}
