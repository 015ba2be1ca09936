import type { Cluster, Endpoint } from './cluster.js';
import { HttpConnection } from './http-connection.js';
import type { Exchange } from './machine.js';

/** When to give up on an exchange. */
export interface ExchangeLimit {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** Sends HTTP requests with JSON bodies to nodes, one at a time. */
export interface Exchanger extends Disposable {
  /** Sends a request and waits for the response until `limit` is reached. Never rejects. */
  exchange(
    method: 'GET' | 'POST',
    endpoint: Endpoint,
    path: string,
    body: unknown,
    limit: ExchangeLimit,
  ): Promise<Exchange>;
}

/** Returns an exchanger for a real or simulated cluster. `from` names the sender in diagrams. */
export function exchangerFor(cluster: Pick<Cluster, 'exchange'>, from?: string): Exchanger {
  const exchange = cluster.exchange?.bind(cluster);
  if (exchange === undefined) return new HttpClient();
  return {
    exchange: (method, endpoint, path, body, limit) =>
      exchange({ method, endpoint, path, body, ...limit, ...(from === undefined ? {} : { from }) }),
    [Symbol.dispose]: () => undefined,
  };
}

/** Characters that would end a part of a request early. */
const BREAKS_PATH = /\s/;
const BREAKS_HEADER = /[\r\n]/;

/** A keep-alive connection to each of several servers, for one request at a time. */
export class HttpClient implements Exchanger {
  /** By the address of its server. */
  readonly #idle = new Map<string, HttpConnection>();
  readonly #busy = new Set<HttpConnection>();

  exchange(
    method: 'GET' | 'POST',
    endpoint: Endpoint,
    path: string,
    body: unknown,
    { timeoutMs, signal }: ExchangeLimit,
    extraHeaders?: Readonly<Record<string, string>>,
  ): Promise<Exchange> {
    return new Promise((resolve) => {
      if (signal?.aborted === true) return resolve({ kind: 'not-sent', message: 'no answer in time' });
      const address = addressOf(endpoint);
      const request = headOf(method, address, path, extraHeaders) + contentOf(method, body);
      const connection = this.#take(address, endpoint);
      const giveUp = (): void => connection.giveUp();
      const timer = setTimeout(giveUp, timeoutMs);
      signal?.addEventListener('abort', giveUp);
      connection.send(request, (exchange) => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', giveUp);
        this.#putBack(address, connection);
        resolve(exchange);
      });
    });
  }

  /** Closes all connections. A later request opens a new one. */
  [Symbol.dispose](): void {
    for (const connection of [...this.#idle.values(), ...this.#busy]) connection.close();
    this.#idle.clear();
  }

  #take(address: string, endpoint: Endpoint): HttpConnection {
    const idle = this.#idle.get(address);
    const connection = idle?.isOpen === true ? idle : new HttpConnection(endpoint);
    this.#idle.delete(address);
    this.#busy.add(connection);
    return connection;
  }

  #putBack(address: string, connection: HttpConnection): void {
    this.#busy.delete(connection);
    if (this.#idle.has(address)) connection.close();
    else if (connection.isOpen) this.#idle.set(address, connection);
  }
}

function addressOf({ host, port }: Endpoint): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

function headOf(method: string, address: string, path: string, headers: Readonly<Record<string, string>> = {}): string {
  if (BREAKS_PATH.test(path)) throw new TypeError('the path of a request must not contain white space');
  let head = `${method} ${path || '/'} HTTP/1.1\r\nHost: ${address}\r\nConnection: keep-alive\r\n`;
  for (const [name, value] of Object.entries(headers)) {
    if (BREAKS_HEADER.test(name + value)) throw new TypeError('a header of a request must not contain a line break');
    head += `${name}: ${value}\r\n`;
  }
  return head;
}

/** The headers that describe the body, the empty line, and the body. */
function contentOf(method: string, body: unknown): string {
  if (body === undefined) return method === 'POST' ? 'content-length: 0\r\n\r\n' : '\r\n';
  const text = JSON.stringify(body);
  return `content-type: application/json\r\ncontent-length: ${Buffer.byteLength(text)}\r\n\r\n${text}`;
}
