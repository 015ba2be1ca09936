import type { Endpoint } from '../../../src/internal.js';

/** Maps a node's container ports to ports on the engine's host (0 picks a free one). `host` is the address to bind. */
export interface PublishedPorts {
  readonly ports: ReadonlyMap<number, number>;
  readonly host: string;
}

/**
 * Publishes only client ports, because peer traffic is often unauthenticated and has the run's own network. If all
 * ports are peer ports, clients use those. With `basePort` they are numbered consecutively, node by node, and a remote
 * engine (`host`) binds them to all interfaces. Otherwise they are bound to loopback.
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
    host: host === undefined || basePort === undefined ? '127.0.0.1' : '0.0.0.0',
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
