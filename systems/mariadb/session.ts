import { connect, type Socket } from 'node:net';
import type { Connection, QueryResult, ResultSetHeader, RowDataPacket } from 'mysql2/promise';
import { failed, messageOf, type Endpoint } from '../../src/index.js';

/** A server that speaks the MySQL protocol, and an account on it. */
export interface Login extends Endpoint {
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

type Values = readonly (string | number)[];

/** Runs statements in autocommit mode, one at a time. Replaces a broken connection, but never repeats a statement. */
export class Session implements Disposable {
  #socket: Socket | undefined;
  #connection: Connection | undefined;

  constructor(private readonly login: Login) {}

  /** Runs a query and returns its rows. */
  async rows(sql: string, values: Values, signal: AbortSignal): Promise<readonly Readonly<Record<string, unknown>>[]> {
    return this.#send<RowDataPacket[]>(sql, values, signal);
  }

  /** Runs a statement and returns the number of rows that it matched. */
  async change(sql: string, values: Values, signal: AbortSignal): Promise<number> {
    return (await this.#send<ResultSetHeader>(sql, values, signal)).affectedRows;
  }

  [Symbol.dispose](): void {
    // The driver's own `destroy` waits for the server to close its end, which a paused server does not do.
    this.#socket?.destroy(new Error('the client closed the connection'));
  }

  async #send<T extends QueryResult>(sql: string, values: Values, signal: AbortSignal): Promise<T> {
    const close = (): void => this[Symbol.dispose]();
    signal.addEventListener('abort', close);
    try {
      const connection = await this.#connected(signal);
      return (await connection.query<T>(sql, [...values]))[0];
    } finally {
      signal.removeEventListener('abort', close);
    }
  }

  async #connected(signal: AbortSignal): Promise<Connection> {
    const { createConnection } = await import('mysql2/promise');
    signal.throwIfAborted();
    if (this.#connection !== undefined && this.#socket?.readyState === 'open') return this.#connection;
    this[Symbol.dispose]();
    const { host, port, ...account } = this.login;
    this.#socket = connect({ host, port, noDelay: true });
    try {
      this.#connection = await createConnection({ ...account, stream: this.#socket, connectTimeout: 0 });
    } catch (error) {
      this[Symbol.dispose]();
      throw failed('open-failed', signal.aborted ? 'the server did not complete the login in time' : messageOf(error));
    }
    return this.#connection.on('error', () => undefined);
  }
}
