/** What the proxy needs from a protocol. A reader only looks at bytes: the proxy keeps, delays and forwards them. */
import type { Endpoint, Reply, StatementValue } from '../../../src/internal.js';

/** The first byte of a connection that begins with TLS. */
export const TLS_HANDSHAKE = 0x16;

export interface Dialect {
  /** Creates the reader of one connection. */
  reader(conversation: Conversation): Reader;
  /**
   * Set if a login would fail with TLS on both sides of the proxy. The proxy then ends TLS only if this resolves to
   * true, and goes on over a new, plain connection to the database.
   */
  readonly acceptsPlain?: (target: Endpoint) => Promise<boolean>;
}

/**
 * Each call is a step. It reads from `start` to the end of the current message or of the chunk, whichever comes first,
 * and returns where it stopped, which must be after `start`. If it throws, the connection is only relayed from then on.
 */
export interface Reader {
  fromClient(chunk: Buffer, start: number): number;
  fromServer(chunk: Buffer, start: number): number;
}

/**
 * What a reader reports during a step. A report concerns the bytes of that step's direction, from the previous report
 * to the end of the step. While a gate is watching, bytes wait for their report, so a reader must report whatever the
 * other side needs in order to go on. The first report of a step gets its bytes.
 */
export interface Conversation {
  /** If this is false, a reader need not decode anything. It can change between any two steps. */
  readonly isWatched: boolean;
  /** Whether the client connects from a loopback address. Some drivers then check no certificate. */
  readonly isLoopback: boolean;
  /** The bytes neither complete a statement nor let a driver finish one. */
  pass(): void;
  /** The bytes complete a statement. Unless a gate is watching, they pass, and there is no result. */
  sent(text: string, values: readonly StatementValue[]): Awaited | undefined;
  /** Both sides speak TLS after this step. The reader gets the decrypted bytes, or no more steps. */
  tlsBegins(): void;
  /** Shows whether a login fails because the proxy has ended its TLS. */
  login(step: LoginStep): void;
  /**
   * Gives up on the connection, and the reader gets no more steps. The clause follows the client's name, as in "uses
   * compression". Leave it out if no statement can follow, so that nothing is missed.
   */
  relay(clause?: string): void;
}

export type LoginStep =
  /** The client says that it only asks whether the database is up. */
  | 'probes'
  /** A client that insists on binding its login to the certificate hangs up now. So does one without a password. */
  | 'may-bind'
  /** The client may still check the certificate. */
  | 'may-check'
  | 'accepted'
  /** The database has refused this user without asking for a password, which it might not have done over TLS. */
  | 'refused-at-once'
  | 'refused';

/** A statement whose reply the gate expects. */
export interface Awaited {
  /** The bytes of the server complete the reply. */
  answered(reply: Reply): void;
}
