import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { noteForwarder, type ClusterContext, type Endpoint } from '../../../src/internal.js';
import { SOCKET_OPTIONS, type Multiplexer } from './multiplexer.js';

/** Opens a port on this machine that leads to wherever `target` is at the time of each connection. */
export type Forward = (target: () => Endpoint | undefined) => Promise<Endpoint>;

/** The ports are closed when the cluster is released. */
export function forwardThrough(multiplexer: Multiplexer, defer: ClusterContext['defer']): Forward {
  return async (target) => {
    const server = createServer(SOCKET_OPTIONS, (socket) => {
      const endpoint = target();
      if (endpoint === undefined) socket.on('error', () => undefined).resetAndDestroy();
      else multiplexer.open(socket, endpoint);
    });
    defer('release', () => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const here = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    const noted = noteForwarder(here, async () => {
      const endpoint = target();
      return endpoint === undefined ? 'the node is down' : multiplexer.probe(endpoint);
    });
    defer('release', () => noted[Symbol.dispose]());
    return here;
  };
}
