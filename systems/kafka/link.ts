/** A connection to one node. The driver's own clients are not used, because they follow advertised addresses. */
import type * as Kafka from '@platformatic/kafka';
import type * as Apis from '@platformatic/kafka/apis';
import { heeding, isRecord, type Node } from '../../src/internal.js';

export type Driver = typeof Apis &
  Pick<typeof Kafka, 'Connection' | 'NetworkError' | 'ResponseError' | 'protocolAPIsById'>;

/** One exchange with a node, in the terms of the driver. */
export type Request<T> = (driver: Driver, connection: Kafka.Connection) => Promise<T>;

interface Opened {
  readonly connection: Kafka.Connection;
  readonly ready: Promise<void>;
}

const CLIENT_ID = 'faultline';
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** An error that a node has answered with. Its code is Kafka's name for it, as in `not-leader-or-follower`. */
export class KafkaError extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

export function isKafkaError(error: unknown, ...codes: readonly string[]): error is KafkaError {
  return error instanceof KafkaError && codes.includes(error.code);
}

let loading: Promise<Driver> | undefined;

/** The driver takes half a second to load. */
function loadDriver(): Promise<Driver> {
  return (loading ??= importDriver());
}

async function importDriver(): Promise<Driver> {
  const { Connection, NetworkError, ResponseError, protocolAPIsById } = await import('@platformatic/kafka');
  return { ...(await import('@platformatic/kafka/apis')), Connection, NetworkError, ResponseError, protocolAPIsById };
}

/** Connects on demand, and again after a failure. It never repeats a request. */
export class Link implements Disposable {
  #opened: Opened | undefined;

  /** `port` is another one than that of the clients, at the same address. */
  constructor(
    readonly node: Node,
    private readonly port?: number,
  ) {}

  /** If this rejects, nothing has been sent. */
  async connect(signal: AbortSignal): Promise<void> {
    await this.ask(async () => undefined, signal);
  }

  async ask<T>(request: Request<T>, signal: AbortSignal): Promise<T> {
    const driver = await loadDriver();
    signal.throwIfAborted();
    const opened = (this.#opened ??= this.#open(driver));
    try {
      await heeding(signal, opened.ready);
      return await heeding(signal, request(driver, opened.connection));
    } catch (error) {
      if (error instanceof KafkaError) throw error;
      if (error instanceof driver.ResponseError) throw answeredError(error);
      // Kafka answers in order, so a request without an answer would hold up all later ones.
      this.#drop(opened);
      throw error instanceof driver.NetworkError ? innermost(error) : error;
    }
  }

  [Symbol.dispose](): void {
    if (this.#opened !== undefined) this.#drop(this.#opened);
  }

  #open({ Connection }: Driver): Opened {
    const { host, port } = this.node.endpoint('client');
    // The caller's signal is the only time limit.
    const connection = new Connection(CLIENT_ID, {
      connectTimeout: LONGEST_TIMER_MS,
      requestTimeout: LONGEST_TIMER_MS,
    });
    const opened = { connection, ready: Promise.resolve(connection.connect(host, this.port ?? port)) };
    opened.ready.catch(() => undefined);
    connection.on('error', () => this.#drop(opened));
    connection.on('close', () => this.#drop(opened));
    return opened;
  }

  #drop(opened: Opened): void {
    if (this.#opened === opened) this.#opened = undefined;
    opened.connection.socket.destroy();
  }
}

/** Makes one request on a connection of its own. */
export async function askOnce<T>(node: Node, request: Request<T>, signal: AbortSignal): Promise<T> {
  using link = new Link(node);
  return await link.ask(request, signal);
}

function answeredError({ errors, response }: Kafka.ResponseError): KafkaError {
  const first = errors[0] as Kafka.ProtocolError;
  const code = String(first['apiId']).toLowerCase().replaceAll('_', '-');
  return new KafkaError(code, explanationIn(response) ?? first.message);
}

/** Kafka's own words for an error, wherever a response has them. */
function explanationIn(part: unknown): string | undefined {
  if (!isRecord(part) && !Array.isArray(part)) return undefined;
  const { errorMessage } = part as { readonly errorMessage?: unknown };
  if (typeof errorMessage === 'string' && errorMessage !== '') return errorMessage;
  return Object.values(part).map(explanationIn).find(Boolean);
}

/** The socket's error says more than the driver's. */
function innermost(error: Error): Error {
  return error.cause instanceof Error ? error.cause : error;
}
