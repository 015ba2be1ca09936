// A client file for RabbitMQ's quorum queues and streams. See docs/guide/guarantees.md.
import amqp from 'amqplib';

export async function connect({ host, port, env }) {
  const login = { username: env.RABBITMQ_DEFAULT_USER, password: env.RABBITMQ_DEFAULT_PASS };
  // The broker redelivers the messages of a lost connection only once the heartbeats have stopped.
  const connection = await amqp.connect({ hostname: host, port, ...login, heartbeat: 2 }, { noDelay: true });
  const channel = await connection.createConfirmChannel();
  return { connection, channel, held: new Map(), reader: undefined };
}
export const close = (db) => db.connection.close();
export const remove = (db, key) => db.channel.deleteQueue(key);

const declare = (db, key, more) => db.channel.assertQueue(key, { durable: true, arguments: more });

async function publish({ channel }, key, value) {
  // The broker also confirms a message that reached no queue, but returns it first.
  let isReturned = false;
  channel.removeAllListeners('return').once('return', () => (isReturned = true));
  channel.sendToQueue(key, Buffer.from(String(value)), { persistent: true, mandatory: true });
  await channel.waitForConfirms();
  if (isReturned) throw new Error('the message reached no queue');
}

async function dequeue(db, key) {
  const message = await db.channel.get(key);
  if (!message) return null;
  const value = Number(message.content);
  db.held.set(value, message);
  return value;
}

// AMQP answers neither ack nor nack. The answer to the next request shows that the node has read it.
async function settle(db, how, value) {
  db.channel[how](db.held.get(value));
  db.held.delete(value);
  await db.channel.prefetch(0);
}

export const queue = {
  // By default, RabbitMQ 4 drops a message after 20 deliveries.
  create: (db, key) => declare(db, key, { 'x-queue-type': 'quorum', 'x-delivery-limit': 1e9 }),
  enqueue: publish,
  dequeue,
  ack: (db, key, value) => settle(db, 'ack', value),
  nack: (db, key, value) => settle(db, 'nack', value),
  async drain(db, key) {
    const messages = [];
    while (messages.length < 20) {
      const message = await db.channel.get(key);
      if (!message) break;
      messages.push(message);
    }
    // Acknowledge last, so that an error above takes nothing away.
    for (const message of messages) db.channel.ack(message);
    return messages.map(({ content }) => content);
  },
};

export const log = {
  create: (db, partition) => declare(db, partition, { 'x-queue-type': 'stream' }),
  // AMQP does not tell the offset of a record that was sent.
  send: publish,
  // The broker pushes records. A new channel and a new buffer keep those of the old position out.
  async assign(db, partition, offset) {
    await db.reader?.channel.close();
    const reader = { channel: await db.connection.createChannel(), messages: [] };
    await reader.channel.prefetch(500);
    const from = { arguments: { 'x-stream-offset': offset === 0 ? 'first' : offset } };
    await reader.channel.consume(partition, (message) => reader.messages.push(message), from);
    db.reader = reader;
  },
  async poll({ reader }) {
    // A round trip fails if the node is gone. Without it, a dead reader would look like an idle one.
    await reader.channel.prefetch(500);
    const messages = reader.messages.splice(0);
    if (messages.includes(null)) throw new Error('the broker has canceled the reader');
    for (const message of messages) reader.channel.ack(message);
    return messages.map(({ properties, content }) => [properties.headers['x-stream-offset'], content]);
  },
};
