import { createServer, type Server, type Socket } from 'node:net';
import { type Endpoint } from '../../../src/index.js';
import { endpointOf, listen, stopListening } from './listener.js';
import type { Relay } from './relay.js';

/**
 * One port of a node at one address for everybody: what a system announces that tells all its nodes the same. Each
 * connection is given to the relay of the node that dialled it, so that the link between those two governs it.
 */
export class Gate {
  readonly #relayFor: (socket: Socket) => Promise<Relay | undefined>;
  readonly #server: Server;

  private constructor(relayFor: (socket: Socket) => Promise<Relay | undefined>) {
    this.#relayFor = relayFor;
    // Nothing is read before it is known whose it is.
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => void this.#accept(socket));
  }

  /** Listens on a free port. Whom `relayFor` knows no relay for is refused. Throws FaultlineError `relay-listen`. */
  static async open(host: string, relayFor: (socket: Socket) => Promise<Relay | undefined>): Promise<Gate> {
    const gate = new Gate(relayFor);
    await listen(gate.#server, host, 'an address that a node announces');
    return gate;
  }

  get endpoint(): Endpoint {
    return endpointOf(this.#server, 'relay');
  }

  /** Stops listening; the connections are the relays'. Idempotent. */
  async close(): Promise<void> {
    await stopListening(this.#server);
  }

  async #accept(socket: Socket): Promise<void> {
    const ignore = (): void => undefined;
    socket.on('error', ignore);
    const relay = await this.#relayFor(socket);
    if (relay === undefined) return void socket.resetAndDestroy();
    relay.carry(socket);
    socket.resume();
  }
}
