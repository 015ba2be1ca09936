import type { Socket } from 'node:net';
import type { Endpoint, Protocol, StatementGate, StatementTap } from '../../../src/internal.js';
import { Connection, type Route } from './connection.js';
import { DIALECTS } from './dialects.js';
import { Entrance, type EntranceOptions } from './entrance.js';
import type { Watch } from './exchange.js';
import { TlsPolicy } from './tls.js';

export interface ProxiedDatabase extends EntranceOptions {
  /** The user's name for it. */
  readonly database: string;
  readonly protocol: Protocol;
  /**
   * Whether to answer TLS with a throwaway certificate. A client that checks it loses one connection, and all later
   * ones are only relayed.
   */
  readonly endsTls: boolean;
  readonly nodeOf?: (remoteAddress: string) => string | undefined;
  /** What obstacles call the client at this address, if not by its node. */
  readonly nameOf?: (remoteAddress: string) => string | undefined;
}

/** A proxy in front of any number of databases. It uses only what is built into Node.js. */
export class StatementProxy implements StatementTap, AsyncDisposable {
  readonly #idPrefix: string;
  readonly #entrances: Entrance[] = [];
  readonly #connections = new Set<Connection>();
  readonly #policies: TlsPolicy[] = [];
  #obstacles = new Set<string>();
  #hasWatched = false;
  #watch: Watch | undefined;
  #lastConnection = 0;
  #lastStatement = 0;

  /** The prefix keeps apart the ids of several proxies that share a gate. */
  constructor({ idPrefix = '' }: { readonly idPrefix?: string } = {}) {
    this.#idPrefix = idPrefix;
  }

  /** Returns the address that leads to the database. It refuses connections while the database does. */
  async open(options: ProxiedDatabase): Promise<Endpoint> {
    const { database, protocol, target, endsTls } = options;
    const dialect = DIALECTS[protocol];
    const entrance = new Entrance(options, (client, server) => {
      const route = { dialect, tls, database, dial, ...this.#reporting(options, client) };
      this.#keep(new Connection(client, server, route));
    });
    const dial = (): Promise<Socket> => entrance.dial();
    const { acceptsPlain } = dialect;
    const tls = new TlsPolicy(endsTls, acceptsPlain && (() => acceptsPlain(target)));
    this.#policies.push(tls);
    this.#entrances.push(entrance);
    return entrance.open();
  }

  async obstacles(): Promise<readonly string[]> {
    return [...this.#obstacles];
  }

  /** A new gate takes over from one that is still watching. */
  async watch(gate: StatementGate): Promise<AsyncDisposable> {
    if (!this.#hasWatched) this.#endStart();
    const watch = { gate };
    this.#setWatch(watch);
    return {
      [Symbol.asyncDispose]: async () => {
        if (this.#watch === watch) this.#setWatch(undefined);
      },
    };
  }

  /** Closes the ports and resets all connections. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#watch = undefined;
    for (const entrance of this.#entrances) entrance[Symbol.dispose]();
    for (const connection of this.#connections) connection.destroy();
    await Promise.all([...this.#connections].map((connection) => connection.closed()));
  }

  /** The first gate comes when the application is up. A connection that has ended by then hides nothing from it. */
  #endStart(): void {
    this.#hasWatched = true;
    this.#obstacles = new Set([...this.#connections].flatMap(({ obstacle }) => obstacle ?? []));
    for (const policy of this.#policies) policy.applicationIsUp();
  }

  #setWatch(watch: Watch | undefined): void {
    this.#watch = watch;
    for (const connection of this.#connections) connection.release();
  }

  #keep(connection: Connection): void {
    this.#connections.add(connection);
    void connection.closed().then(() => this.#connections.delete(connection));
  }

  #reporting(
    { database, protocol, nodeOf, nameOf = nodeOf }: ProxiedDatabase,
    client: Socket,
  ): Pick<Route, 'client' | 'watch' | 'statement' | 'noteObstacle'> {
    const connection = `${this.#idPrefix}${++this.#lastConnection}`;
    const address = (client.remoteAddress ?? '').replace(/^::ffff:/, '');
    return {
      client: () => nameOf?.(address) ?? 'the application',
      watch: () => this.#watch,
      statement: (text, values) => {
        const id = `${this.#idPrefix}${++this.#lastStatement}`;
        const statement = { id, connection, database, protocol, text, values };
        // A node may connect before its address is known.
        const node = nodeOf?.(address);
        return node === undefined ? statement : { ...statement, node };
      },
      noteObstacle: (clause) => this.#obstacles.add(clause),
    };
  }
}
