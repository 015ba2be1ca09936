import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { stretched, type Endpoint } from '../../../src/internal.js';

const CONNECT_MS = 700;

/** The name that the engine gives to a network's bridge. */
export const bridgeOf = (networkId: string): string => `br-${networkId.slice(0, 12)}`;

/**
 * Whether clients can use a container's own address. Nothing is sent there unless this machine's route leads into the
 * container's bridge: outside the engine's host, or under a VPN's rules, another host may have the same address.
 */
export async function isDirect(endpoint: Endpoint, bridge: string, interfaces = networkInterfaces()): Promise<boolean> {
  const source = await sourceFor(endpoint);
  return interfaces[bridge]?.some(({ address }) => address === source) === true && isReachable(endpoint);
}

/** The address from which this machine would connect. Connecting a UDP socket sends nothing. */
export async function sourceFor({ host, port }: Endpoint): Promise<string | undefined> {
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
  try {
    socket.connect(port, host);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}

/** Whether an address is routable, meaning that a connection is either accepted or refused. */
function isReachable(endpoint: Endpoint): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ ...endpoint, timeout: stretched(CONNECT_MS) });
    const done = (reachable: boolean): void => {
      socket.destroy();
      resolve(reachable);
    };
    socket.once('connect', () => done(true));
    socket.once('timeout', () => done(false));
    socket.once('error', (error: NodeJS.ErrnoException) => done(error.code === 'ECONNREFUSED'));
  });
}
