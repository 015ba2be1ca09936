import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import type { Endpoint } from '../../src/internal.js';
import type { Host } from './access/host.js';

const LOOPBACK = '127.0.0.1';

/** Local ports that are forwarded to a host. */
export interface Tunnels extends AsyncDisposable {
  /** By the port's name. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
}

/**
 * Forwards connections through a host's SSH connection. If the host refuses one, it is accepted here and closed
 * immediately. The client then sees a lost connection with an unknown outcome, which is imprecise but safe.
 */
export async function openTunnels(host: Host, ports: ReadonlyMap<string, number>): Promise<Tunnels> {
  const sockets = new Set<Socket>();
  const servers = new Map<string, Server>();
  for (const [name, port] of ports) {
    const server = createServer((socket) => {
      sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
      void lead(host, port, socket);
    });
    await new Promise<void>((resolve, reject) => void server.once('error', reject).listen(0, LOOPBACK, resolve));
    servers.set(name, server);
  }
  return {
    endpoints: new Map(
      [...servers].map(([name, server]) => [name, { host: LOOPBACK, port: (server.address() as AddressInfo).port }]),
    ),
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) socket.destroy();
      await Promise.all([...servers.values()].map((server) => new Promise((resolve) => server.close(resolve))));
    },
  };
}

async function lead(host: Host, port: number, socket: Socket): Promise<void> {
  try {
    const client = await host.client();
    client.forwardOut(LOOPBACK, 0, LOOPBACK, port, (error, channel) => {
      if (error !== undefined) {
        socket.destroy();
        return;
      }
      channel.on('error', () => socket.destroy()).on('close', () => socket.destroy());
      socket.on('close', () => channel.destroy());
      socket.pipe(channel).pipe(socket);
    });
  } catch {
    socket.destroy();
  }
}
