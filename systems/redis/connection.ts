import { connect, type Socket } from 'node:net';
import { FaultlineError, messageOf, type Endpoint } from '../../src/internal.js';
import type { StreamParser } from '../shared/stream-parser.js';
import { encodeCommand, replyParser, type Command, type Encoding, type Reply } from './resp.js';

/**
 * The result of a pipeline of commands. With `not-sent`, nothing was written. With `lost`, any of them may have
 * executed.
 */
export type Exchange =
  | { readonly kind: 'answered'; readonly replies: readonly Reply[] }
  | { readonly kind: 'not-sent' | 'lost'; readonly code: string; readonly message: string };

interface Waiting {
  readonly count: number;
  readonly replies: Reply[];
  readonly settle: (exchange: Exchange) => void;
}

/**
 * A connection to a Redis server or sentinel, with one exchange at a time. It connects on first use and reconnects
 * after a failure, but never resends.
 */
export class RedisConnection implements Disposable {
  readonly #endpoint: Endpoint;
  readonly #login: readonly string[] | undefined;
  readonly #encoding: Encoding;
  #socket: Socket | undefined;
  #waiting: Waiting | undefined;

  /** `login` is the AUTH command, if the server needs one. */
  constructor(endpoint: Endpoint, login?: readonly string[], encoding: Encoding = 'utf8') {
    this.#encoding = encoding;
    this.#login = login;
    this.#endpoint = endpoint;
  }

  /** Pipelines the commands and waits for all replies, or until the signal aborts. Never rejects. */
  async exchange(commands: readonly Command[], signal: AbortSignal): Promise<Exchange> {
    if (this.#waiting !== undefined)
      return { kind: 'not-sent', code: 'busy', message: 'the connection is waiting for another answer' };
    const socket = this.#socket ?? (await this.#dial(signal));
    if (!('write' in socket)) return socket;
    return new Promise((resolve) => {
      const late = (): void => this.#break(codeOf(signal.reason), messageOf(signal.reason));
      const settle = (exchange: Exchange): void => {
        signal.removeEventListener('abort', late);
        this.#waiting = undefined;
        resolve(exchange);
      };
      this.#waiting = { count: commands.length, replies: [], settle };
      signal.addEventListener('abort', late, { once: true });
      if (signal.aborted)
        return settle({ kind: 'not-sent', code: codeOf(signal.reason), message: messageOf(signal.reason) });
      socket.write(Buffer.concat(commands.map(encodeCommand)));
    });
  }

  [Symbol.dispose](): void {
    this.#break('closed', 'the connection was closed');
  }

  /** Returns a connected socket, or a `not-sent` result. */
  async #dial(signal: AbortSignal): Promise<Socket | Exchange> {
    const socket = connect({ ...this.#endpoint, noDelay: true });
    const failure = await new Promise<Error | undefined>((resolve) => {
      const late = (): void => resolve(signal.reason as Error);
      if (signal.aborted) return late();
      signal.addEventListener('abort', late, { once: true });
      socket
        .once('connect', () => resolve(undefined))
        .on('error', resolve)
        .once('close', () => signal.removeEventListener('abort', late));
      socket.once('connect', () => signal.removeEventListener('abort', late));
    });
    if (failure !== undefined) {
      socket.destroy();
      return { kind: 'not-sent', code: codeOf(failure), message: messageOf(failure) };
    }
    const parser = replyParser(this.#encoding);
    socket.on('data', (bytes: Buffer) => this.#take(socket, parser, bytes));
    socket.on('error', (error) => this.#ended(socket, codeOf(error), messageOf(error)));
    socket.on('close', () => this.#ended(socket, 'connection-closed', 'the server closed the connection'));
    this.#socket = socket;
    if (this.#login === undefined) return socket;
    // If the login is rejected, the server also rejects every command.
    const login = await this.exchange([this.#login], signal);
    if (login.kind === 'answered') return socket;
    this.#break(login.code, login.message);
    return { ...login, kind: 'not-sent' };
  }

  #take(socket: Socket, parser: StreamParser<Reply>, bytes: Buffer): void {
    if (socket !== this.#socket) return;
    try {
      const replies = parser.feed(bytes);
      const waiting = this.#waiting;
      if (waiting === undefined) return;
      waiting.replies.push(...replies);
      if (waiting.replies.length >= waiting.count) waiting.settle({ kind: 'answered', replies: waiting.replies });
    } catch (error) {
      this.#break('bad-answer', messageOf(error));
    }
  }

  #ended(socket: Socket, code: string, message: string): void {
    if (socket === this.#socket) this.#break(code, message);
  }

  /** Resets the connection, so that a late reply is not mistaken for the next command's. */
  #break(code: string, message: string): void {
    this.#socket?.resetAndDestroy();
    this.#socket = undefined;
    this.#waiting?.settle({ kind: 'lost', code, message });
  }
}

/** Sends commands on a new connection. Returns undefined if there is no reply. */
export async function askOnce(
  endpoint: Endpoint,
  commands: readonly (readonly string[])[],
  signal: AbortSignal,
): Promise<readonly Reply[] | undefined> {
  using connection = new RedisConnection(endpoint);
  const exchange = await connection.exchange(commands, signal);
  return exchange.kind === 'answered' ? exchange.replies : undefined;
}

function codeOf(error: unknown): string {
  if (error instanceof FaultlineError) return error.code;
  const code = (error as { readonly code?: unknown } | null)?.code;
  return typeof code === 'string' ? code.toLowerCase().replaceAll('_', '-') : 'exception';
}
