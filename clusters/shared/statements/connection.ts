import type { Socket } from 'node:net';
import type { Statement, StatementValue } from '../../../src/index.js';
import { Exchange, type Side, type Watch } from './exchange.js';
import type { Ending, Outlet } from './lane.js';
import { Leg } from './leg.js';
import type { Dialect } from './reader.js';
import { acceptTls, connectTls, type TlsPolicy } from './tls.js';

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
  /** From when the proxy ends TLS until the login is over. A failure in between is probably its fault. */
  #isOnTrial = false;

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
      loginEnded: () => (this.#isOnTrial = false),
      loginNeedsTls: () => this.#blame(`${route.database} refused a login that faultline had decrypted`),
    });
    this.#listen();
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
    const { client, database } = this.#route;
    if (side === 'client') this.#blame(`${client()} checks the certificate of ${database}, or binds its login to it`);
    else if (error?.code?.startsWith('ERR_SSL') === true) this.#blame(`${database} did not accept faultline's TLS`);
    this.#isOnTrial = false;
    this.#exchange.lanes[side].close(how);
  }

  async #beginTls(): Promise<void> {
    const { database, tls } = this.#route;
    const decision = await tls.decide();
    if (decision === 'forbidden') return this.#exchange.relay('uses TLS');
    if (decision === 'plain-refused') this.#route.noteObstacle(`${database} accepts only connections with TLS`);
    if (decision === 'plain-refused' || decision === 'failed') return this.#exchange.relay();
    const secured = this.#legs.server.secure(connectTls);
    if (decision === 'plain') {
      // The database would log a handshake that was broken off.
      secured.once('secureConnect', () => secured.end()).resume();
      this.#legs.server = new Leg(await this.#route.dial());
      this.#allLegs.push(this.#legs.server);
    }
    this.#legs.client.secure(acceptTls);
    this.#isOnTrial = true;
  }

  #gaveUp(clause: string | undefined): void {
    const { client, database } = this.#route;
    this.#isOnTrial = false;
    if (clause !== undefined) this.#route.noteObstacle(`${client()} ${clause} on a connection to ${database}`);
  }

  #blame(clause: string): void {
    if (!this.#isOnTrial) return;
    this.#route.tls.giveUp();
    this.#route.noteObstacle(clause);
  }
}
