import type { Socket } from 'node:net';
import type { Statement, StatementValue } from '../../../src/internal.js';
import { Exchange, type Side, type Watch } from './exchange.js';
import type { Ending, Outlet } from './lane.js';
import { Leg } from './leg.js';
import type { Dialect } from './reader.js';
import { acceptTls, connectTls, type TlsPolicy } from './tls.js';
import { LoginTrial } from './trial.js';

/** What a connection needs from the proxy. */
export interface Route {
  readonly dialect: Dialect;
  readonly tls: TlsPolicy;
  readonly database: string;
  /** The client's name in obstacles. */
  readonly client: () => string;
  dial(): Promise<Socket>;
  watch(): Watch | undefined;
  statement(text: string, values: readonly StatementValue[]): Statement;
  noteObstacle(clause: string): void;
}

/** Joins a client and its database through an exchange, and steps into their TLS if it may. */
export class Connection {
  readonly #route: Route;
  readonly #legs: Record<Side, Leg>;
  /** Includes one that was replaced. */
  readonly #allLegs: Leg[];
  readonly #exchange: Exchange;
  #isSuspended = false;
  /** Set once the proxy has ended TLS. */
  #trial: LoginTrial | undefined;
  #obstacle: string | undefined;

  constructor(client: Socket, server: Socket, route: Route) {
    this.#route = route;
    this.#legs = { client: new Leg(client), server: new Leg(server) };
    this.#allLegs = Object.values(this.#legs);
    this.#exchange = new Exchange(route.dialect, {
      outlets: { client: this.#outlet('client'), server: this.#outlet('server') },
      isLoopback: /^(::1$|(::ffff:)?127\.)/.test(client.remoteAddress ?? ''),
      watch: () => route.watch(),
      statement: (text, values) => route.statement(text, values),
      gaveUp: (clause) => this.#gaveUp(clause),
      login: (step) => this.#trial?.step(step),
    });
    this.#listen();
  }

  /** Why its statements cannot be seen. */
  get obstacle(): string | undefined {
    return this.#obstacle;
  }

  async closed(): Promise<void> {
    for (const leg of this.#allLegs) await leg.closed;
  }

  release(): void {
    this.#exchange.release();
  }

  destroy(): void {
    for (const leg of this.#allLegs) leg.destroy();
  }

  #outlet(side: Side): Outlet {
    return {
      write: (bytes) => {
        this.#legs[side].write(bytes);
        this.#regulate();
      },
      close: (how) => {
        if (how === 'end') this.#legs[side].end();
        else this.#legs[side].reset();
        if (how === 'cut') this.#legs.server.destroy();
      },
    };
  }

  #listen(): void {
    this.#isSuspended = false;
    for (const side of ['client', 'server'] as const) {
      this.#legs[side].listen({
        data: (chunk) => this.#receive(side, chunk),
        ended: (how, error) => this.#ended(side, how, error),
        drained: () => this.#regulate(),
      });
    }
  }

  #receive(from: Side, chunk: Buffer): void {
    if (from === 'client') this.#trial?.clientSpoke();
    const unread = this.#exchange.receive(from, chunk);
    if (unread === undefined) return this.#regulate();
    this.#isSuspended = true;
    this.#legs[from].suspend(unread);
    this.#legs[from === 'client' ? 'server' : 'client'].suspend();
    this.#beginTls()
      .then(() => this.#listen())
      .catch(() => this.destroy());
  }

  /** Reads from a side only while there is room for its bytes. */
  #regulate(): void {
    if (this.#isSuspended) return;
    const { client, server } = this.#legs;
    client.setFlowing(!server.isFull && !this.#exchange.lanes.client.isFull);
    server.setFlowing(!client.isFull && !this.#exchange.lanes.server.isFull);
  }

  #ended(side: Side, how: Ending, error: NodeJS.ErrnoException | undefined): void {
    if (side === 'client') this.#trial?.clientLeft();
    else this.#trial?.serverLeft(error);
    this.#exchange.lanes[side].close(how);
  }

  async #beginTls(): Promise<void> {
    const { database, tls } = this.#route;
    const decision = await tls.decide();
    if (decision === 'forbidden') return this.#exchange.relay('uses TLS');
    if (decision === 'plain-refused') return this.#relayBecause(`${database} accepts only connections with TLS`);
    if (typeof decision === 'object') return this.#relayBecause(decision.clause);
    const secured = this.#legs.server.secure(connectTls);
    if (decision === 'plain') {
      // The database would log a handshake that was broken off.
      secured.once('secureConnect', () => secured.end()).resume();
      this.#legs.server = new Leg(await this.#route.dial());
      this.#allLegs.push(this.#legs.server);
    }
    this.#trial = this.#secureClient();
  }

  #secureClient(): LoginTrial {
    const route = this.#route;
    const leg = this.#legs.client;
    const secured = leg.secure(acceptTls);
    const plainBytes = leg.bytesSent;
    return new LoginTrial({
      database: route.database,
      client: route.client,
      hasShakenHands: () => leg.bytesSent > plainBytes,
      hasOwnCertificate: () => secured.getPeerX509Certificate() !== undefined,
      worked: () => route.tls.loginWorked(),
      failed: (failure) => {
        if (route.tls.loginFailed(failure)) route.noteObstacle(failure.clause);
      },
    });
  }

  #gaveUp(clause: string | undefined): void {
    const { client, database } = this.#route;
    this.#trial = undefined;
    if (clause !== undefined) this.#noteObstacle(`${client()} ${clause} on a connection to ${database}`);
  }

  #relayBecause(obstacle: string): void {
    this.#noteObstacle(obstacle);
    this.#exchange.relay();
  }

  #noteObstacle(obstacle: string): void {
    this.#obstacle = obstacle;
    this.#route.noteObstacle(obstacle);
  }
}
