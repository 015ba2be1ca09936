import { connect, type Socket } from 'node:net';
import type { Endpoint } from '../../../src/internal.js';
import type { Carrier, Link } from './link.js';
import { Messages } from './messages.js';
import { Pipe } from './pipe.js';

/**
 * A relayed connection from node i to node j. Link (i, j) governs the bytes from i to j, and link (j, i) those in
 * return. The connection is accepted immediately, as by a kernel's backlog, but j does not see it while (i, j) is cut.
 * A refusal travels back over (j, i). Each side learns of the other's socket events only through the link.
 */
export class Connection implements Carrier {
  /** The pipes are carriers themselves and count the queued bytes. */
  readonly waitingBytes = 0;
  readonly #dialler: Socket;
  readonly #forth: Link;
  readonly #forward: Pipe;
  readonly #backLink: Link;
  readonly #target: Endpoint;
  readonly #messages: Messages;
  readonly #onClose: () => void;
  #backward: Pipe | undefined;
  #acceptor: Socket | undefined;
  #closed = false;

  constructor(
    dialler: Socket,
    links: { readonly forth: Link; readonly back: Link },
    target: Endpoint,
    onClose: () => void,
  ) {
    this.#dialler = dialler;
    this.#forth = links.forth;
    this.#backLink = links.back;
    this.#target = target;
    this.#onClose = onClose;
    this.#messages = new Messages(links.forth, target.port);
    dialler.setNoDelay(true);
    this.#forward = new Pipe(links.forth, dialler, this.#messages, () => this.destroy());
    this.#watch(dialler, this.#forward);
    links.forth.join(this);
    // A client that waits for a greeting sends no bytes, so the attempt itself counts as a stall.
    if (links.forth.cut) links.forth.countStall();
    this.#dialWhenOpen();
  }

  linkChanged(): void {
    if (this.#forth.state.drop === 'reset') {
      this.#forth.countReset();
      this.destroy();
    } else {
      this.#dialWhenOpen();
    }
  }

  /** Resets both sides (RST) and discards queued data. Idempotent. */
  destroy(): void {
    if (this.#closed) return;
    this.#close();
    this.#dialler.resetAndDestroy();
    this.#acceptor?.resetAndDestroy();
  }

  #dialWhenOpen(): void {
    if (this.#acceptor !== undefined || this.#closed || this.#forth.cut) return;
    const acceptor = connect({ host: this.#target.host, port: this.#target.port, allowHalfOpen: true, noDelay: true });
    this.#acceptor = acceptor;
    this.#backward = new Pipe(this.#backLink, acceptor, this.#messages, () => this.destroy());
    this.#backward.connect(this.#dialler);
    this.#watch(acceptor, this.#backward);
    acceptor.on('connect', () => this.#forward.connect(acceptor));
  }

  /**
   * Forwards a socket error through the pipe that reads from the socket. A caller that gives up before the target has
   * seen the connection leaves no trace.
   */
  #watch(socket: Socket, pipe: Pipe): void {
    let broken = false;
    socket.on('error', () => {
      broken = true;
    });
    socket.on('close', () => {
      if (broken && this.#acceptor === undefined) this.destroy();
      else if (broken) pipe.breakOff();
      else if (this.#dialler.destroyed && this.#acceptor?.destroyed === true) this.#close();
    });
  }

  #close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#forth.leave(this);
    this.#forward.close();
    this.#backward?.close();
    this.#onClose();
  }
}
