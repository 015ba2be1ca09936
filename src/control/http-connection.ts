import { connect, type Socket } from 'node:net';
import { messageOf } from '../errors.js';
import type { Endpoint } from './endpoint.js';
import { ResponseReader, type HttpResponse } from './http-response.js';
import type { Exchange } from './machine.js';

/** All connections read into this buffer, because each copies its bytes out at once. */
const READ = Buffer.allocUnsafe(64 * 1024);
const KEEP_ALIVE_MS = 1000;
const NOT_ASCII = /[\x80-\xff]/;

interface Pending {
  readonly request: string;
  readonly reader: ResponseReader;
  readonly settle: (exchange: Exchange) => void;
}

/**
 * A connection for one HTTP request at a time. It does not keep the process alive. It uses no library, because a small
 * request takes twice the processor time with undici's `dispatch`, and nearly three times with `node:http`.
 */
export class HttpConnection {
  readonly #socket: Socket;
  #pending: Pending | undefined;
  #hasConnected = false;

  constructor({ host, port }: Endpoint) {
    const onread = { buffer: READ, callback: (length: number) => this.#receive(READ.toString('latin1', 0, length)) };
    this.#socket = connect({ host, port, onread, noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS })
      .unref()
      .on('connect', () => this.#connected())
      .on('end', () => this.#ended())
      .on('error', (error) => this.#lose(messageOf(error)))
      .on('close', () => this.#lose('socket hang up'));
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** Sends the text of a request. `settle` is called once, and never before this returns. */
  send(request: string, settle: Pending['settle']): void {
    this.#pending = { request, reader: new ResponseReader(), settle };
    if (this.#hasConnected) this.#socket.write(request);
  }

  /** Stops waiting for the response, and closes the connection. */
  giveUp(): void {
    this.#lose('no answer in time', 'timeout');
  }

  close(): void {
    this.#socket.destroy();
  }

  /** If the request had been written earlier, every refused connection would cost a second error. */
  #connected(): void {
    this.#hasConnected = true;
    if (this.#pending !== undefined) this.#socket.write(this.#pending.request);
  }

  #receive(bytes: string): true {
    try {
      // A server that speaks unasked could be taken to answer the next request.
      if (this.#pending === undefined) this.close();
      const response = this.#pending?.reader.push(bytes);
      if (response !== undefined) this.#answer(response);
    } catch (error) {
      this.#lose(messageOf(error));
    }
    return true;
  }

  #ended(): void {
    this.close();
    const response = this.#pending?.reader.end();
    if (response !== undefined) this.#answer(response);
  }

  #answer(response: HttpResponse): void {
    if (!response.keepsAlive) this.close();
    this.#settle(exchangeOf(response));
  }

  /** The server may have closed a reused connection, but we must assume that anything written to it arrived. */
  #lose(message: string, code: 'timeout' | 'connection-lost' = 'connection-lost'): void {
    this.close();
    this.#settle(this.#hasConnected ? { kind: 'lost', code, message } : { kind: 'not-sent', message });
  }

  #settle(exchange: Exchange): void {
    const pending = this.#pending;
    this.#pending = undefined;
    pending?.settle(exchange);
  }
}

function exchangeOf({ status, body }: HttpResponse): Exchange {
  const text = NOT_ASCII.test(body) ? Buffer.from(body, 'latin1').toString('utf8') : body;
  try {
    return { kind: 'answer', status, body: JSON.parse(text) as unknown };
  } catch {
    return { kind: 'lost', code: 'bad-answer', message: `status ${status} with a body that is not JSON` };
  }
}
