import { failed, FaultlineError, isRecord, type Endpoint, type Exchanger } from '../../src/index.js';

/**
 * Refusals that come before a request is proposed, or from Raft when it does not take the proposal: it had no effect
 * and never will. By etcd's sources (etcdserver/v3_server.go, raft/raft.go in 3.4). Not among them: "request timed out"
 * in all its forms, "server stopped", and "database space exceeded", which etcd also says of a write that it has
 * carried out.
 */
const REFUSALS: ReadonlyMap<string, string> = new Map([
  ['etcdserver: too many requests', 'too-many-requests'],
  ['etcdserver: request is too large', 'too-large'],
  ['etcdserver: not capable', 'not-capable'],
  ['raft proposal dropped', 'proposal-dropped'],
]);

/** The signal ends an exchange before that, milliseconds. */
const LONGEST_MS = 60_000;

/** What every answer begins with. */
export interface Header {
  /** Of the node's store: grows by one with every change. */
  readonly revision: number;
  readonly term: number;
  /** Number of the node that answered, in decimal. */
  readonly member: string;
}

export interface Answer {
  readonly header: Header;
  readonly body: Readonly<Record<string, unknown>>;
}

/** etcd's v3 API as JSON over HTTP, at one node. */
export class Gateway {
  readonly #http: Exchanger;
  readonly #endpoint: Endpoint;

  constructor(http: Exchanger, endpoint: Endpoint) {
    this.#http = http;
    this.#endpoint = endpoint;
  }

  /**
   * Asks once. Throws what `failed` makes if the request certainly had no effect, and FaultlineError (`timeout`,
   * `connection-lost`, `bad-answer`, `etcd-error`) if nobody knows.
   */
  async ask(path: string, body: unknown, signal: AbortSignal): Promise<Answer> {
    const answer = await this.post(path, body, signal);
    return { header: headerOf(answer['header']), body: answer };
  }

  /** Like `ask`, but needs no header: etcd confirms a transfer of leadership without one. */
  async post(path: string, body: unknown, signal: AbortSignal): Promise<Answer['body']> {
    const exchange = await this.#http.exchange('POST', this.#endpoint, path, body, { timeoutMs: LONGEST_MS, signal });
    if (exchange.kind === 'not-sent') throw failed('not-connected', exchange.message);
    if (exchange.kind === 'lost') throw new FaultlineError(exchange.code, exchange.message);
    const { status, body: answer } = exchange;
    if (!isRecord(answer)) throw new FaultlineError('bad-answer', `status ${status} with a body that is no object`);
    if (status !== 200) throw refusal(status, answer);
    return answer;
  }
}

function refusal(status: number, answer: Readonly<Record<string, unknown>>): Error {
  const message =
    typeof answer['error'] === 'string'
      ? answer['error']
      : typeof answer['message'] === 'string'
        ? answer['message']
        : `status ${status}`;
  const code = REFUSALS.get(message);
  return code === undefined ? new FaultlineError('etcd-error', message) : failed(code, message);
}

function headerOf(header: unknown): Header {
  if (!isRecord(header)) throw new FaultlineError('bad-answer', 'an answer without a header');
  return {
    revision: Number(header['revision'] ?? 0),
    term: Number(header['raft_term'] ?? 0),
    member: textOf(header['member_id']),
  };
}

/** A number of 64 bits as JSON has it: a text. */
export function textOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '0';
}
