import { createServer, type Server, type Socket } from 'node:net';
import type { Endpoint } from '../../../src/internal.js';
import { Connection } from './connection.js';
import type { Link } from './link.js';
import { endpointOf, listen, stopListening } from './listener.js';

/** The maximum number of concurrent connections per relay. Further ones are refused. */
const MAX_CONNECTIONS = 1024;

/** A loopback listener through which node i reaches one port of node j, subject to the links between them. */
export class Relay {
  readonly #links: { readonly forth: Link; readonly back: Link };
  readonly #target: Endpoint;
  readonly #connections = new Set<Connection>();
  readonly #server: Server;

  private constructor(links: { readonly forth: Link; readonly back: Link }, target: Endpoint) {
    this.#links = links;
    this.#target = target;
    this.#server = createServer({ allowHalfOpen: true }, (socket) => this.carry(socket));
  }

  /** Creates a relay that does not listen and gets its connections through `carry`. */
  static inner(links: { readonly forth: Link; readonly back: Link }, target: Endpoint): Relay {
    return new Relay(links, target);
  }

  /** Listens on this port of the loopback address, or on a free one. Throws FaultlineError `relay-listen`. */
  static async open(
    links: { readonly forth: Link; readonly back: Link },
    target: Endpoint,
    host: string,
    port?: number,
  ): Promise<Relay> {
    const relay = new Relay(links, target);
    await listen(relay.#server, host, `the relay from ${links.forth.from} to ${links.forth.to}`, port);
    return relay;
  }

  get endpoint(): Endpoint {
    return endpointOf(this.#server, 'relay');
  }

  /** Resets all connections and stops listening. Idempotent. */
  async close(): Promise<void> {
    for (const connection of [...this.#connections]) connection.destroy();
    await stopListening(this.#server);
  }

  /** Relays a connection to the target. Nothing may have been read from the socket yet. */
  carry(socket: Socket): void {
    const { forth } = this.#links;
    if (forth.state.drop === 'reset' || this.#connections.size >= MAX_CONNECTIONS) {
      if (forth.state.drop === 'reset') forth.countReset();
      socket.on('error', () => undefined);
      socket.resetAndDestroy();
      return;
    }
    const connection = new Connection(socket, this.#links, this.#target, () => this.#connections.delete(connection));
    this.#connections.add(connection);
  }
}
