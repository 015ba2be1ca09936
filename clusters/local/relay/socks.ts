import { createServer, type Server, type Socket } from 'node:net';
import type { Endpoint } from '../../../src/internal.js';
import { endpointOf, listen, stopListening } from './listener.js';
import type { Relay } from './relay.js';

/** The maximum size of a greeting and request, in bytes. Anything longer is not SOCKS. */
const MAX_HANDSHAKE = 600;

/** Constants from RFC 1928. */
const VERSION = 5;
const NO_AUTHENTICATION = 0;
const CONNECT = 1;
const BY_ADDRESS = 1;
const BY_NAME = 3;
const REPLY = { succeeded: 0, unreachable: 4, unsupported: 7 } as const;

/**
 * A node's SOCKS5 proxy (RFC 1928), which routes a peer's alias to the matching relay. It serves programs that keep one
 * address per member and so cannot be given a relay per pair. Like a relay, it accepts connections immediately.
 */
export class Socks {
  readonly #find: (host: string, port: number) => Relay | undefined;
  readonly #greeting = new Set<Socket>();
  readonly #server: Server;

  private constructor(find: (host: string, port: number) => Relay | undefined) {
    this.#find = find;
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => void this.#greet(socket));
  }

  /** Listens on a free port of the loopback address. Throws FaultlineError `relay-listen`. */
  static async open(find: (host: string, port: number) => Relay | undefined, host: string): Promise<Socks> {
    const socks = new Socks(find);
    await listen(socks.#server, host, 'a proxy');
    return socks;
  }

  get endpoint(): Endpoint {
    return endpointOf(this.#server, 'proxy');
  }

  /** Stops listening. Established connections belong to the relays. Idempotent. */
  async close(): Promise<void> {
    for (const socket of this.#greeting) socket.destroy();
    await stopListening(this.#server);
  }

  #greet(socket: Socket): void {
    let said = Buffer.alloc(0);
    let greeted = false;
    const broken = (): void => void socket.destroy();
    const leave = (): void => {
      this.#greeting.delete(socket);
      socket.off('data', hear).off('error', broken).off('end', broken).off('close', leave);
    };
    const hear = (chunk: Buffer): void => {
      said = Buffer.concat([said, chunk]);
      if (!greeted && said.length >= 2 && said.length >= 2 + (said[1] ?? 0)) {
        greeted = true;
        said = said.subarray(2 + (said[1] ?? 0));
        socket.write(Buffer.from([VERSION, NO_AUTHENTICATION]));
      }
      const request = greeted ? requestIn(said) : undefined;
      if (request === undefined) {
        if (said.length > MAX_HANDSHAKE) socket.destroy();
        return;
      }
      socket.pause();
      leave();
      if (said.length > request.length) socket.unshift(said.subarray(request.length));
      this.#connect(socket, request);
    };
    this.#greeting.add(socket);
    socket.on('data', hear).on('error', broken).on('end', broken).on('close', leave);
    socket.resume();
  }

  #connect(socket: Socket, { command, host, port }: Request): void {
    const relay = command === CONNECT && host !== undefined ? this.#find(host, port) : undefined;
    const refusal = command === CONNECT ? REPLY.unreachable : REPLY.unsupported;
    const reply = relay === undefined ? refusal : REPLY.succeeded;
    socket.write(Buffer.from([VERSION, reply, 0, 1, 0, 0, 0, 0, 0, 0]));
    if (relay === undefined) {
      socket.on('error', () => undefined).end(() => socket.destroy());
      return;
    }
    relay.carry(socket);
    socket.resume();
  }
}

interface Request {
  readonly command: number;
  /** Undefined for an IPv6 address. */
  readonly host?: string;
  readonly port: number;
  /** In bytes. */
  readonly length: number;
}

/** Parses the request at the start of a buffer. Returns undefined if it is incomplete. */
function requestIn(said: Buffer): Request | undefined {
  const [, command, , kind, first] = said;
  if (command === undefined || kind === undefined || first === undefined) return undefined;
  const length = 4 + addressLength(kind, first) + 2;
  if (said.length < length) return undefined;
  const host = hostIn(said.subarray(4, length - 2), kind);
  return { command, port: said.readUInt16BE(length - 2), length, ...(host === undefined ? {} : { host }) };
}

/** A name starts with its length. The other kinds are IPv4 and IPv6. */
function addressLength(kind: number, firstByte: number): number {
  if (kind === BY_NAME) return 1 + firstByte;
  return kind === BY_ADDRESS ? 4 : 16;
}

/** Returns undefined for an IPv6 address. */
function hostIn(address: Buffer, kind: number): string | undefined {
  if (kind === BY_NAME) return address.toString('latin1', 1);
  return kind === BY_ADDRESS ? [...address].join('.') : undefined;
}
