import type Docker from 'dockerode';
import { PROXY_PORT } from '../../../shared/tap/redirect.js';
import { EXEC_TIMEOUT_MS, execIn } from '../../program/exec.js';

/** Captures the last four bytes of the local address, and the port, as in `0: 0100007F:1538 00000000:0000 0A`. */
const LISTENING_SOCKET = /: \w*(\w{8}):(\w{4}) \S+ 0A /g;

/** The sockets on which a container accepts connections from outside. Its image must have `cat`. */
export async function listenersOf(container: Docker.Container): Promise<ReturnType<typeof listenersIn>> {
  const argv = ['cat', '/proc/net/tcp', '/proc/net/tcp6'] as const;
  return listenersIn((await execIn(container, { argv, timeoutMs: EXEC_TIMEOUT_MS })).stdout);
}

/** The listening sockets in /proc/net/tcp and tcp6, except those on loopback and faultline's own proxy. */
export function listenersIn(table: string): { host: string; port: number }[] {
  return [...table.matchAll(LISTENING_SOCKET)]
    .map(([, host = '', port = '']) => ({
      host: Buffer.from(host, 'hex').reverse().join('.'),
      port: Number.parseInt(port, 16),
    }))
    .filter(({ host }) => !host.startsWith('127.') && host !== '0.0.0.1')
    .filter(({ port }) => port !== PROXY_PORT);
}
