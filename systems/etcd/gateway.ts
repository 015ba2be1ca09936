import { failed, FaultlineError, isRecord, type Endpoint, type Exchanger } from '../../src/internal.js';

/**
 * Errors that etcd returns before it proposes a request, or when Raft drops the proposal. Such a request never takes
 * effect (see etcdserver/v3_server.go and raft/raft.go in etcd 3.4). The list deliberately omits all forms of "request
 * timed out", "server stopped", and "database space exceeded", which etcd also returns for writes that it has applied.
 */
const REFUSALS: ReadonlyMap<string, string> = new Map([
  ['etcdserver: too many requests', 'too-many-requests'],
  ['etcdserver: request is too large', 'too-large'],
  ['etcdserver: too many operations in txn request', 'too-many-operations'],
  ['etcdserver: not capable', 'not-capable'],
  ['raft proposal dropped', 'proposal-dropped'],
]);

/** Upper bound for a request, in milliseconds. The caller's signal normally aborts it sooner. */
const MAX_REQUEST_MS = 60_000;

/** The header of every response. */
export interface Header {
  /** The revision of the node's store, which increases by one with every change. */
  readonly revision: number;
  readonly term: number;
  /** The ID of the responding member, in decimal. */
  readonly member: string;
}

export interface Answer {
  readonly header: Header;
  readonly body: Readonly<Record<string, unknown>>;
}

/** A client for one node's v3 API, as JSON over HTTP. */
export class Gateway {
  readonly #http: Exchanger;
  readonly #endpoint: Endpoint;

  constructor(http: Exchanger, endpoint: Endpoint) {
    this.#http = http;
    this.#endpoint = endpoint;
  }

  /**
   * Sends a request once. Throws a `failed` error if it definitely had no effect, or a FaultlineError (`timeout`,
   * `connection-lost`, `bad-answer`, `etcd-error`) if the outcome is unknown.
   */
  async ask(path: string, body: unknown, signal: AbortSignal): Promise<Answer> {
    const answer = await this.post(path, body, signal);
    return { header: headerOf(answer['header']), body: answer };
  }

  /** Like `ask`, but needs no header: etcd confirms a transfer of leadership without one. */
  async post(path: string, body: unknown, signal: AbortSignal): Promise<Answer['body']> {
    const exchange = await this.#http.exchange('POST', this.#endpoint, path, body, {
      timeoutMs: MAX_REQUEST_MS,
      signal,
    });
    if (exchange.kind === 'not-sent') throw failed('not-connected', exchange.message);
    if (exchange.kind === 'lost') throw new FaultlineError(exchange.code, exchange.message);
    const { status, body: answer } = exchange;
    if (!isRecord(answer))
      throw new FaultlineError('bad-answer', `the response has status ${status}, but its body is not a JSON object`);
    if (status !== 200) throw refusal(status, answer);
    return answer;
  }
}

function refusal(status: number, answer: Readonly<Record<string, unknown>>): Error {
  const text = [answer['error'], answer['message']].find((field) => typeof field === 'string');
  const message = text ?? `status ${status}`;
  const code = REFUSALS.get(message);
  return code === undefined ? new FaultlineError('etcd-error', message) : failed(code, message);
}

function headerOf(header: unknown): Header {
  if (!isRecord(header)) throw new FaultlineError('bad-answer', 'the response has no header');
  return {
    revision: Number(header['revision'] ?? 0),
    term: Number(header['raft_term'] ?? 0),
    member: textOf(header['member_id']),
  };
}

/** Reads a 64-bit number, which the JSON API encodes as a string. */
export function textOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '0';
}
