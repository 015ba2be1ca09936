import type { Socket } from 'node:net';
import { connect, createSecureContext, TLSSocket, type SecureContext } from 'node:tls';
import { throwawayCertificate } from './certificate.js';

let context: SecureContext | undefined;

/** Plays the database toward a client. */
export function acceptTls(socket: Socket): TLSSocket {
  context ??= createSecureContext(throwawayCertificate());
  return new TLSSocket(socket, { isServer: true, secureContext: context });
}

/** Plays the client toward a database. Like the client that it stands for, it does not check the certificate. */
export function connectTls(socket: Socket): TLSSocket {
  return connect({ socket, rejectUnauthorized: false });
}

/** Decides for all connections to one database whether the proxy ends their TLS. */
export class TlsPolicy {
  readonly #acceptsPlain: (() => Promise<boolean>) | undefined;
  #plainIsAccepted: Promise<boolean> | undefined;
  readonly #mayEnd: boolean;
  #hasFailed = false;

  constructor(mayEnd: boolean, acceptsPlain: (() => Promise<boolean>) | undefined) {
    this.#mayEnd = mayEnd;
    this.#acceptsPlain = acceptsPlain;
  }

  /** Whether to end TLS, and if so, how to go on to the database. */
  async decide(): Promise<'tls' | 'plain' | 'forbidden' | 'failed' | 'plain-refused'> {
    if (!this.#mayEnd) return 'forbidden';
    if (this.#hasFailed) return 'failed';
    if (this.#acceptsPlain === undefined) return 'tls';
    this.#plainIsAccepted ??= this.#acceptsPlain().catch(() => {
      // A database that cannot tell yet refuses this login anyway.
      this.#plainIsAccepted = undefined;
      return true;
    });
    return (await this.#plainIsAccepted) ? 'plain' : 'plain-refused';
  }

  giveUp(): void {
    this.#hasFailed = true;
  }
}
