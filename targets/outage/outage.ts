import type { OutageKind } from '../../src/control/client-place.js';
import type { Client } from '../../src/plugin/client.js';
import type { Run } from '../../src/plugin/system.js';
import { stretched } from '../../src/time/timeout-factor.js';

/** A way to make the nodes unreachable for some clients. The nodes and all other clients notice nothing. */
export interface Outage extends AsyncDisposable {
  /** What these clients meet, in the order in which it can be brought about. */
  readonly kinds: readonly OutageKind[];
  /** Opens such a client. It works until the outage begins. */
  open(signal: AbortSignal): Promise<Client>;
  /** There is no way back. */
  begin(kind: OutageKind): Promise<void>;
}

export const OUTAGE_KINDS: readonly OutageKind[] = ['hanging-up', 'silent', 'refusing'];
const USUAL_CALL_MS = 1000;

/** How long a call is given during an outage. The load would ignore a later result. */
export function patienceMs({ callTimeoutMs = stretched(USUAL_CALL_MS) }: Run): number {
  return callTimeoutMs;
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
