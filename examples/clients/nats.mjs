// A faultline client for NATS JetStream. A key is a subject, and its value is the last message.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';
import { clearTimeout, setTimeout } from 'node:timers';

const NO_MESSAGE = 10037;
const WRONG_SEQUENCE = 10071;

export async function setup(db) {
  const stream = { name: 'faultline', subjects: ['faultline.>'], num_replicas: db.isClustered ? 3 : 1 };
  await db.request('$JS.API.STREAM.CREATE.faultline', stream);
}

// A deposed leader may return an old message. Republishing it on the condition that it is the last one rules that out.
export async function read(db, key) {
  for (;;) {
    const query = { last_by_subj: `faultline.${key}` };
    const { message } = await db.request('$JS.API.STREAM.MSG.GET.faultline', query, { allow: NO_MESSAGE });
    const value = message ? JSON.parse(Buffer.from(message.data, 'base64')) : null;
    const header = `Nats-Expected-Last-Subject-Sequence: ${message?.seq ?? 0}`;
    const { error } = await db.request(`faultline.${key}`, value, { header, allow: WRONG_SEQUENCE });
    if (!error) return value;
  }
}

export const write = (db, key, value) => db.request(`faultline.${key}`, value);
export const remove = (db, key) => db.request('$JS.API.STREAM.PURGE.faultline', { filter: `faultline.${key}` });

// A minimal driver: one JSON request at a time. `env` is the environment of the node's service.
export async function connect({ host, port, env }) {
  const socket = createConnection({ host, port });
  await once(socket, 'connect');
  const lines = createInterface({ input: socket, crlfDelay: Infinity })[Symbol.asyncIterator]();
  async function lineWith(prefix) {
    for (;;) {
      const { done, value } = await lines.next();
      if (done || /^(-ERR|NATS\/1.0 503)/.test(value)) throw new Error(value ?? 'the connection was closed');
      if (value === 'PING') socket.write('PONG\r\n');
      if (value.startsWith(prefix)) return value.slice(prefix.length);
    }
  }
  const { cluster } = JSON.parse(await lineWith('INFO '));
  const inbox = `_INBOX.${randomUUID()}`;
  const login = { user: env.NATS_USER, pass: env.NATS_PASSWORD, auth_token: env.NATS_TOKEN };
  const options = { ...login, verbose: false, headers: true, no_responders: true };
  socket.write(`CONNECT ${JSON.stringify(options)}\r\nSUB ${inbox}.* 1\r\n`);
  let requests = 0;
  async function request(subject, body, { header, allow } = {}) {
    const replyTo = `${inbox}.${++requests}`;
    const head = header ? `NATS/1.0\r\n${header}\r\n\r\n` : '';
    const payload = head + JSON.stringify(body);
    const verb = header ? `HPUB ${subject} ${replyTo} ${head.length}` : `PUB ${subject} ${replyTo}`;
    socket.write(`${verb} ${Buffer.byteLength(payload)}\r\n${payload}\r\n`);
    // Without a leader, nobody answers.
    const timer = setTimeout(() => socket.destroy(new Error('no reply')), 5000).unref();
    await lineWith(`MSG ${replyTo} `).finally(() => clearTimeout(timer));
    const reply = JSON.parse(await lineWith(''));
    if (reply.error && (!allow || reply.error.err_code !== allow)) throw new Error(reply.error.description);
    return reply;
  }
  return { request, isClustered: cluster !== undefined, close: () => socket.destroy() };
}
