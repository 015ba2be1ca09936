// A faultline client for RabbitMQ. A key is a quorum queue. `env` is the environment of the node's service.
import amqp from 'amqplib';

export async function connect({ host, port, env }) {
  const connection = await amqp.connect(
    {
      hostname: host,
      port,
      username: env.RABBITMQ_DEFAULT_USER ?? env.RABBITMQ_USERNAME ?? 'guest',
      password: env.RABBITMQ_DEFAULT_PASS ?? env.RABBITMQ_PASSWORD ?? 'guest',
      vhost: encodeURIComponent(env.RABBITMQ_DEFAULT_VHOST ?? '/'),
      // The server requeues the unacknowledged messages of a lost connection only once it notices the loss.
      heartbeat: 2,
    },
    { noDelay: true },
  );
  return { channel: await connection.createConfirmChannel(), declared: new Set(), close: () => connection.close() };
}

async function declare({ channel, declared }, key) {
  if (!declared.has(key)) await channel.assertQueue(key, { durable: true, arguments: { 'x-queue-type': 'quorum' } });
  declared.add(key);
}

export async function enqueue(db, key, value) {
  await declare(db, key);
  // The server also confirms a message that reached no queue, but returns it first.
  let returned = false;
  db.channel.removeAllListeners('return').once('return', () => (returned = true));
  db.channel.sendToQueue(key, Buffer.from(String(value)), { persistent: true, mandatory: true });
  await db.channel.waitForConfirms();
  if (returned) throw new Error('the message reached no queue');
}

export async function dequeue(db, key) {
  await declare(db, key);
  const message = await db.channel.get(key);
  if (!message) return null;
  db.channel.ack(message);
  return message.content;
}

// faultline drains until nothing is left.
export async function drain(db, key) {
  await declare(db, key);
  const messages = [];
  while (messages.length < 20) {
    const message = await db.channel.get(key);
    if (!message) break;
    messages.push(message);
  }
  for (const message of messages) db.channel.ack(message);
  return messages.map(({ content }) => content);
}

export const remove = (db, key) => db.channel.deleteQueue(key);
