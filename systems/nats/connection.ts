import { connect, type Socket } from 'node:net';
import { failed, FaultlineError, messageOf, type Clock, type Endpoint } from '../../src/index.js';
import { encodeMessage, LineParser, type Message, type ServerLine } from './wire.js';

/** Who we are, and what we know of the protocol. */
const HELLO = {
  verbose: false,
  pedantic: false,
  headers: true,
  no_responders: true,
  protocol: 1,
  lang: 'faultline',
  version: '1',
};

/** Name of the subscription for all answers. */
const ANSWERS = 'answers';

/**
 * While a stream has no leader, which may take ten seconds, every request is answered at once that nobody listens.
 * Whoever asks is held back for so long, so as not to ask without a pause, milliseconds.
 */
const NOBODY_MS = 100;
const NOBODY = failed('no-responders', 'nobody listens to that subject');

/** Who waits for messages. */
interface Listener {
  readonly take: (message: Message) => void;
  readonly end: (error: Error) => void;
}

/**
 * A connection of a client to its server. It dials when it is first needed, and again after it broke, but never sends
 * anything twice. Every request is answered at a subject of its own, so that an answer that comes late is nobody's.
 */
export class NatsConnection implements Disposable {
  readonly #endpoint: Endpoint;
  readonly #clock: Clock;
  /** Begins the subjects at which it is answered; nobody else has it. */
  readonly #inbox: string;
  /** By a subject of ours, or by the name of a subscription. */
  readonly #listeners = new Map<string, Listener>();
  #socket: Socket | undefined;
  #asked = 0;

  constructor(endpoint: Endpoint, name: string, clock: Clock) {
    this.#endpoint = endpoint;
    this.#clock = clock;
    this.#inbox = `_INBOX.${name}`;
  }

  /**
   * Publishes a message and gives the body of the one answer. Throws what `failed` makes if it reached nobody
   * (`not-connected`, `no-responders`), and FaultlineError `connection-lost` or the signal's reason if nobody knows.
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
   * Publishes a request for messages of a stream, and gives those that come, up to the first that is `last`. Throws
   * like `request`.
   */
  async gather(
    subject: string,
    body: string,
    last: (message: Message) => boolean,
    signal: AbortSignal,
  ): Promise<readonly Message[]> {
    const socket = this.#socket ?? (await this.#dial(signal));
    // They come with their own subjects: only the subscription tells whose they are.
    const [inbox, subscription] = [`${this.#inbox}.messages.${this.#asked}`, `s${this.#asked++}`];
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

  /** Asks, and gives the messages that come for a subject or subscription of ours. */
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
          if (message.status === 503) return reject(NOBODY);
          messages.push(message);
          if (!last(message)) return;
          // What comes after it, perhaps with it, is nobody's.
          this.#listeners.delete(name);
          resolve(messages);
        };
        this.#listeners.set(name, { take, end: reject });
        signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true, signal: settled.signal });
        if (signal.aborted) return reject(failed('not-sent', messageOf(signal.reason)));
        ask();
      });
    } catch (error) {
      if (error === NOBODY) await this.#clock.sleep(NOBODY_MS, signal).catch(() => undefined);
      throw error;
    } finally {
      settled.abort();
      this.#listeners.delete(name);
    }
  }

  /**
   * A socket whose subscription the server knows. Nothing has been asked of it before, so that whatever goes wrong is a
   * failure.
   */
  async #dial(signal: AbortSignal): Promise<Socket> {
    const socket = connect({ ...this.#endpoint, noDelay: true });
    const parser = new LineParser();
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
        socket.on('data', (bytes) => {
          try {
            for (const line of parser.feed(bytes)) {
              if (line.kind === 'pong') resolve();
              else this.#take(socket, line);
            }
          } catch (error) {
            ended(new FaultlineError('bad-answer', messageOf(error)));
          }
        });
        socket.write(`CONNECT ${JSON.stringify(HELLO)}\r\nSUB ${this.#inbox}.* ${ANSWERS}\r\nPING\r\n`);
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
    if (line.kind === 'ping') socket.write('PONG\r\n');
    if (line.kind === 'error') throw new TypeError(`the server says ${line.text}`);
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
