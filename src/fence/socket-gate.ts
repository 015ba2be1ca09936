/** Asks before this thread opens a connection. All of Node's clients, such as `fetch` and TLS, use `Socket`. */
import dns from 'node:dns';
import { isIP, Socket, type LookupFunction, type TcpNetConnectOpts } from 'node:net';
import { resolve } from 'node:path';
import type { Hook } from './callers.js';
import { isAddress, plainAddress, realPathOf, type Connection } from './places.js';

/** Gets the places to which a connection may lead, and returns those that it may use. Throws if there are none. */
export type Choose = (candidates: readonly Connection[]) => readonly Connection[];

/** Is called from the code that connects. Returns undefined to leave the socket alone. */
export type SocketGate = (socket: Socket, hook: Hook) => Choose | undefined;

type Options = TcpNetConnectOpts & { readonly path?: string | null };
type Connect = (this: Socket, ...args: unknown[]) => Socket;

/** Puts every new connection of this thread to the gate, until the result is disposed. */
export function gateSockets(gate: SocketGate): Disposable {
  const prototype = Socket.prototype as unknown as { connect: Connect };
  const { connect } = prototype;
  prototype.connect = function hook(...args) {
    const given = Array.isArray(args[0]) ? (args[0] as unknown[]) : args;
    const choose = gate(this, hook);
    if (choose === undefined) return connect.apply(this, args);
    let options: Options;
    try {
      options = gated(optionsIn(given), choose);
    } catch (refusal) {
      // A lookup that fails ends a connection in the way that every user of sockets expects.
      options = { host: 'refused.invalid', port: 1, lookup: (_, __, done) => setImmediate(done, refusal as Error, []) };
    }
    return connect.call(this, options, ...given.filter((arg) => typeof arg === 'function'));
  };
  return { [Symbol.dispose]: () => void (prototype.connect = connect) };
}

/** The error of a connection to a place where nothing listens. */
export function connectionRefused(place: Connection): Error {
  const [code, where] = isAddress(place) ? ['ECONNREFUSED', `${place.host}:${place.port}`] : ['ENOENT', place.path];
  const address = isAddress(place) ? { address: place.host, port: place.port } : { address: place.path };
  return Object.assign(new Error(`connect ${code} ${where}`), { code, syscall: 'connect', ...address });
}

function optionsIn([first, second]: readonly unknown[]): Options {
  if (typeof first === 'object' && first !== null) return first as Options;
  const port = Number(first);
  if (Number.isNaN(port)) return { path: String(first), port: 0 };
  return typeof second === 'string' ? { port, host: second } : { port };
}

/** A name is judged once its addresses are known, and anything else at once. */
function gated(options: Options, choose: Choose): Options {
  const { path, host, port, lookup = dns.lookup } = options;
  const name = host || 'localhost';
  const at = (ip: string): Connection => ({ kind: 'tcp', host: plainAddress(ip), port: Number(port), name });
  if (path) choose([{ kind: 'socket', path: path.startsWith('\0') ? `@${path.slice(1)}` : realPathOf(resolve(path)) }]);
  else if (isIP(name) !== 0) choose([at(name)]);
  else return { ...options, lookup: choosing(lookup, at, choose) };
  return options;
}

function choosing(lookup: LookupFunction, at: (ip: string) => Connection, choose: Choose): LookupFunction {
  return (hostname, options, done) =>
    lookup(hostname, options, (error, found, family) => {
      if (error) return done(error, found, family);
      const candidates = (typeof found === 'string' ? [found] : found.map(({ address }) => address)).map(at);
      let chosen: readonly Connection[];
      try {
        chosen = choose(candidates);
      } catch (refusal) {
        return done(refusal as Error, found, family);
      }
      const isChosen = (_: unknown, index: number): boolean => chosen.includes(candidates[index] as Connection);
      done(null, typeof found === 'string' ? found : found.filter(isChosen), family);
    });
}
