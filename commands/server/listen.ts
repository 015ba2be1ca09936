import type { AddressInfo } from 'node:net';
import { createAdaptorServer } from '@hono/node-server';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { realClock } from '../../src/time/clock.js';
import { browserRouter } from './browser.js';
import { isLoopback } from './guard.js';

export interface ListenOptions {
  /** The results folder. */
  readonly root: string;
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** Stops the server and aborts open responses. */
  readonly signal: AbortSignal;
}

export interface Listening {
  readonly url: string;
  /** Whether only this machine can reach it. */
  readonly local: boolean;
  /** Resolves when the server has stopped. */
  readonly ended: Promise<void>;
}

/** Starts the results browser. Throws FaultlineError (usage) `port-in-use`, `listen`. */
export async function listen({ root, host, port, signal }: ListenOptions): Promise<Listening> {
  const local = isLoopback(host);
  const server = createAdaptorServer({ fetch: browserRouter({ root, local, clock: realClock(), signal }).fetch });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(listenError(error, host, port)));
    server.listen(port, host.replace(/^\[|\]$/g, ''), resolve);
  });
  const ended = new Promise<void>((resolve) => void server.once('close', () => resolve()));
  const end = (): void => {
    server.close();
    if ('closeAllConnections' in server) server.closeAllConnections();
  };
  if (signal.aborted) end();
  else signal.addEventListener('abort', end, { once: true });
  const address = server.address() as AddressInfo;
  return {
    url: `http://${host.includes(':') && !host.startsWith('[') ? `[${host}]` : host}:${address.port}/`,
    local,
    ended,
  };
}

function listenError(error: NodeJS.ErrnoException, host: string, port: number): FaultlineError {
  if (error.code === 'EADDRINUSE')
    return new FaultlineError('port-in-use', `port ${port} of ${host} is in use`, {
      kind: 'usage',
      hint: 'faultline serve may already be running. Choose another port with --port, or use --port 0 for a free one.',
      cause: error,
    });
  const hint =
    error.code === 'EACCES'
      ? 'Ports below 1024 require root. Choose another one with --port.'
      : 'Set --host to an address of this machine.';
  return new FaultlineError('listen', `cannot listen on ${host}, port ${port}: ${messageOf(error)}`, {
    kind: 'usage',
    hint,
    cause: error,
  });
}
