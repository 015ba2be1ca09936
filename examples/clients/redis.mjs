// A faultline client for Redis and Valkey, with or without Sentinel. `env` is the environment of the node's service.
// If you switch to ioredis, set `autoResendUnfulfilledCommands: false`: a repeated write makes Redis look wrong.
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';

const CAS = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[2]) return 1";
const isSentinel = ({ service, port }) => service.includes('sentinel') || port === 26379;
const passwordOf = ({ env, argv }) =>
  env.REDISCLI_AUTH ??
  env.REDIS_PASSWORD ??
  env.VALKEY_PASSWORD ??
  /--requirepass "?([^\s"]+)/.exec(argv.join(' '))?.[1];

export const connect = (node) => open(node, passwordOf(node));
export const read = (db, key) => db.send('GET', key);
export const write = (db, key, value) => db.send('SET', key, value);
export const cas = async (db, key, from, to) => (await db.send('EVAL', CAS, 1, key, from, to)) === '1';
export const remove = (db, key) => db.send('DEL', key);

// Reads and writes go to the primary. The sentinels name it, if there are any.
export function primary(nodes) {
  const sentinels = nodes.filter(isSentinel);
  return Promise.any(sentinels.length > 0 ? sentinels.map(askSentinel) : nodes.map(ifPrimary));
}

async function askSentinel(node) {
  const db = await open(node, node.env.REDIS_SENTINEL_PASSWORD);
  const [fields] = await db.send('SENTINEL', 'MASTERS').finally(db.close);
  return ['ip', 'port'].map((name) => fields[fields.indexOf(name) + 1]);
}

async function ifPrimary(node) {
  const db = await connect(node);
  const [role] = await db.send('ROLE').finally(db.close);
  if (role !== 'master') throw new Error(`${node.service} is a replica`);
  return node;
}

// A minimal driver: one command at a time, and no line breaks in values.
async function open({ host, port }, password) {
  const socket = createConnection({ host, port });
  await once(socket, 'connect');
  const lines = createInterface({ input: socket, crlfDelay: Infinity })[Symbol.asyncIterator]();
  async function line() {
    const { done, value } = await lines.next();
    if (done) throw new Error('the connection was closed');
    return value;
  }
  async function reply() {
    const [, type, rest] = /(.)(.*)/.exec(await line());
    if (type === '-') throw new Error(rest);
    if (type === '$') return rest === '-1' ? null : line();
    if (type !== '*') return rest;
    const items = [];
    while (items.length < Number(rest)) items.push(await reply());
    return items;
  }
  function send(...words) {
    socket.write(
      `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(`${word}`)}\r\n${word}\r\n`).join('')}`,
    );
    return reply();
  }
  if (password) await send('AUTH', password);
  return { send, close: () => socket.destroy() };
}
