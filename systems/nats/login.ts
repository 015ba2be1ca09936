import { posix } from 'node:path';
import type { Node } from '../../src/internal.js';
import { distinct, flag, perNode, unquoted, variable } from '../deployed.js';

/** The credentials in a CONNECT message. */
export type Login = Readonly<Record<string, string>>;

/** The `-c` of a shell may come first, so the name must look like a file's. */
const CONFIG = /\s--?c(?:onfig)?[= ](\S+\.(?:conf|cfg|config|json))\b/;
export const VALUE = String.raw`[ \t]*[:= \t][ \t]*("[^"]*"|'[^']*'|[^\s,;}]+)`;
const USER = new RegExp(String.raw`\buser(?:name)?"?${VALUE}[\s,;]+"?pass(?:word)?"?${VALUE}`, 'gi');
const TOKEN = new RegExp(String.raw`\btoken"?${VALUE}`, 'gi');

async function fromVariables(node: Node): Promise<Login> {
  const user = (await flag(node, '--user', '-user')) ?? (await variable(node, 'NATS_USER', 'NATS_USERNAME'));
  const pass = (await variable(node, 'NATS_PASSWORD')) ?? (await flag(node, '--pass', '-pass'));
  const token = (await variable(node, 'NATS_TOKEN')) ?? (await flag(node, '--auth', '-auth'));
  // Bitnami's default user is nats.
  return {
    ...(pass === undefined ? {} : { user: user ?? 'nats', pass }),
    ...(token === undefined ? {} : { auth_token: token }),
  };
}

/** Returns the server's configuration file without its comment lines, or nothing if it cannot be read. */
export async function configOf(node: Node): Promise<string> {
  const path = CONFIG.exec(node.instance?.argv.join(' ') ?? '')?.[1];
  const text = path && (await node.instance?.readFile?.(posix.resolve('/', path)).catch(() => ''));
  return (text ?? '').replaceAll(/^\s*(#|\/\/).*/gm, '');
}

/** Resolves a value in the configuration file, which may be an environment variable. */
export function valueAt(node: Node, word = ''): string {
  return unquoted(word.startsWith('$') ? (node.instance?.env[word.slice(1)] ?? '') : word);
}

async function fromConfig(node: Node): Promise<readonly Login[]> {
  const config = await configOf(node);
  const value = (word?: string): string => valueAt(node, word);
  return [
    ...[...config.matchAll(USER)].map(([, user, pass]) => ({ user: value(user), pass: value(pass) })),
    ...[...config.matchAll(TOKEN)].map(([, token]) => ({ auth_token: value(token) })),
  ];
}

const ownLogins = perNode(async (node) => [await fromVariables(node), ...(await fromConfig(node))]);

/** The logins to try at a node, likeliest first. The servers of a cluster usually have the same users. */
export async function loginsOf(node: Node, nodes: readonly Node[]): Promise<readonly Login[]> {
  return distinct((await Promise.all([node, ...nodes].map(ownLogins))).flat());
}
