import type { Server } from 'node:net';
import { FaultlineError, type Endpoint } from '../../../src/internal.js';

/** Listens on this port, or else on a free one. Throws FaultlineError `relay-listen`, which names the `purpose`. */
export async function listen(server: Server, host: string, purpose: string, port = 0): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause) =>
      reject(
        new FaultlineError('relay-listen', `cannot listen on ${host} for ${purpose}: ${cause.message}`, { cause }),
      ),
    );
    server.listen({ host, port }, resolve);
  });
  // A failed accept (out of file descriptors) loses one connection but must not bring down the server.
  server.removeAllListeners('error').on('error', () => undefined);
}

/** Where a server listens. Throws FaultlineError `relay-closed`. */
export function endpointOf(server: Server, kind: 'relay' | 'proxy'): Endpoint {
  const address = server.address();
  if (address === null || typeof address === 'string')
    throw new FaultlineError('relay-closed', `the ${kind} is closed`);
  return { host: address.address, port: address.port };
}

/** Idempotent. */
export async function stopListening(server: Server): Promise<void> {
  if (server.listening) await new Promise((resolve) => server.close(resolve));
}
