/** Asks before this thread sends a datagram. To connect a UDP socket sends nothing, and needs no permission. */
import type { Socket } from 'node:dgram';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { constants } from 'node:os';
import type { Hook } from './callers.js';
import { plainAddress, type Address } from './places.js';
import type { Choose } from './socket-gate.js';

/**
 * Is called from the code that creates a socket, and returns undefined to leave it alone. The result names the judge
 * of each datagram, who is asked once about each place that it allows.
 */
export type DatagramGate = (hook: Hook) => (() => Choose) | undefined;

/** Every way to send ends here, after the lookup of the name. A connected socket passes no port and no address. */
interface Handle {
  send: (request: object, buffers: unknown, count: number, ...rest: unknown[]) => number;
}

const CHANNEL = 'udp.socket';

/** Puts every new UDP socket of this thread to the gate, until the result is disposed. */
export function gateDatagrams(gate: DatagramGate): Disposable {
  function hook(message: unknown): void {
    const judge = gate(hook);
    if (judge !== undefined) guard((message as { readonly socket: Socket }).socket, judge);
  }
  subscribe(CHANNEL, hook);
  return { [Symbol.dispose]: () => void unsubscribe(CHANNEL, hook) };
}

function guard(socket: Socket, judge: () => Choose): void {
  const handle = handleOf(socket);
  const send = handle.send.bind(handle);
  const allowed = new Map<string, Choose>();
  handle.send = (...args) => {
    const [, , , given, ip] = args;
    const { address, port } = typeof ip === 'string' ? { address: ip, port: Number(given) } : socket.remoteAddress();
    const key = `${address} ${port}`;
    const choose = judge();
    if (allowed.get(key) !== choose && !isAllowed({ kind: 'udp', host: plainAddress(address), port }, choose))
      return -constants.errno.ECONNREFUSED;
    allowed.set(key, choose);
    return send(...args);
  };
}

function isAllowed(place: Address, choose: Choose): boolean {
  try {
    return choose([place]).length > 0;
  } catch {
    return false;
  }
}

/** Node.js keeps it in the socket's state, under a private symbol. */
function handleOf(socket: Socket): Handle {
  const values = Object.getOwnPropertySymbols(socket).map((key) => Reflect.get(socket, key) as { handle?: Handle });
  const handle = values.find((value) => value?.handle !== undefined)?.handle;
  if (handle === undefined) throw new Error('faultline cannot fence the UDP sockets of this version of Node.js');
  return handle;
}
