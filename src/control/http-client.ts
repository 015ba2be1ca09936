import { Agent, request } from 'node:http';
import { within } from '../time/within.js';
import type { Cluster, Endpoint } from './cluster.js';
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

/** A keep-alive connection to each of several servers, for one request at a time. */
export class HttpClient implements Exchanger {
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 2, maxFreeSockets: 2 });

  exchange(
    method: 'GET' | 'POST',
    endpoint: Endpoint,
    path: string,
    body: unknown,
    limit: ExchangeLimit,
    extraHeaders: Readonly<Record<string, string>> = {},
  ): Promise<Exchange> {
    const signal = within(limit.timeoutMs, ...(limit.signal === undefined ? [] : [limit.signal]));
    return new Promise((resolve) => {
      const text = body === undefined ? undefined : JSON.stringify(body);
      const content =
        text === undefined ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) };
      const headers = { ...content, ...extraHeaders };
      let connected = false;
      const call = request(
        { method, host: endpoint.host, port: endpoint.port, path, agent: this.#agent, headers, signal },
        (response) => {
          const chunks: Buffer[] = [];
          response.on('data', (chunk: Buffer) => chunks.push(chunk));
          response.on('error', (error) => resolve(lost(error, signal)));
          response.on('end', () => resolve(answerOf(response.statusCode ?? 0, Buffer.concat(chunks).toString('utf8'))));
        },
      );
      call.on('socket', (socket) => {
        // The server may have closed a reused connection, but we must assume that anything written to it arrived.
        connected = !socket.connecting;
        if (socket.connecting)
          socket.once('connect', () => {
            connected = true;
          });
      });
      call.on('error', (error) =>
        resolve(connected ? lost(error, signal) : { kind: 'not-sent', message: error.message }),
      );
      call.end(text);
    });
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }
}

function lost(error: Error, signal: AbortSignal): Exchange {
  return signal.aborted
    ? { kind: 'lost', code: 'timeout', message: 'no answer in time' }
    : { kind: 'lost', code: 'connection-lost', message: error.message };
}

function answerOf(status: number, text: string): Exchange {
  try {
    return { kind: 'answer', status, body: JSON.parse(text) as unknown };
  } catch {
    return { kind: 'lost', code: 'bad-answer', message: `status ${status} with a body that is not JSON` };
  }
}
