import type { Statement, StatementGate, StatementValue } from '../../../src/internal.js';
import { Lane, type Outlet, type Verdict } from './lane.js';
import type { Awaited, Conversation, Dialect, LoginStep, Reader } from './reader.js';

export type Side = 'client' | 'server';

/** One call of `watch`. If a gate watches twice, it gets no replies from the first time. */
export interface Watch {
  readonly gate: StatementGate;
}

/** What an exchange needs from its connection. */
export interface Surroundings extends Pick<Conversation, 'isLoopback' | 'login'> {
  /** By the side that receives. */
  readonly outlets: Readonly<Record<Side, Outlet>>;
  watch(): Watch | undefined;
  statement(text: string, values: readonly StatementValue[]): Statement;
  /** See `Conversation.relay`. */
  gaveUp(clause: string | undefined): void;
}

/** Either the bytes pass, or this asks the gate about them. */
type Report = 'pass' | (() => Promise<Verdict>);

const passes = (): Verdict => 'pass';

/** Leads the bytes of one connection past its reader and the gate. It knows nothing about sockets. */
export class Exchange implements Conversation {
  /** By the side that sends. */
  readonly lanes: Readonly<Record<Side, Lane>>;
  readonly #surroundings: Surroundings;
  #reader: Reader | undefined;
  /** Those of the current step. The gate hears of them afterward, so that it cannot disturb the reader. */
  readonly #reports: Report[] = [];
  #isAtTls = false;

  constructor(dialect: Dialect, surroundings: Surroundings) {
    this.#surroundings = surroundings;
    this.lanes = { client: new Lane(surroundings.outlets.server), server: new Lane(surroundings.outlets.client) };
    this.#reader = dialect.reader(this);
  }

  /** If TLS begins in the chunk, this returns the rest of it, which has not been forwarded. */
  receive(from: Side, chunk: Buffer): Buffer | undefined {
    const lane = this.lanes[from];
    let read = 0;
    let reported = 0;
    while (read < chunk.length && this.#reader !== undefined && !this.#isAtTls) {
      read = this.#step(this.#reader, from, chunk, read);
      if (this.#reports.length === 0) continue;
      lane.withhold(slice(chunk, reported, read));
      reported = read;
      this.#settle(lane);
    }
    if (this.#isAtTls) {
      this.#isAtTls = false;
      lane.withhold(slice(chunk, reported, read));
      this.release();
      return chunk.subarray(read);
    }
    if (reported < chunk.length) this.#leaveOver(lane, slice(chunk, reported, chunk.length));
    lane.deliver();
    return undefined;
  }

  /** Passes whatever is held. */
  release(): void {
    this.lanes.client.release();
    this.lanes.server.release();
  }

  get isWatched(): boolean {
    return this.#surroundings.watch() !== undefined;
  }

  get isLoopback(): boolean {
    return this.#surroundings.isLoopback;
  }

  pass(): void {
    if (this.isWatched) this.#reports.push('pass');
  }

  sent(text: string, values: readonly StatementValue[]): Awaited | undefined {
    const watch = this.#surroundings.watch();
    if (watch === undefined) return undefined;
    const statement = this.#surroundings.statement(text, values);
    this.#ask(watch, (gate) => gate.sent(statement).then(passes));
    return { answered: (reply) => this.#ask(watch, (gate) => gate.answered(statement, reply)) };
  }

  tlsBegins(): void {
    this.#isAtTls = true;
  }

  login(step: LoginStep): void {
    this.#surroundings.login(step);
  }

  relay(clause?: string): void {
    this.#reader = undefined;
    this.#surroundings.gaveUp(clause);
    for (const lane of Object.values(this.lanes)) {
      lane.pass();
      lane.deliver();
    }
  }

  #step(reader: Reader, from: Side, chunk: Buffer, start: number): number {
    try {
      return from === 'client' ? reader.fromClient(chunk, start) : reader.fromServer(chunk, start);
    } catch {
      this.relay('exchanges messages that faultline does not understand');
      return chunk.length;
    }
  }

  #ask(watch: Watch, question: (gate: StatementGate) => Promise<Verdict>): void {
    this.#reports.push(async () => (this.#surroundings.watch() === watch ? question(watch.gate) : 'pass'));
  }

  #settle(lane: Lane): void {
    for (const report of this.#reports.splice(0)) {
      const watch = this.#surroundings.watch();
      if (report === 'pass') lane.pass();
      else lane.hold(report());
      // The gate has stopped watching while it was being asked.
      if (this.#surroundings.watch() !== watch) lane.release();
    }
  }

  #leaveOver(lane: Lane, bytes: Buffer): void {
    if (this.#reader !== undefined && this.isWatched) lane.withhold(bytes);
    else lane.forward(bytes);
  }
}

function slice(chunk: Buffer, start: number, end: number): Buffer {
  return end - start === chunk.length ? chunk : chunk.subarray(start, end);
}
