/** The TCP sockets of the application's processes. Only Linux shows them. */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import type { Endpoint } from '../../src/internal.js';
import {
  connectionsIn,
  readTable,
  socketsOf,
  TABLES,
  type Connection,
  type Place,
} from '../local/relay/connections.js';
import { LOOPBACK } from '../local/relay/net.js';

export const showsSockets = process.platform === 'linux';

/** ::1 as the kernel's table writes it. */
const IPV6_LOOPBACK = '00000000000000000000000001000000';

export async function socketsHeldBy(pids: () => readonly number[]): Promise<readonly Connection[]> {
  const tables = await Promise.all(TABLES.map(readTable));
  const inodes = new Set(pids().flatMap(socketsOf));
  return tables.flatMap(connectionsIn).filter(({ inode }) => inodes.has(inode));
}

/** Where a client on this machine reaches a listening socket. */
export function endpointAt({ address, port }: Place): Endpoint {
  return { host: address === IPV6_LOOPBACK ? '::1' : LOOPBACK, port };
}

/** Whether no server has this port at `localhost`. A server that has it notices nothing. */
export async function isFree(port: number): Promise<boolean> {
  const errorAt = (host: string): Promise<string | undefined> =>
    bindOnce(host, port).then(
      () => undefined,
      ({ code }: NodeJS.ErrnoException) => code,
    );
  // The machine may have no IPv6.
  return (await errorAt(LOOPBACK)) === undefined && (await errorAt('::1')) !== 'EADDRINUSE';
}

export function freePort(): Promise<number> {
  return bindOnce(LOOPBACK, 0);
}

async function bindOnce(host: string, port: number): Promise<number> {
  const server = createServer().listen({ host, port });
  await once(server, 'listening');
  const bound = (server.address() as AddressInfo).port;
  await once(server.close(), 'close');
  return bound;
}
