import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Ending } from './lane.js';
import { ignore, reset } from './sockets.js';

export interface LegEvents {
  data(chunk: Buffer): void;
  ended(how: Ending, error?: NodeJS.ErrnoException): void;
  /** It can take more bytes, or will never take any again. */
  drained(): void;
}

/** The socket between the proxy and one side, with or without TLS. */
export class Leg {
  readonly #socket: Socket;
  /** The socket itself, or TLS on top of it. */
  #stream: Socket;
  #stopListening = ignore;
  readonly closed: Promise<void>;

  constructor(socket: Socket) {
    this.#socket = socket.on('error', ignore);
    this.#stream = socket;
    this.closed = new Promise((resolve) => (socket.closed ? resolve() : socket.once('close', () => resolve())));
  }

  get isFull(): boolean {
    return this.#stream.writableNeedDrain;
  }

  /** Includes the bytes of TLS itself. */
  get bytesSent(): number {
    return this.#socket.bytesWritten;
  }

  listen(events: LegEvents): void {
    const stream = this.#stream;
    const listeners = Object.entries({
      data: (chunk: Buffer) => events.data(chunk),
      end: () => events.ended('end'),
      error: (error: Error) => events.ended('reset', error),
      drain: () => events.drained(),
      close: () => events.drained(),
    });
    for (const [name, listener] of listeners) stream.on(name, listener);
    this.#stopListening = () => listeners.forEach(([name, listener]) => stream.off(name, listener));
    // TLS never hears of an end that came before it was put on top of the socket.
    const hasEnded = stream.readableEnded || this.#socket.readableEnded;
    if (stream.destroyed) events.ended('reset');
    else if (hasEnded) events.ended('end');
    else stream.resume();
  }

  /** Stops reading until the next `listen`. The unread bytes come first then. */
  suspend(unread?: Buffer): void {
    this.#stopListening();
    this.#stream.pause();
    if (unread !== undefined && unread.length > 0) this.#stream.unshift(unread);
  }

  /** Puts TLS on top of a suspended leg. */
  secure(wrap: (socket: Socket) => TLSSocket): TLSSocket {
    if (this.#socket.destroyed) throw new Error('the connection has ended');
    const stream = wrap(this.#socket).on('error', ignore);
    this.#stream = stream;
    return stream;
  }

  setFlowing(isFlowing: boolean): void {
    if (isFlowing !== this.#stream.isPaused()) return;
    if (isFlowing) this.#stream.resume();
    else this.#stream.pause();
  }

  write(bytes: Buffer): void {
    if (this.#stream.writable) this.#stream.write(bytes);
  }

  end(): void {
    this.#stream.end();
  }

  /** Resets the connection once the kernel has all that was written. */
  reset(): void {
    if (this.#stream.writable && this.#stream.writableLength > 0) this.#stream.write('', () => this.destroy());
    else this.destroy();
  }

  /** Resets the connection at once. */
  destroy(): void {
    if (!this.#stream.writableEnded || this.#stream === this.#socket) reset(this.#socket);
    this.#stream.destroy();
  }
}
