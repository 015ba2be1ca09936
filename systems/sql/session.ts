import { Socket } from 'node:net';
import { failed, heeding, isRecord, messageOf, type Endpoint } from '../../src/internal.js';

export interface Account {
  readonly user: string;
  readonly password: string;
  readonly database?: string | undefined;
  /** Encrypts the connection. */
  readonly tls?: { readonly rejectUnauthorized: boolean; readonly ca?: string };
}

/** A server and an account on it. */
export type Login = Endpoint & Account;

export interface Result {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  /** The number of rows that a change matched. */
  readonly matched: number;
}

/** Runs one statement. Outside a transaction, it commits at once. */
export type Sql = (statement: string, ...values: readonly (string | number)[]) => Promise<Result>;

/** See `SqlSession.transaction`. */
export type Transaction = <T>(work: (sql: Sql) => Promise<T>, begin?: readonly string[], flush?: string) => Promise<T>;

/** Connects the socket and logs in. */
export type Driver = (socket: Socket, login: Login) => Promise<Sql>;

/** Runs statements one at a time. Replaces a broken connection, but never repeats a statement. */
export class SqlSession implements Disposable {
  #socket: Socket | undefined;
  #sql: Sql | undefined;

  constructor(
    private readonly driver: () => Promise<Driver>,
    private readonly login: () => Login | Promise<Login>,
  ) {}

  /** Whether the next statement will use the same connection as the last. */
  get isOpen(): boolean {
    return this.#sql !== undefined && this.#socket?.readyState === 'open';
  }

  /** Returns a function that runs statements. If the signal aborts during one, the connection is closed. */
  until(signal: AbortSignal): Sql {
    return async (...statement) => this.#send(this.#open() ?? (await this.#connect(signal)), signal, statement);
  }

  /**
   * Runs the statements of `work` between `begin` and COMMIT, all on one connection. The first error ends the
   * transaction, even if `work` catches it. That is a definite failure unless COMMIT was sent. After that, the driver's
   * error is thrown as it is, because the outcome may be unknown. The statement `flush` follows the COMMIT on the
   * same connection. If it fails, the outcome is unknown.
   */
  async transaction<T>(
    signal: AbortSignal,
    work: (sql: Sql) => Promise<T>,
    begin: readonly string[] = ['BEGIN'],
    flush?: string,
  ): Promise<T> {
    const connection = this.#open() ?? (await this.#connect(signal));
    let ended: Error | undefined;
    const assertAlive = (): void => {
      if (signal.aborted) ended ??= failed('timeout', 'the transaction did not reach its COMMIT in time');
      if (this.#open() !== connection) ended ??= failed('connection-lost', 'the connection closed before COMMIT');
      if (ended !== undefined) throw ended;
    };
    const sql: Sql = async (...statement) => {
      assertAlive();
      return this.#send(connection, signal, statement).catch((cause: unknown) => {
        if (signal.aborted) assertAlive();
        const code = codeOf(cause).toLowerCase().replaceAll('_', '-') || 'exception';
        throw (ended ??= Object.assign(failed(code, messageOf(cause)), { cause }));
      });
    };
    try {
      for (const statement of begin) await sql(statement);
      const result = await work(sql);
      assertAlive();
      ended = new Error('the transaction is over');
      await this.#send(connection, signal, ['COMMIT']);
      if (flush !== undefined)
        await this.#send(connection, signal, [flush]).catch((error: unknown) => {
          // The driver's code must not get through, because it could mean a definite failure.
          throw new Error(`the commit was not flushed: ${messageOf(error)}`);
        });
      return result;
    } catch (error) {
      ended ??= new Error('the transaction is over');
      // Closing the connection also rolls back.
      if (this.#open() === connection)
        await this.#send(connection, signal, ['ROLLBACK']).catch(() => this[Symbol.dispose]());
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#sql = undefined;
    // The drivers wait for the server to close its end, which a paused server does not do.
    this.#socket?.destroy(new Error('the client closed the connection'));
  }

  #open(): Sql | undefined {
    return this.isOpen ? this.#sql : undefined;
  }

  async #send(connection: Sql, signal: AbortSignal, statement: Parameters<Sql>): Promise<Result> {
    signal.throwIfAborted();
    try {
      return await heeding(signal, connection(...statement));
    } catch (error) {
      if (signal.aborted) this[Symbol.dispose]();
      throw error;
    }
  }

  async #connect(signal: AbortSignal): Promise<Sql> {
    this[Symbol.dispose]();
    try {
      const [driver, login] = await heeding(signal, Promise.all([this.driver(), this.login()]));
      this.#socket = new Socket().setNoDelay().on('error', () => undefined);
      return (this.#sql = await heeding(signal, driver(this.#socket, login)));
    } catch (cause) {
      this[Symbol.dispose]();
      const why = signal.aborted ? 'the server did not complete the login in time' : messageOf(cause) || codeOf(cause);
      throw Object.assign(failed('open-failed', why), { cause });
    }
  }
}

/** Returns the driver's code for an error of a statement or a login, or '' if there is none. */
export function codeOf(error: unknown): string {
  if (!isRecord(error)) return '';
  return typeof error['code'] === 'string' ? error['code'] : codeOf(error['cause']);
}
