/**
 * Linux allows one supervisor for a process. Once a client's native module has put faultline inside the fence, the
 * nodes inherit that filter, so their calls must come from its router. See src/fence/fence-supervisor/router.py.
 */
import { statSync, writeSync } from 'node:fs';
import { libc } from '../../../src/internal.js';
import type { SuspendedCall } from './filter.js';

/** Returns a socket at which the calls of this process or of its descendants arrive, if its parent has a router. */
export function signUp(whose: 'own' | 'descendants'): number | undefined {
  const socket = libc.openSocket(
    'seqpacket',
    'connect',
    `faultline-router-${statSync('/proc/self/ns/pid').ino}-${process.ppid}`,
  );
  if (socket !== undefined) writeSync(socket, JSON.stringify([process.pid, whose === 'descendants', false]));
  return socket;
}

/** Reads the router's next message. The first one brings the descriptor at which calls are answered. */
export function takeRouted(socket: number): SuspendedCall | number | undefined {
  const { text = '', descriptor } = libc.receive(socket) ?? {};
  if (descriptor !== undefined || text === '') return descriptor;
  const exactly = (_: string, value: unknown, context?: { readonly source?: string }): unknown =>
    typeof value === 'number' ? BigInt(context?.source ?? value) : value;
  const [id, thread, name, args] = JSON.parse(text, exactly) as [bigint, bigint, string, bigint[]];
  return { id, thread: Number(thread), name, args };
}
