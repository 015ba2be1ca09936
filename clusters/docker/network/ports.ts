import type { Endpoint } from '../../../src/index.js';
import { connect } from 'node:net';

const CONNECT_MS = 700;

/** Maps a node's container ports to ports on the engine's host (0 picks a free one). `host` is the address to bind. */
export interface PublishedPorts {
  readonly ports: ReadonlyMap<number, number>;
  readonly host: string;
}

/**
 * Publishes only client ports, because peer traffic is often unauthenticated and has the run's own network. If all
 * ports are peer ports, clients use those. Ports are bound to loopback for a local engine (`host` undefined), and to
 * all interfaces otherwise. With `basePort` they are numbered consecutively, node by node.
 */
export function publishedPorts({
  ports,
  peerPorts,
  index,
  host,
  basePort,
}: {
  readonly ports: ReadonlyMap<string, number>;
  readonly peerPorts: readonly string[];
  readonly index: number;
  readonly host: string | undefined;
  readonly basePort?: number;
}): PublishedPorts {
  const forClients = [...ports].filter(([name]) => !peerPorts.includes(name));
  const chosen = (forClients.length === 0 ? [...ports] : forClients).map(([, port]) => port);
  return {
    ports: new Map(chosen.map((port, k) => [port, basePort === undefined ? 0 : basePort + index * chosen.length + k])),
    host: host === undefined ? '127.0.0.1' : '0.0.0.0',
  };
}

/** The endpoints of all of a node's ports at its own address. */
export function directEndpoints(address: string, ports: ReadonlyMap<string, number>): ReadonlyMap<string, Endpoint> {
  return new Map([...ports].map(([name, port]) => [name, { host: address, port }]));
}

/** The endpoints of a node's published ports on the engine's host. */
export function publishedEndpoints(
  host: string,
  ports: ReadonlyMap<string, number>,
  published: ReadonlyMap<number, number>,
): ReadonlyMap<string, Endpoint> {
  return new Map(
    [...ports].flatMap(([name, port]) => {
      const outside = published.get(port);
      return outside === undefined ? [] : [[name, { host, port: outside }] as const];
    }),
  );
}

/** Whether an address is routable, meaning that a connection is either accepted or refused. */
export function isReachable(endpoint: Endpoint): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ ...endpoint, timeout: CONNECT_MS });
    const done = (reachable: boolean): void => {
      socket.destroy();
      resolve(reachable);
    };
    socket.once('connect', () => done(true));
    socket.once('timeout', () => done(false));
    socket.once('error', (error: NodeJS.ErrnoException) => done(error.code === 'ECONNREFUSED'));
  });
}
