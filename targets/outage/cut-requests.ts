import { clientNodes } from '../../src/control/cluster.js';
import { hasDisposableData } from '../../src/control/ownership.js';
import type { Run } from '../../src/plugin/system.js';
import type { Outage } from './outage.js';
import type { RelayedOutage } from './relays.js';

/** More than any client sends during an outage. */
const ALL = 1_000_000;

/**
 * An outage for a program or a native driver that finds the nodes' addresses by itself: the nodes reset each connection
 * on which a request arrives. That hits all clients, so it is undefined unless the nodes are private and can do it.
 */
export function cutRequests({ cluster }: Run, open: Outage['open']): RelayedOutage | undefined {
  const links = cluster.clientLinks;
  if (links === undefined || !cluster.supports('client-links') || !hasDisposableData(cluster)) return undefined;
  const nodes = clientNodes(cluster).map(({ name }) => name);
  let requests = 0;
  return {
    kinds: ['hanging-up'],
    isAirtight: true,
    open,
    async begin() {
      // These belong to an earlier outage.
      await links.takeHits();
      await links.apply({ nodes, side: 'requests', messages: { action: 'cut', share: 1, most: ALL } });
    },
    async report() {
      requests += (await links.takeHits()).length;
      return { ports: [], connections: requests, requests };
    },
    [Symbol.asyncDispose]: () => links.clear(),
  };
}
