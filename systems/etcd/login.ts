import { heeding, HttpClient, isRecord, messageOf, within, type Exchanger, type Node } from '../../src/internal.js';
import { distinct, perNode, variable } from '../deployed.js';
import { Gateway, textOf } from './gateway.js';

const LOGIN_MS = 5000;
/** etcd's answer to a request without a token once authentication is on. Such a request has no effect. */
export const ASKS_FOR_LOGIN = 'user name is empty';
/** A key that the account must be allowed to read. */
export const KEY = 'faultline-';

/** The clients of a node share a token, because etcd takes long to check a password. */
const tokens = new WeakMap<Node, Promise<string>>();

const credentialsOf = perNode(async (node) => {
  const [name, ...rest] = ((await variable(node, 'ETCDCTL_USER')) ?? 'root').split(':');
  const password = rest.length > 0 ? rest.join(':') : await variable(node, 'ETCDCTL_PASSWORD', 'ETCD_ROOT_PASSWORD');
  return password === undefined ? [] : [{ name, password }];
});

/** A cluster shares its accounts, so a project may set the password on one node only. */
async function accountsOf(nodes: readonly Node[]): Promise<readonly object[]> {
  return distinct((await Promise.all(nodes.map(credentialsOf))).flat());
}

/** Sends requests to the node's current address. Logs in whenever the node asks for it, which may begin at any time. */
export function exchangerAt(node: Node, nodes: readonly Node[]): Exchanger {
  const http = new HttpClient();
  return {
    exchange: async (method, _, path, body, limit) => {
      if (!tokens.has(node)) {
        const exchange = await http.exchange(method, node.endpoint('client'), path, body, limit);
        if (!errorOf(exchange).includes(ASKS_FOR_LOGIN) || (await accountsOf(nodes)).length === 0) return exchange;
      }
      let authorization: string;
      try {
        authorization = await heeding(limit.signal ?? within(limit.timeoutMs), tokenOf(node, nodes));
      } catch (error) {
        return { kind: 'not-sent', message: messageOf(error) };
      }
      const exchange = await http.exchange(method, node.endpoint('client'), path, body, limit, { authorization });
      if (errorOf(exchange).includes('auth')) tokens.delete(node);
      return exchange;
    },
    [Symbol.dispose]: () => http[Symbol.dispose](),
  };
}

/** Calls `use` with a client for the node's API that logs in if it must. */
export async function at<T>(node: Node, nodes: readonly Node[], use: (gateway: Gateway) => Promise<T>): Promise<T> {
  using http = exchangerAt(node, nodes);
  return await use(new Gateway(http, node.endpoint('client')));
}

/** The headers for a request that no exchanger makes. One of them must have called the node just before. */
export async function loginHeadersAt(node: Node): Promise<Readonly<Record<string, string>>> {
  const authorization = await tokens.get(node);
  return authorization === undefined ? {} : { authorization };
}

/** Whether a request failed because the account may not make it. */
export function isDenied(error: unknown): boolean {
  return messageOf(error).includes('permission denied');
}

function errorOf(exchange: Awaited<ReturnType<Exchanger['exchange']>>): string {
  return exchange.kind === 'answer' && isRecord(exchange.body) ? textOf(exchange.body['message']) : '';
}

function tokenOf(node: Node, nodes: readonly Node[]): Promise<string> {
  const token = tokens.get(node) ?? logIn(node, nodes);
  tokens.set(node, token);
  token.catch(() => tokens.delete(node));
  return token;
}

async function logIn(node: Node, nodes: readonly Node[]): Promise<string> {
  using http = new HttpClient();
  const gateway = new Gateway(http, node.endpoint('client'));
  let refusal: unknown;
  for (const account of await accountsOf([node, ...nodes])) {
    try {
      return textOf((await gateway.post('/v3/auth/authenticate', account, within(LOGIN_MS)))['token']);
    } catch (error) {
      if (!messageOf(error).includes('authentication failed')) throw error;
      refusal = error;
    }
  }
  throw refusal;
}
