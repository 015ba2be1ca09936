import { createServer, type Server, type Socket } from 'node:net';
import type { Endpoint } from '../../../src/internal.js';
import { SERVER_EXIT, ServerError } from '../failure.js';
import type { PeerTransport, TransportOptions } from '../machine.js';
import { FrameReader, helloSchema } from './frames.js';
import { PeerLink } from './peer-link.js';

/** Time allowed for a new connection to send its hello, in milliseconds. */
const HELLO_MS = 5000;

/** Messages between nodes as length-prefixed JSON frames over TCP: one connection for each direction of each pair. */
export class Transport<M> implements PeerTransport<M> {
  readonly batches = true;
  readonly #options: TransportOptions<M>;
  readonly #links = new Map<number, PeerLink>();
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(options: TransportOptions<M>) {
    this.#options = options;
    this.#server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: 1000 }, (socket) =>
      this.#accept(socket),
    );
    for (const [peer, address] of options.peers) this.reach(peer, address);
  }

  /** Starts listening. Throws a ServerError if the address is in use. */
  static async open<M>(options: TransportOptions<M>): Promise<Transport<M>> {
    const transport = new Transport(options);
    try {
      await listening(transport.#server, options.listen, '--peer');
    } catch (error) {
      transport.close();
      throw error;
    }
    return transport;
  }

  reach(peer: number, address: Endpoint): void {
    if (peer === this.#options.self || this.#links.has(peer)) return;
    this.#links.set(peer, new PeerLink(this.#options, peer, address, this.#options.log));
  }

  send(to: number, message: M): void {
    this.#links.get(to)?.send(message);
  }

  flush(now: number): void {
    for (const link of this.#links.values()) link.flush(now);
  }

  get dropped(): number {
    return [...this.#links.values()].reduce((sum, link) => sum + link.dropped, 0);
  }

  close(): void {
    this.#server.close();
    for (const link of this.#links.values()) link.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    const reader = new FrameReader();
    let from: number | undefined;
    this.#sockets.add(socket);
    const patience = setTimeout(() => socket.destroy(), HELLO_MS);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      clearTimeout(patience);
      this.#sockets.delete(socket);
    });
    socket.on('data', (chunk: Buffer) => {
      try {
        let texts = reader.push(chunk);
        if (from === undefined && texts.length > 0) {
          from = this.#greet(texts[0] ?? '');
          clearTimeout(patience);
          this.#links.get(from)?.wake();
          texts = texts.slice(1);
        }
        if (from !== undefined && texts.length > 0)
          this.#options.onMessages(
            from,
            texts.map((text) => this.#options.schema.parse(JSON.parse(text))),
          );
      } catch (error) {
        if (error instanceof ServerError) throw error;
        // Peers keep dialing this address's previous node ID until they learn that it is gone, so do not warn.
        this.#options.log[error instanceof WrongNumber ? 'debug' : 'warn'](
          'closing a connection that sent invalid data',
          { from: from ?? 'unknown', error: (error as Error).message.slice(0, 300) },
        );
        socket.destroy();
      }
    });
  }

  /**
   * Returns the sender's ID. Throws if it belongs to another cluster or expects another node. Membership is checked by
   * the core.
   */
  #greet(text: string): number {
    const hello = helloSchema.parse(JSON.parse(text));
    if (hello.cluster !== this.#options.cluster)
      throw new Error(`the peer belongs to cluster ${hello.cluster}, not ${this.#options.cluster}`);
    if (hello.genesis !== this.#options.genesis)
      throw new Error(
        `node ${hello.from} has different initial members or quorums (${hello.genesis}) than this node ` +
          `(${this.#options.genesis}); give all nodes the same --voters, --q1 and --q2`,
      );
    if (hello.to !== this.#options.self)
      throw new WrongNumber(`node ${hello.from} expected node ${hello.to}, but this is node ${this.#options.self}`);
    return hello.from;
  }
}

class WrongNumber extends Error {}

/** Resolves when the server listens. Throws ServerError that names the option to change. */
export async function listening(server: Server, address: Endpoint, option: string): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      const why = error.code === 'EADDRINUSE' ? 'the port is in use' : error.message;
      reject(
        new ServerError(
          SERVER_EXIT.config,
          `cannot listen on ${address.host}:${address.port}: ${why}. Give ${option} ` +
            'another address, or stop the process that is using it.',
        ),
      );
    });
    server.listen(address.port, address.host, resolve);
  });
}
