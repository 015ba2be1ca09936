import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Endpoint } from '../../../src/internal.js';

export const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true } as const;

export const ignore = (): void => undefined;

/** Connects. Aborting the signal ends only the attempt. */
export async function dial({ host, port }: Endpoint, signal: AbortSignal): Promise<Socket> {
  signal.throwIfAborted();
  const socket = connect({ host, port, ...SOCKET_OPTIONS }).on('error', ignore);
  try {
    await once(socket, 'connect', { signal });
    // If nothing listens on a local port, the kernel may pick that very port as the source.
    if (socket.localPort === port && socket.localAddress === socket.remoteAddress) throw new Error('nothing listens');
    return socket;
  } catch (error) {
    reset(socket);
    throw error;
  }
}

/** Sends a reset if the state of the socket allows it, and closes the socket in any case. */
export function reset(socket: Socket): void {
  const isShuttingDown = socket.writableEnded && !socket.writableFinished;
  if (socket.destroyed || socket.connecting || isShuttingDown) socket.destroy();
  else socket.resetAndDestroy();
}
