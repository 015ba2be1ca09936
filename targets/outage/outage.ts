import type { OutageKind } from '../../src/control/client-place.js';
import type { Client } from '../../src/plugin/client.js';

/** A way to make the nodes unreachable for some clients. The nodes and all other clients notice nothing. */
export interface Outage extends AsyncDisposable {
  /** What these clients meet, in the order in which it can be brought about. */
  readonly kinds: readonly OutageKind[];
  /** Opens such a client. It works until the outage begins. */
  open(signal: AbortSignal): Promise<Client>;
  /** There is no way back. */
  begin(kind: OutageKind): Promise<void>;
}

/** Closes the clients' own connections. That also reaches a driver that finds the nodes' addresses by itself. */
export function closedConnections(open: Outage['open']): Outage {
  const clients: Client[] = [];
  return {
    kinds: ['refusing'],
    async open(signal) {
      const client = await open(signal);
      clients.push(client);
      return client;
    },
    begin: async () => void (await Promise.all(clients.map((client) => client[Symbol.asyncDispose]()))),
    [Symbol.asyncDispose]: async () => undefined,
  };
}
