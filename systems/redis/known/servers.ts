import { setMaxListeners } from 'node:events';
import { heeding, labelOf, within, type Endpoint, type Node } from '../../../src/internal.js';
import { flag, loginRefused, perNode, refusal, unquoted, variable, wordAfter } from '../../deployed.js';
import { askOnce, RedisConnection } from '../connection.js';
import type { Server } from '../redis-client.js';
import { listIn, ReplyError, type Command, type Encoding, type Reply } from '../resp.js';
import { infoIn, pairsIn } from '../status.js';

const LOGIN_MS = 5000;
/** Redis repeats the arguments of an unknown command, and those of MIGRATE include a password. */
const ECHO = /,? with args beginning with:.*/s;
const PASSWORDS = [
  'REDISCLI_AUTH',
  'REDIS_PASSWORD',
  'VALKEY_PASSWORD',
  'REDIS_SENTINEL_PASSWORD',
  'VALKEY_SENTINEL_PASSWORD',
];

export type Fields = ReadonlyMap<string, string>;

/** Finds the AUTH command that a node accepts, or undefined if it needs none. */
const loginAt = perNode(async (node) => {
  const signal = within(LOGIN_MS);
  const errorOf = async (command: readonly string[]): Promise<string | undefined> => {
    const [reply] = (await askOnce(node.endpoint('client'), [command], signal)) ?? [];
    if (reply === undefined) throw new Error(`${labelOf(node)} does not answer`);
    return reply instanceof ReplyError ? reply.code : undefined;
  };
  const error = await errorOf(['PING']);
  if (error === 'denied')
    throw refusal(`${labelOf(node)} is in protected mode`, 'Give it a password, or start it with --protected-mode no.');
  if (error !== 'noauth' && error !== 'noperm') return undefined;
  const user = await variable(node, 'REDIS_USERNAME', 'VALKEY_USERNAME');
  const passwords = await passwordsOf(node);
  for (const command of user === undefined ? [['AUTH']] : [['AUTH', user], ['AUTH']])
    for (const password of passwords)
      if ((await errorOf([...command, password])) === undefined) return [...command, password];
  throw loginRefused(node, passwords.length > 0, 'REDISCLI_AUTH (and REDIS_USERNAME for an ACL user)');
});

async function passwordsOf(node: Node): Promise<readonly string[]> {
  const path = /\/[^\s'"]+\.conf\b/.exec(node.instance?.argv.join(' ') ?? '')?.[0];
  const config = path === undefined ? '' : await node.instance?.readFile?.(path).catch(() => '');
  const extraFlags = await variable(node, 'REDIS_ARGS', 'REDIS_EXTRA_FLAGS', 'VALKEY_EXTRA_FLAGS');
  const found = [
    await flag(node, '--requirepass'),
    ...[extraFlags, config].map((text = '') => unquoted(wordAfter('(?:--)?requirepass', text) ?? '')),
    ...(await Promise.all(PASSWORDS.map((name) => variable(node, name)))),
  ];
  return [...new Set(found)].flatMap((password = '') => (password === '' ? [] : [password]));
}

export async function serverOf(node: Node, signal: AbortSignal): Promise<Server> {
  return { login: await heeding(signal, loginAt(node)), endpoint: node.endpoint('client') };
}

/** Stands for a server that is known only through a sentinel. Its operations are recorded at that sentinel. */
export function behind(sentinel: Node, endpoint: Endpoint): Node {
  const label = `${endpoint.host}:${endpoint.port} (the primary according to ${labelOf(sentinel)})`;
  const instance = { label, env: sentinel.instance?.env ?? {}, argv: [] };
  return Object.create(sentinel, { endpoint: { value: () => endpoint }, instance: { value: instance } }) as Node;
}

/** Sends one command on a new connection, after those of `preface`. Rejects if it gets no reply, or an error reply. */
export async function ask(
  node: Node,
  command: Command,
  signal: AbortSignal,
  preface: readonly Command[] = [],
): Promise<Reply> {
  const replies = await askAll(node, [...preface, command], signal);
  return replies.at(-1) ?? null;
}

/** Like `ask`, for a pipeline of one or more commands. */
export async function askAll(
  node: Node,
  commands: readonly Command[],
  signal: AbortSignal,
  encoding?: Encoding,
): Promise<readonly Reply[]> {
  // The requests to all nodes share this signal.
  setMaxListeners(0, signal);
  const { endpoint, login } = await serverOf(node, signal);
  using connection = new RedisConnection(endpoint, login, encoding);
  const exchange = await connection.exchange(commands, signal);
  if (exchange.kind !== 'answered') throw new Error(`${labelOf(node)}: ${exchange.message}`);
  const { replies } = exchange;
  const reply = replies.find((each) => each instanceof ReplyError);
  if (reply === undefined) return replies;
  const [name] = commands[replies.indexOf(reply)] ?? [];
  const message = `${labelOf(node)} rejects ${String(name)}: ${reply.message.replace(ECHO, '')}`;
  if (!/^NOPERM|unknown command/.test(reply.message)) throw new Error(message);
  throw refusal(message, 'Allow the command, or use your own client file (--client).');
}

export async function infoOf(node: Node, signal: AbortSignal): Promise<Fields> {
  const reply = await ask(node, ['INFO'], signal);
  return infoIn(typeof reply === 'string' ? reply : '');
}

export interface Seen {
  readonly node: Node;
  readonly info: Fields;
}

export function look(nodes: readonly Node[], signal: AbortSignal): Promise<readonly Seen[]> {
  return Promise.all(nodes.map(async (node) => ({ node, info: await infoOf(node, signal) })));
}

export function modeOf({ info }: Seen): string | undefined {
  return info.get('redis_mode') ?? info.get('server_mode');
}

/** Reads those of the settings that it can. Hosted servers often disable CONFIG. */
export async function configOf(node: Node, names: readonly string[], signal: AbortSignal): Promise<Fields> {
  // Before Redis 7, CONFIG GET takes only one name.
  const replies = await Promise.all(names.map((name) => ask(node, ['CONFIG', 'GET', name], signal).catch(() => null)));
  return pairsIn(replies.flatMap(listIn));
}

/** Returns the address in a sentinel's description of a server. */
export function addressIn(fields: Fields): Endpoint {
  return { host: fields.get('ip') ?? '', port: Number(fields.get('port')) };
}
