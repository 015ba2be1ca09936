import { connect, type Socket } from 'node:net';
import { failed, FaultlineError, messageOf, type Clock, type Endpoint } from '../../src/internal.js';
import { encodeMessage, lineParser, type Message, type ServerLine } from './wire.js';

/** The CONNECT options, which identify the client and the protocol features it supports. */
const HELLO = {
  verbose: false,
  pedantic: false,
  headers: true,
  no_responders: true,
  protocol: 1,
  lang: 'faultline',
  version: '1',
};

/** The name of the subscription that receives all replies. */
const ANSWERS = 'answers';

/**
 * Delay before reporting "no responders", in milliseconds. While a stream has no leader, which can last ten seconds,
 * every request fails immediately, and clients would otherwise spin.
 */
const NO_RESPONDERS_DELAY_MS = 100;
const NO_RESPONDERS = failed('no-responders', 'the subject has no responders');

/** What a client connects to. */
export interface Target {
  readonly stream: string;
  /** Returns the server's current address. */
  endpoint(): Endpoint;
  /** Returns the credentials for CONNECT. */
  login?(): Promise<object>;
}

/** A caller that is waiting for messages. */
interface Listener {
  readonly take: (message: Message) => void;
  readonly end: (error: Error) => void;
}

/**
 * A client's connection to its server. It connects on first use and reconnects after a failure, but never resends. Each
 * request has its own reply subject, so a late reply cannot be matched to another request.
 */
export class NatsConnection implements Disposable {
  /** The name of the run's stream. */
  readonly stream: string;
  /** What the server has called itself, once a request has been made. */
  serverName: string | undefined;
  readonly #target: Target;
  readonly #clock: Clock;
  /** The prefix of the reply subjects, unique to this connection. */
  readonly #inbox: string;
  /** Keyed by reply subject or subscription name. */
  readonly #listeners = new Map<string, Listener>();
  #socket: Socket | undefined;
  #asked = 0;

  constructor(target: Target, name: string, clock: Clock) {
    this.stream = target.stream;
    this.#target = target;
    this.#clock = clock;
    this.#inbox = `_INBOX.${name}`;
  }

  /**
   * Publishes a message and returns the body of its reply. Throws a `failed` error (`not-connected`, `no-responders`)
   * if it was not delivered. If the outcome is unknown, throws a FaultlineError `connection-lost` or the signal's
   * reason.
   */
  async request(
    subject: string,
    body: string,
    signal: AbortSignal,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const socket = this.#socket ?? (await this.#dial(signal));
    const inbox = `${this.#inbox}.${this.#asked++}`;
    const [answer] = await this.#listen(
      inbox,
      () => socket.write(encodeMessage(subject, inbox, body, headers)),
      () => true,
      signal,
    );
    return answer?.body ?? '';
  }

  /**
   * Requests messages from a stream and returns them, up to the first one that satisfies `last`. Throws the same errors
   * as `request`.
   */
  async gather(
    subject: string,
    body: string,
    last: (message: Message) => boolean,
    signal: AbortSignal,
  ): Promise<readonly Message[]> {
    const socket = this.#socket ?? (await this.#dial(signal));
    // Stream messages keep their original subjects, so only the subscription identifies the request.
    const number = this.#asked++;
    const inbox = `${this.#inbox}.messages.${number}`;
    const subscription = `s${number}`;
    const ask = (): unknown => socket.write(`SUB ${inbox} ${subscription}\r\n${encodeMessage(subject, inbox, body)}`);
    try {
      return await this.#listen(subscription, ask, last, signal);
    } finally {
      if (socket === this.#socket) socket.write(`UNSUB ${subscription}\r\n`);
    }
  }

  [Symbol.dispose](): void {
    this.#break(new FaultlineError('closed', 'the connection was closed'));
  }

  /** Calls `ask`, then collects the messages for the named reply subject or subscription. */
  async #listen(
    name: string,
    ask: () => unknown,
    last: (message: Message) => boolean,
    signal: AbortSignal,
  ): Promise<readonly Message[]> {
    const settled = new AbortController();
    try {
      return await new Promise((resolve, reject) => {
        const messages: Message[] = [];
        const take = (message: Message): void => {
          if (message.status === 503) return reject(NO_RESPONDERS);
          messages.push(message);
          if (!last(message)) return;
          // Ignore later messages, even if they arrive in the same chunk.
          this.#listeners.delete(name);
          resolve(messages);
        };
        this.#listeners.set(name, { take, end: reject });
        signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true, signal: settled.signal });
        if (signal.aborted) return reject(failed('not-sent', messageOf(signal.reason)));
        ask();
      });
    } catch (error) {
      if (error === NO_RESPONDERS) await this.#clock.sleep(NO_RESPONDERS_DELAY_MS, signal).catch(() => undefined);
      throw error;
    } finally {
      settled.abort();
      this.#listeners.delete(name);
    }
  }

  /**
   * Connects and waits until the server has registered the subscription. No request has been sent yet, so any error is
   * a definite failure.
   */
  async #dial(signal: AbortSignal): Promise<Socket> {
    const hello = { ...HELLO, ...(await this.#target.login?.()) };
    const socket = connect({ ...this.#target.endpoint(), noDelay: true });
    const parser = lineParser();
    const done = new AbortController();
    try {
      await new Promise<void>((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true, signal: done.signal });
        if (signal.aborted) return reject(signal.reason as Error);
        const ended = (error: Error): void => {
          reject(error);
          if (socket === this.#socket) this.#break(error);
        };
        socket.on('error', (error) => ended(new FaultlineError('connection-lost', messageOf(error), { cause: error })));
        socket.on('close', () => ended(new FaultlineError('connection-lost', 'the server closed the connection')));
        socket.on('data', (bytes: Buffer) => {
          try {
            for (const line of parser.feed(bytes)) {
              if (line.kind === 'pong') resolve();
              else this.#take(socket, line);
            }
          } catch (error) {
            ended(new FaultlineError('bad-answer', messageOf(error)));
          }
        });
        socket.write(`CONNECT ${JSON.stringify(hello)}\r\nSUB ${this.#inbox}.* ${ANSWERS}\r\nPING\r\n`);
      });
    } catch (error) {
      socket.destroy();
      throw failed('not-connected', messageOf(error));
    } finally {
      done.abort();
    }
    this.#socket = socket;
    return socket;
  }

  #take(socket: Socket, line: ServerLine): void {
    if (line.kind === 'info') this.serverName = line.serverName;
    if (line.kind === 'ping') socket.write('PONG\r\n');
    if (line.kind === 'error') throw new TypeError(`the server reported an error: ${line.text}`);
    if (line.kind !== 'message') return;
    const { subject, subscription } = line.message;
    this.#listeners.get(subscription === ANSWERS ? subject : subscription)?.take(line.message);
  }

  #break(error: Error): void {
    this.#socket?.destroy();
    this.#socket = undefined;
    for (const { end } of this.#listeners.values()) end(error);
  }
}
