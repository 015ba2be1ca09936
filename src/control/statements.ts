/** The statements that an application sends to its databases, as a proxy between them sees and delays them. */

export const PROTOCOLS = ['postgres', 'mysql', 'redis'] as const;
export type Protocol = (typeof PROTOCOLS)[number];

/** A parameter or a column as text. It is null for SQL's NULL and Redis's nil. */
export type StatementValue = string | null;

/** A round trip that executes something. Long texts and values are clipped. They may contain secrets. */
export interface Statement {
  /** Unique among the statements of one `StatementTap`, as is `connection` among its connections. */
  readonly id: string;
  readonly connection: string;
  /** The user's name for the database, such as that of its service. */
  readonly database: string;
  readonly protocol: Protocol;
  /** The node that sent it, if its address tells. */
  readonly node?: string;
  /** SQL as it was sent, with `; ` between the statements of a batch. For Redis, the command in capitals. */
  readonly text: string;
  /** The parameters of the SQL, or the arguments of the command. */
  readonly values: readonly StatementValue[];
}

export interface Reply {
  /** The number of rows that SQL has returned or changed, if it concerns rows. */
  readonly rows?: number;
  /** The first row, or the first values of a reply of Redis. */
  readonly values?: readonly StatementValue[];
  /** The code is an SQLSTATE, or the first word of an error of Redis. The message may quote data. */
  readonly error?: { readonly code: string; readonly message: string };
  /** Whether the connection is inside a transaction afterward. */
  readonly inTransaction: boolean;
}

/**
 * Decides when statements and replies go on. Each is reported once it is complete, even if an earlier one of its
 * connection is still held, but a connection delivers them in order. Neither function may reject.
 */
export interface StatementGate {
  /** The database gets the statement once this has resolved. */
  sent(statement: Statement): Promise<void>;
  /** With `cut`, the application gets a reset of its connection instead of the reply. */
  answered(statement: Statement, reply: Reply): Promise<'pass' | 'cut'>;
}

/** The proxies in front of an application's databases. They only relay unless a gate is watching. */
export interface StatementTap {
  /**
   * Says why some statements cannot be seen, in clauses that complete "because", such as "app uses compression on a
   * connection to db".
   */
  obstacles(): Promise<readonly string[]>;
  /** Passes all statements through the gate, until the result is disposed. That releases whatever is still held. */
  watch(gate: StatementGate): Promise<AsyncDisposable>;
}
