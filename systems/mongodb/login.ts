/** Finds the account that faultline works with. */
import type { Node } from '../../src/internal.js';
import { distinct, loginRefused, variable } from '../deployed.js';
import { Connections, type Account, type Send } from './connections.js';
import { isDenied } from './errors.js';
import { LOGIN, type Login } from './settings.js';

/** The accounts that the variables of the nodes and of faultline suggest. The last one has no login. */
export async function accountsOf(nodes: readonly Node[]): Promise<readonly Account[]> {
  const accounts: Account[] = [];
  let database = 'faultline';
  for (const node of nodes) {
    database = (await variable(node, 'MONGODB_DATABASE')) ?? database;
    const root = (...ends: string[]) =>
      variable(
        node,
        ...['MONGO_INITDB', 'MONGODB_INITDB', 'MONGODB'].flatMap((start) => ends.map((end) => start + end)),
      );
    const user = [await variable(node, 'MONGODB_USERNAME'), await variable(node, 'MONGODB_PASSWORD')] as const;
    for (const [username = 'root', password, authSource] of [
      [await root('_ROOT_USERNAME', '_ROOT_USER'), await root('_ROOT_PASSWORD'), 'admin'],
      [...user, 'admin'],
      [...user, database],
    ] as const)
      if (password !== undefined) accounts.push({ database, login: { auth: { username, password }, authSource } });
  }
  return distinct([...accounts, { database }]);
}

/** Returns the first account that may read at a node, among those that the variables of `sources` suggest. */
export async function logIn(
  node: Node,
  sources: readonly Node[],
  signal: AbortSignal,
): Promise<{ readonly login: Login; readonly account: Account }> {
  const accounts = await accountsOf(sources);
  for (const [index, account] of accounts.entries()) {
    await using connections = new Connections(account);
    if (await mayRead(connections.at(node, signal)))
      return { login: { account: index, database: account.database }, account };
  }
  throw loginRefused(node, accounts.length > 1, LOGIN);
}

async function mayRead(send: Send): Promise<boolean> {
  try {
    await send({ find: 'faultline-', limit: 1, singleBatch: true });
    return true;
  } catch (error) {
    if (isDenied(error)) return false;
    throw error;
  }
}
