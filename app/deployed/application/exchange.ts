/** The `api` of one call. It sends the call's requests, repeats them if the test says so, and keeps a record. */
import { randomUUID } from 'node:crypto';
import type { Node } from '../../../src/control/cluster.js';
import { isUsageError, messageOf } from '../../../src/errors.js';
import { isRecord } from '../../../src/history/is-record.js';
import type { RecordedRequest } from '../../../src/history/requests.js';
import type { AppApi, AppResponse, RequestOptions } from '../../../src/plugin/app-tests.js';
import { neverConnected } from '../../../src/plugin/client-errors.js';
import type { Clock } from '../../../src/time/clock.js';
import { defined } from '../../shared/defined.js';
import { clip, formatDuration, showValue } from '../../shared/text.js';
import { mistake, show } from '../client-file/mistake.js';
import { learnFromBody, learnFromHeaders, learnFromPath } from './credentials.js';
import { encoded, parsed, type Connections, type Message } from './http.js';
import { Identity } from './identity.js';

const OPTIONS: readonly string[] = ['refusedBy', 'answeredBy', 'headers'] satisfies (keyof RequestOptions)[];
/** Without credentials or over a rate limit, a request has no effect, and its response says nothing about the data. */
const REFUSALS = [401, 429];
const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];
const WITH_BODY = ['POST', 'PUT', 'PATCH'];
const MAX_ATTEMPTS = 7;
const MAX_OBSCURED_ATTEMPTS = 3;
/** How long the first attempt waits for its response, and how long the pause after it is. Both double each time. */
const FIRST_WAIT_MS = 700;
const FIRST_PAUSE_MS = 20;
/** Far more than is shown, so that the secrets in that part are whole when they are hidden. */
const KEPT_LENGTH = 2000;

/** The error code of a call whose last request got no response. */
export const NO_RESPONSE = 'no-response';

/** What the requests of a call share. */
export interface CallSetting {
  readonly connections: Connections;
  /** The client's own node, and then those at which a request may be repeated. */
  readonly nodes: readonly Node[];
  readonly identity: Identity;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly retries: boolean;
  /** If set, the client gives up on the first attempt after this time at the latest, as if its response were lost. */
  readonly givesUpMs?: number | undefined;
}

/**
 * `answered`: the test gets the response. `refused`: the request had no effect. `unknown`: it may have had one.
 * `obscured`: a repeat got a 4xx, which may be due to an earlier attempt that has worked or is still at work.
 */
type Fate = 'answered' | 'refused' | 'unknown' | 'obscured';

interface Attempt {
  readonly fate: Fate;
  readonly response?: AppResponse;
  readonly remark?: string;
}

/** Thrown into the test if a request was not answered. */
export class Unanswered extends Error {}

export class Exchange {
  /** These records still have their secrets. A later request of the call may show what is one. */
  readonly requests: RecordedRequest[] = [];
  /** Whether a request other than a GET was answered, and whether the fate of any request is unknown. */
  hasChanged = false;
  isInDoubt = false;
  /** The requests whose end has not been awaited yet, and the first error of one. */
  readonly #sent: Promise<unknown>[] = [];
  #error: Error | undefined;

  readonly api: AppApi = {
    get: (path, ...rest) => this.#bodyOf('GET', path, rest),
    post: (path, ...rest) => this.#bodyOf('POST', path, rest),
    put: (path, ...rest) => this.#bodyOf('PUT', path, rest),
    patch: (path, ...rest) => this.#bodyOf('PATCH', path, rest),
    delete: (path, ...rest) => this.#bodyOf('DELETE', path, rest),
    send: (method, path, ...rest) => this.#followed(this.#send(method.toUpperCase(), path, rest)),
  };

  constructor(readonly setting: CallSetting) {}

  /** Waits for the requests that the test has not awaited. */
  async settled(): Promise<void> {
    while (this.#sent.length > 0) await this.#sent.shift();
  }

  /** The outcome does not depend on whether the test has caught this error. */
  throwIfUnanswered(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  #bodyOf(method: string, path: string, rest: readonly unknown[]): Promise<unknown> {
    return this.#followed(this.#send(method, path, rest).then(({ body }): unknown => body));
  }

  #followed<T>(request: Promise<T>): Promise<T> {
    this.#sent.push(request.catch((error: Error) => (this.#error ??= error)));
    return request;
  }

  async #send(method: string, path: string, rest: readonly unknown[]): Promise<AppResponse> {
    const { clock, signal, retries } = this.setting;
    const { body, options } = argumentsOf(rest);
    const message = this.#messageOf(method, path, body, options);
    let isInDoubt = false;
    for (let turn = 0; ; turn++) {
      const { fate, response } = await this.#attempt(message, options, turn, isInDoubt);
      if (fate === 'answered' && response !== undefined) {
        this.hasChanged ||= !SAFE_METHODS.includes(method);
        return response;
      }
      isInDoubt ||= fate === 'unknown';
      if (retries && turn + 1 < (fate === 'obscured' ? MAX_OBSCURED_ATTEMPTS : MAX_ATTEMPTS)) {
        const pauseMs = turn === 0 ? 0 : FIRST_PAUSE_MS * 2 ** turn;
        await clock.sleep(pauseMs, signal).catch(() => undefined);
        if (!signal.aborted) continue;
      }
      this.isInDoubt ||= isInDoubt;
      throw new Unanswered(`${method} ${path} was not answered`);
    }
  }

  #messageOf(method: string, path: string, body: unknown, { headers = {} }: RequestOptions): Message {
    if (typeof path !== 'string' || /^\w+:\/\//.test(path))
      throw mistake(`${show(path)} is not a path`, "Leave out the host, as in api.get('/products').");
    // Handlers expect an object, and some frameworks reject JSON without any content.
    const sent = body === undefined && WITH_BODY.includes(method) ? {} : body;
    const { content, type } = sent === undefined ? {} : encoded(sent);
    const key = SAFE_METHODS.includes(method) ? undefined : randomUUID();
    const identity = new Identity(this.setting.identity);
    identity.add(headers);
    return {
      method,
      path: (path.startsWith('/') ? path : `/${path}`).replace(/[^!-~]+/g, encodeURIComponent),
      content,
      headers: {
        accept: 'application/json',
        ...defined({ 'content-type': type, 'idempotency-key': key }),
        ...identity.headers,
      },
    };
  }

  async #attempt(message: Message, options: RequestOptions, turn: number, isInDoubt: boolean): Promise<Attempt> {
    const { nodes } = this.setting;
    const node = nodes[turn % nodes.length] as Node;
    const body = Buffer.from(message.content ?? []).toString();
    learnFromHeaders(message.headers);
    learnFromPath(message.path);
    learnFromBody(parsed(body));
    const sent: RecordedRequest = {
      method: message.method,
      path: message.path,
      ...(body !== '' && body !== '{}' && { body: clip(body, KEPT_LENGTH) }),
      node: node.name,
      ...(turn > 0 && { isRepeat: true }),
    };
    // The record must be there even if the call is abandoned meanwhile.
    const position = this.requests.push(sent) - 1;
    const attempt = await this.#transmit(node, message, turn, (status) => fateOf(status, options, isInDoubt));
    const { response, remark = showValue(response?.body ?? undefined, KEPT_LENGTH) } = attempt;
    this.requests[position] = {
      ...sent,
      ...defined({ status: response?.status }),
      ...(remark !== '' && (response === undefined || response.status >= 300) && { remark }),
      ...(names(options.answeredBy, response?.status) && { isExpected: true }),
    };
    return attempt;
  }

  async #transmit(node: Node, message: Message, turn: number, judge: (status: number) => Fate): Promise<Attempt> {
    const { connections, identity, clock, signal, retries } = this.setting;
    const givesUpMs = turn === 0 ? this.setting.givesUpMs : undefined;
    const waitMs = givesUpMs ?? FIRST_WAIT_MS * 2 ** turn;
    const limit = retries ? clock.within(waitMs, signal) : signal;
    const gaveUp: Attempt = { fate: 'unknown', remark: 'the client gave up, as if the response were lost' };
    const endpoint = endpointOf(node);
    if (endpoint === undefined) return { fate: 'refused', remark: 'no connection' };
    try {
      const response = await connections.send(endpoint, message, limit);
      learnFromHeaders(response.headers);
      learnFromBody(response.body);
      if (givesUpMs !== undefined) return gaveUp;
      identity.keepCookiesOf(response);
      const { location } = response.headers;
      return { fate: judge(response.status), response, ...(location && { remark: `to ${String(location)}` }) };
    } catch (error) {
      if (isUsageError(error)) throw error;
      if (signal.aborted) return { fate: 'unknown', remark: messageOf(signal.reason) };
      if (limit.aborted && givesUpMs !== undefined) return gaveUp;
      if (limit.aborted) return { fate: 'unknown', remark: `no response within ${formatDuration(waitMs)}` };
      if (neverConnected(error)) return { fate: 'refused', remark: 'no connection' };
      return { fate: 'unknown', remark: `no response: ${messageOf(error)}` };
    }
  }
}

/** A stopped container has no address. */
function endpointOf(node: Node): ReturnType<Node['endpoint']> | undefined {
  try {
    return node.endpoint('client');
  } catch {
    return undefined;
  }
}

/** `isInDoubt` says that an earlier attempt may still take effect. */
function fateOf(status: number, { refusedBy, answeredBy }: RequestOptions, isInDoubt: boolean): Fate {
  if (names(refusedBy, status)) return 'refused';
  const isExpected = names(answeredBy, status);
  if (!isExpected && REFUSALS.includes(status)) return 'refused';
  if (!isExpected && status >= 500) return 'unknown';
  return status >= 400 && isInDoubt ? 'obscured' : 'answered';
}

function names(statuses: RequestOptions['refusedBy'], status: number | undefined): boolean {
  return status !== undefined && [statuses].flat().includes(status);
}

/** The options may take the place of the body. */
function argumentsOf([first, second]: readonly unknown[]): { body: unknown; options: RequestOptions } {
  const fields = isRecord(first) ? Object.keys(first) : [];
  if (second === undefined && fields.length > 0 && fields.every((field) => OPTIONS.includes(field)))
    return { body: undefined, options: first as RequestOptions };
  const unknown = Object.keys(second ?? {}).find((field) => !OPTIONS.includes(field));
  if (unknown !== undefined)
    throw mistake(`a request has no option ${unknown}`, `The options are ${OPTIONS.join(', ')}.`);
  return { body: first, options: second ?? {} };
}
