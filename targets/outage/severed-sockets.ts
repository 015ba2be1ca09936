import { AsyncLocalStorage } from 'node:async_hooks';
import type { Socket } from 'node:net';
import type { OutageKind } from '../../src/control/client-place.js';
import { onSocketWrite, whenConnected } from '../../src/plugin/socket-writes.js';
import type { Outage } from './outage.js';
import type { RelayedOutage } from './relays.js';

/**
 * An outage for a driver in this thread that finds the nodes' addresses by itself: each connection breaks or falls
 * silent as soon as one of these clients writes to it. They may share a pool with others, so this comes after the load.
 */
export function severedSockets(open: Outage['open']): RelayedOutage {
  const scope = new AsyncLocalStorage<true>();
  const sockets = new Set<Socket>();
  let requests = 0;
  const silenced = new Set<Socket>();
  let outage: { readonly kind: OutageKind; readonly lastPassing: number } | undefined;
  const stop = onSocketWrite((socket) => {
    if (scope.getStore() === undefined) return;
    whenConnected(socket, () => {
      sockets.add(socket);
      requests++;
      if (outage === undefined || requests <= outage.lastPassing) return;
      if (outage.kind !== 'silent') return sever(socket);
      socket.cork();
      silenced.add(socket);
    });
  });
  return {
    kinds: ['hanging-up', 'silent'],
    isAirtight: true,
    async open(signal) {
      const client = await scope.run(true, () => open(signal));
      return {
        invoke: (call, limit) => scope.run(true, () => client.invoke(call, limit)),
        [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
      };
    },
    begin: async (kind, after = 0) => void (outage = { kind, lastPassing: requests + after }),
    report: async () => ({ ports: [], connections: sockets.size, requests }),
    async [Symbol.asyncDispose]() {
      stop();
      for (const socket of silenced) socket.destroy();
    },
  };
}

function sever(socket: Socket): void {
  const reset = Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' });
  socket.destroy(socket.listenerCount('error') > 0 ? reset : undefined);
}
