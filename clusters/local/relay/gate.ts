import { createServer, type Server, type Socket } from 'node:net';
import type { Endpoint } from '../../../src/internal.js';
import { endpointOf, listen, stopListening } from './listener.js';
import type { Relay } from './relay.js';

/**
 * A single address for one port of a node, for systems that announce the same address to all nodes. Each connection is
 * handed to the calling node's relay, so that the link between the two nodes governs it.
 */
export class Gate {
  readonly #relayFor: (socket: Socket) => Promise<Relay | undefined>;
  readonly #server: Server;

  private constructor(relayFor: (socket: Socket) => Promise<Relay | undefined>) {
    this.#relayFor = relayFor;
    // Read nothing until the caller is identified.
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => void this.#accept(socket));
  }

  /**
   * Listens on a free port, and resets connections for which `relayFor` finds no relay. Throws FaultlineError
   * `relay-listen`.
   */
  static async open(host: string, relayFor: (socket: Socket) => Promise<Relay | undefined>): Promise<Gate> {
    const gate = new Gate(relayFor);
    await listen(gate.#server, host, 'an address that a node announces');
    return gate;
  }

  get endpoint(): Endpoint {
    return endpointOf(this.#server, 'relay');
  }

  /** Stops listening. Open connections belong to the relays. Idempotent. */
  async close(): Promise<void> {
    await stopListening(this.#server);
  }

  async #accept(socket: Socket): Promise<void> {
    const ignore = (): void => undefined;
    socket.on('error', ignore);
    const relay = await this.#relayFor(socket);
    if (relay === undefined) {
      socket.resetAndDestroy();
      return;
    }
    relay.carry(socket);
    socket.resume();
  }
}
