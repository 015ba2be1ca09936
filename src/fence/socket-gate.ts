/** Asks before this process opens a TCP connection. All of Node's clients, such as `fetch` and TLS, use `Socket`. */
import dns, { type LookupAddress } from 'node:dns';
import { isIP, Socket, SocketAddress, type LookupFunction, type TcpNetConnectOpts } from 'node:net';

/** The other end of a connection. Its host is an IP address in the shortest form. */
export interface Peer {
  readonly host: string;
  readonly port: number;
}

export interface SocketGate {
  /** If this is false, the connection is made without delay. */
  mustAsk(peer: Peer): boolean;
  /** Rejects to fail the connection. `name` is the host as the client has spelled it. */
  ask(peer: Peer, name: string): Promise<void>;
}

type Connect = (this: Socket, ...args: unknown[]) => Socket;

/** Node.js calls no lookup for an IP address, so a connection that must wait for an answer gets this name instead. */
const STAND_IN_NAME = 'address.invalid';
const MAPPED_IPV4 = /^::ffff:(?=\d+\.)/;
const ZONE = /%.*/;

const gates = new Set<SocketGate>();
let isInstalled = false;

/** Puts every new connection of this process to the gate, until the result is disposed. */
export function gateSockets(gate: SocketGate): Disposable {
  if (!isInstalled) install();
  isInstalled = true;
  gates.add(gate);
  return { [Symbol.dispose]: () => void gates.delete(gate) };
}

/** The one spelling of an IP address that a `Peer` has. */
export function plainAddress(ip: string): string {
  if (isIP(ip) !== 6) return ip;
  return new SocketAddress({ address: ip.replace(ZONE, ''), family: 'ipv6' }).address.replace(MAPPED_IPV4, '');
}

function install(): void {
  const prototype = Socket.prototype as unknown as { connect: Connect };
  const { connect } = prototype;
  prototype.connect = function (...args) {
    const given = Array.isArray(args[0]) ? (args[0] as unknown[]) : args;
    const options = gates.size === 0 ? undefined : tcpOptionsIn(given);
    if (options === undefined) return connect.apply(this, args);
    const listeners = given.filter((arg) => typeof arg === 'function');
    return connect.call(this, gated(options), ...listeners);
  };
}

/** Returns undefined for a Unix socket. */
function tcpOptionsIn([first, second]: readonly unknown[]): TcpNetConnectOpts | undefined {
  if (typeof first === 'object' && first !== null) {
    const options = first as TcpNetConnectOpts & { readonly path?: string | null };
    return options.path ? undefined : options;
  }
  const port = Number(first);
  if (Number.isNaN(port)) return undefined;
  return typeof second === 'string' ? { port, host: second } : { port };
}

function gated(options: TcpNetConnectOpts): TcpNetConnectOpts {
  const name = options.host || 'localhost';
  const port = Number(options.port);
  const family = isIP(name);
  if (family === 0) return { ...options, lookup: asking(options.lookup ?? dns.lookup, name, port) };
  if (gatesFor({ host: plainAddress(name), port }).length === 0) return options;
  const literal: LookupFunction = (_, { all }, done) => done(null, all ? [{ address: name, family }] : name, family);
  return { ...options, host: STAND_IN_NAME, lookup: asking(literal, name, port) };
}

/** A lookup that answers only when the gates have allowed all the addresses that it found. */
function asking(lookup: LookupFunction, name: string, port: number): LookupFunction {
  return (hostname, options, done) =>
    lookup(hostname, options, (error, found, family) => {
      if (error) return done(error, found, family);
      const peers = addressesIn(found).map((address) => ({ host: plainAddress(address), port }));
      const answers = peers.flatMap((peer) => gatesFor(peer).map((gate) => gate.ask(peer, name)));
      Promise.all(answers).then(
        () => process.nextTick(done, null, found, family),
        (refusal: unknown) => process.nextTick(done, refusal),
      );
    });
}

function addressesIn(found: string | readonly LookupAddress[]): readonly string[] {
  return typeof found === 'string' ? [found] : found.map(({ address }) => address);
}

function gatesFor(peer: Peer): readonly SocketGate[] {
  return [...gates].filter((gate) => gate.mustAsk(peer));
}
