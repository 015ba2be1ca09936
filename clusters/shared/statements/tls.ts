import type { Socket } from 'node:net';
import { connect, createSecureContext, TLSSocket, type SecureContext } from 'node:tls';
import { throwawayCertificate } from './certificate.js';

/** A login that has worked may have been that of another program, and this many failures in a row show that. */
const MOST_FAILURES = 3;

let context: SecureContext | undefined;

/** Plays the database toward a client. It asks for the client's certificate only to learn whether there is one. */
export function acceptTls(socket: Socket): TLSSocket {
  // Without an id, OpenSSL refuses to resume a session in which it has asked for a certificate.
  context ??= createSecureContext({ ...throwawayCertificate(), sessionIdContext: 'faultline' });
  return new TLSSocket(socket, {
    isServer: true,
    secureContext: context,
    requestCert: true,
    rejectUnauthorized: false,
  });
}

/** Plays the client toward a database. Like the client that it stands for, it does not check the certificate. */
export function connectTls(socket: Socket): TLSSocket {
  return connect({ socket, rejectUnauthorized: false });
}

/** A login that may have failed because the proxy had ended its TLS. */
export interface Failure {
  /** What happened, as an obstacle. */
  readonly clause: string;
  /** Whether a probe for readiness may fail in the same way without the proxy. */
  readonly mayBeProbe: boolean;
}

/** Decides for all connections to one database whether the proxy ends their TLS. */
export class TlsPolicy {
  readonly #acceptsPlain: (() => Promise<boolean>) | undefined;
  #plainIsAccepted: Promise<boolean> | undefined;
  readonly #mayEnd: boolean;
  /** The failure because of which connections are only relayed. */
  #failure: Failure | undefined;
  #failuresInRow = 0;
  #hasLoginWorked = false;
  #isApplicationUp = false;

  constructor(mayEnd: boolean, acceptsPlain: (() => Promise<boolean>) | undefined) {
    this.#mayEnd = mayEnd;
    this.#acceptsPlain = acceptsPlain;
  }

  /** Whether to end TLS, and if so, how to go on to the database. */
  async decide(): Promise<'tls' | 'plain' | 'forbidden' | 'plain-refused' | Failure> {
    if (!this.#mayEnd) return 'forbidden';
    if (this.#failure !== undefined) return this.#failure;
    if (this.#acceptsPlain === undefined) return 'tls';
    this.#plainIsAccepted ??= this.#acceptsPlain().catch(() => {
      // A database that cannot tell yet refuses this login anyway.
      this.#plainIsAccepted = undefined;
      return true;
    });
    return (await this.#plainIsAccepted) ? 'plain' : 'plain-refused';
  }

  loginWorked(): void {
    this.#hasLoginWorked = true;
    this.#failuresInRow = 0;
  }

  /** Returns whether later connections are only relayed because of this failure. */
  loginFailed(failure: Failure): boolean {
    this.#failuresInRow++;
    // A start script may log in without checking the certificate, before an application that does check it.
    const isOutweighed = this.#hasLoginWorked && (failure.mayBeProbe || this.#isApplicationUp);
    if (isOutweighed && this.#failuresInRow < MOST_FAILURES) return false;
    this.#failure = failure;
    return true;
  }

  /** The probes for readiness are over, so TLS gets another try if one of them may have been the failure. */
  applicationIsUp(): void {
    this.#isApplicationUp = true;
    if (this.#failure?.mayBeProbe === true) this.#failure = undefined;
  }
}
