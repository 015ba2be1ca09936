import { AsyncLocalStorage } from 'node:async_hooks';
import type { Socket } from 'node:net';
import { onSocketWrite, type Run } from '../../src/internal.js';

/** A call whose writes to sockets are followed, until it is disposed. */
export interface WatchedCall extends Disposable {
  /** Runs the call, so that everything that it starts counts as its own. */
  run<T>(work: () => Promise<T>): Promise<T>;
  /** Whether it has written to a TCP connection that is established. */
  readonly hasSent: boolean;
  /** Ignores its further writes. A driver may clean up after an abort on another connection, which must stay open. */
  freeze(): void;
  /** Closes the connection that it wrote to last, unless another call is waiting on it too. */
  hangUp(): void;
}

/** The socket that a call wrote to last. A pool may have given its earlier ones to other calls. */
interface Trail {
  socket?: Socket;
  isFrozen?: true;
}

/**
 * Knows on which connection each call waits. Closing a client does not always close that: a function may ignore its
 * signal, a driver may wait for the running query first, and the pool of `fetch` belongs to no client.
 */
export class CallSockets implements Disposable {
  readonly #current = new AsyncLocalStorage<Trail>();
  readonly #open = new Set<Trail>();
  /** Simulated nodes have no sockets. */
  readonly #hasSockets: boolean;
  #stopWatching: (() => void) | undefined;

  constructor({ cluster }: Pick<Run, 'cluster'>) {
    this.#hasSockets = cluster.exchange === undefined;
  }

  [Symbol.dispose](): void {
    this.#stopWatching?.();
    this.#current.disable();
  }

  watch(): WatchedCall {
    if (this.#hasSockets) this.#stopWatching ??= onSocketWrite((socket) => this.#note(socket));
    const trail: Trail = {};
    this.#open.add(trail);
    return {
      run: async (work) => await (this.#hasSockets ? this.#current.run(trail, work) : work()),
      get hasSent() {
        return trail.socket?.connecting === false;
      },
      freeze: () => void (trail.isFrozen = true),
      hangUp: () => this.#hangUp(trail),
      [Symbol.dispose]: () => void this.#open.delete(trail),
    };
  }

  #note(socket: Socket): void {
    const trail = this.#current.getStore();
    // A pipe, such as the standard output, is a socket too, but has no port.
    const isConnection = socket.connecting || socket.remotePort !== undefined;
    if (trail !== undefined && trail.isFrozen !== true && isConnection) trail.socket = socket;
  }

  #hangUp(trail: Trail): void {
    const isShared = [...this.#open].some((other) => other !== trail && other.socket === trail.socket);
    if (!isShared) trail.socket?.destroy();
  }
}
