import { once, setMaxListeners } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Endpoint } from '../../../src/internal.js';
import { dial, ignore, reset, SOCKET_OPTIONS } from './sockets.js';

/**
 * The database's own keepalive probes end at the proxy, so it would keep the locks of a client that has vanished. These
 * probes find such a client as soon as the network is back, and give up only after four minutes.
 */
const KEEPALIVE = [true, 2000, 2000, 127] as const;

const POLL_MS = 20;

export interface EntranceOptions {
  /** With port 0, the system picks one. */
  readonly listen: Endpoint;
  readonly target: Endpoint;
  /** Refuses connections from the beginning, until the target accepts them. */
  readonly waitsForTarget?: boolean;
}

type Join = (client: Socket, server: Socket) => void;

/** A port that accepts connections only as long as its target does, so that a dead database looks dead. */
export class Entrance implements Disposable {
  readonly #options: EntranceOptions;
  readonly #join: Join;
  readonly #disposed = new AbortController();
  #address: Endpoint;
  #server: Server | undefined;

  constructor(options: EntranceOptions, join: Join) {
    this.#options = options;
    this.#join = join;
    this.#address = options.listen;
    setMaxListeners(0, this.#disposed.signal);
  }

  /** Returns its address, which never changes. */
  async open(): Promise<Endpoint> {
    await this.#listen();
    if (this.#options.waitsForTarget === true) void this.#refuseUntilAccepted();
    return this.#address;
  }

  dial(): Promise<Socket> {
    return dial(this.#options.target, this.#disposed.signal);
  }

  [Symbol.dispose](): void {
    this.#disposed.abort();
    this.#stopListening();
  }

  async #listen(): Promise<void> {
    const { host, port } = this.#address;
    const server = createServer(
      { ...SOCKET_OPTIONS, pauseOnConnect: true },
      (client) => void this.#admit(client.setKeepAlive(...KEEPALIVE)),
    );
    await once(server.on('error', ignore).listen({ host, port }), 'listening');
    this.#address = { host, port: (server.address() as AddressInfo).port };
    if (this.#disposed.signal.aborted) server.close();
    else this.#server = server;
  }

  #stopListening(): void {
    this.#server?.close();
    this.#server = undefined;
  }

  async #admit(client: Socket): Promise<void> {
    client.on('error', ignore);
    const server = await this.dial().catch(ignore);
    if (server !== undefined) return this.#join(client, server);
    if (this.#server !== undefined) void this.#refuseUntilAccepted();
    reset(client);
  }

  /** The database sees only the one attempt that succeeds. */
  async #refuseUntilAccepted(): Promise<void> {
    const { signal } = this.#disposed;
    this.#stopListening();
    let isTargetUp = false;
    while (this.#server === undefined && !signal.aborted) {
      await sleep(POLL_MS, undefined, { signal }).catch(ignore);
      isTargetUp ||= await this.#targetAccepts();
      // An outgoing connection may have taken the port for a while.
      if (isTargetUp) await this.#listen().catch(ignore);
    }
  }

  async #targetAccepts(): Promise<boolean> {
    const socket = await this.dial().catch(ignore);
    socket?.destroy();
    return socket !== undefined;
  }
}
