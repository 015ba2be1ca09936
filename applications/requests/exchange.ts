/** Sends the requests of one call, repeats them if the test says so, and keeps a record. */
import { defined, formatDuration } from '../../runner/index.js';
import { isUsageError, messageOf } from '../../src/errors.js';
import { isRefusal, isSuccess, type RecordedRequest } from '../../src/history/requests.js';
import type { AppOutcome, AppResponse } from '../../src/plugin/app-tests.js';
import { neverConnected } from '../../src/plugin/client-errors.js';
import type { Clock } from '../../src/time/clock.js';
import { stretched, unstretched } from '../../src/time/timeout-factor.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { parsed } from './body.js';
import { learnFromBody, learnFromHeaders, learnFromPath, learnFromVariables } from './credentials.js';
import { isChange, type Answer } from './effect.js';
import { wordsOfRequest, wordsOfResponse } from '../proof/excerpts.js';
import { originOf, type Connections } from './http.js';
import type { Identity } from './identity.js';
import { meaningOf, type Meaning } from './meaning.js';
import { draftOf, requestOf, type Draft, type Request } from './request.js';
import { SKIPPED } from '../round.js';
import type { Replica, Route } from './routes.js';

const MAX_ATTEMPTS = 7;
const MAX_OBSCURED_ATTEMPTS = 3;
/** How long the first attempt waits for its response, and how long the pause after it is. Both double each time. */
const FIRST_WAIT_MS = 700;
const FIRST_PAUSE_MS = 20;
const CREDENTIALS = /^(authorization|cookie)$/i;

/** The error code of a call whose last request got no response. */
export const NO_RESPONSE = 'no-response';

/** What the requests of a call share. */
export interface CallSetting {
  readonly connections: Connections;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly purpose: 'login' | 'setup' | 'action' | 'read';
  readonly outcome: AppOutcome | undefined;
  /** Whether the trial has seen this in a call of the same function. */
  readonly isUsual: (event: string) => boolean;
  /** Tells where a successful response differs from those in the trial. */
  readonly noveltyOf?: ((request: Request, response: AppResponse) => RecordedRequest['novelty']) | undefined;
  /** Set if the session is known to be good, so that a denial is an answer. */
  readonly trustsSession?: boolean | undefined;
  /** Is called whenever a request begins or ends. Its repeats do not count. */
  readonly onProgress?: () => void;
  readonly retries: boolean;
  /** With `retries`, the first attempt waits at least this long for its response. */
  readonly patienceMs?: number;
  /** If set, the client gives up on the first attempt after this time at the latest, as if its response were lost. */
  readonly givesUpMs?: number | undefined;
}

/** Who sends a request, and where. The names are those of `api.as` and `api.at`. */
export interface Sender {
  readonly route: Route;
  readonly identity: Identity;
  readonly user: string | undefined;
  readonly service: string | undefined;
}

interface Attempt extends Meaning {
  readonly response?: AppResponse;
  readonly remark?: string;
}

/** Thrown into the test if a request was not answered, or to end a call that is skipped. */
export class Unanswered extends Error {
  /** `request` is the last attempt, if there was one. */
  constructor(
    readonly code: string,
    readonly request?: RecordedRequest,
  ) {
    super(request === undefined ? code : `${request.method} ${request.path} was not answered`);
  }
}

export class Exchange {
  /** These records still have their secrets. A later request of the call may show what is one. */
  readonly requests: RecordedRequest[] = [];
  /** In the order in which they came. */
  readonly answers: Answer[] = [];
  /** Whether the fate of any request is unknown. */
  isInDoubt = false;
  /** Whether the test has asked for `api.url`, so that it may have made requests of its own. */
  hasShownUrl = false;
  /** Whether any request had a user or headers of its own, which may be credentials. */
  hasOwnHeaders = false;
  /** The sender whom the application no longer knew. */
  loggedOut: Sender | undefined;
  /** The requests whose end has not been awaited yet, and the first error of one. */
  readonly #sent: Promise<unknown>[] = [];
  #error: Error | undefined;

  constructor(readonly setting: CallSetting) {}

  /** Whether anything that the call has done so far may have changed data. */
  get mayHaveChanged(): boolean {
    return this.isInDoubt || this.answers.some(isChange);
  }

  /** Waits for the requests that the test has not awaited. */
  async settled(): Promise<void> {
    while (this.#sent.length > 0) await this.#sent.shift();
  }

  /** The outcome does not depend on whether the test has caught this error. */
  throwIfUnanswered(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  /** Every promise that the test gets must pass through here. */
  follow<T>(request: Promise<T>): Promise<T> {
    this.#sent.push(request.catch((error: Error) => (this.#error ??= error)));
    return request;
  }

  skip(): never {
    const { purpose } = this.setting;
    if (purpose !== 'action') throw mistake(`${purpose} calls api.skip`, 'Only an action can be skipped.');
    this.#error ??= new Unanswered(SKIPPED);
    throw this.#error;
  }

  urlOf({ replicas: [replica], basePath }: Route): string {
    const endpoint = replica?.endpoint();
    if (endpoint === undefined) throw (this.#error ??= new Unanswered(NO_RESPONSE));
    this.hasShownUrl = true;
    return originOf(endpoint) + basePath;
  }

  async send(sender: Sender, method: string, path: string, rest: readonly unknown[]): Promise<AppResponse> {
    const { onProgress } = this.setting;
    onProgress?.();
    return await this.#sendUntilAnswered(sender, draftOf(method, path, rest, sender.identity)).finally(onProgress);
  }

  async #sendUntilAnswered(sender: Sender, draft: Draft): Promise<AppResponse> {
    const { clock, signal, retries } = this.setting;
    const request = await requestOf(draft, sender.route.basePath, clock.wallMs());
    this.hasOwnHeaders ||= sender.user !== undefined || draft.options.headers !== undefined;
    let isInDoubt = false;
    for (let turn = 0; ; turn++) {
      const { fate, response, record, isLoggedOut } = await this.#attempt(sender, request, turn);
      // A refusal may be due to an earlier attempt that has worked or is still at work.
      const isObscured = isInDoubt && fate === 'answered' && (isRefusal(record) || record.hasErrors === true);
      if (fate === 'answered' && response !== undefined && !isObscured) {
        const purpose = [request.method, request.path, ...request.documents].join(' ');
        this.answers.push({ record, purpose, isReadOnly: request.isReadOnly });
        return response;
      }
      isInDoubt ||= fate === 'unknown';
      if (retries && turn + 1 < (isObscured ? MAX_OBSCURED_ATTEMPTS : MAX_ATTEMPTS)) {
        const pauseMs = turn === 0 ? 0 : FIRST_PAUSE_MS * 2 ** turn;
        await clock.sleep(pauseMs, signal).catch(() => undefined);
        if (!signal.aborted) continue;
      }
      this.isInDoubt ||= isInDoubt;
      if (isLoggedOut === true && !sender.route.isOutside) this.loggedOut = sender;
      throw new Unanswered(codeOf(record), record);
    }
  }

  async #attempt(sender: Sender, request: Request, turn: number): Promise<Attempt & { record: RecordedRequest }> {
    const { route, user, service } = sender;
    const { message } = request;
    const replica = route.replicas[turn % route.replicas.length] as Replica;
    learnFromHeaders(message.headers);
    learnFromPath(message.path);
    const body = parsed(Buffer.from(message.content ?? []).toString());
    learnFromBody(body);
    if (request.documents.length > 0) learnFromVariables(request.documents, body);
    const sent: RecordedRequest = {
      method: message.method,
      ...wordsOfRequest(request),
      node: replica.node,
      ...defined({ user, service }),
      ...(route.isOutside && { isOutside: true }),
      ...(request.isReadOnly && message.method === 'POST' && { isReadOnly: true }),
      ...(turn > 0 && { isRepeat: true }),
    };
    // The record must be there even if the call is abandoned meanwhile.
    const position = this.requests.push(sent) - 1;
    const attempt = await this.#transmit(sender, request, replica, turn);
    const { response, marks, remark = response && wordsOfResponse(response, request) } = attempt;
    const record = {
      ...sent,
      ...defined({ status: response?.status }),
      ...(remark && { remark }),
      ...marks,
    };
    this.requests[position] = record;
    return { ...attempt, record };
  }

  async #transmit(sender: Sender, request: Request, replica: Replica, turn: number): Promise<Attempt> {
    const { connections, clock, signal, retries, patienceMs = 0 } = this.setting;
    const givesUpMs = turn === 0 && !sender.route.isOutside ? this.setting.givesUpMs : undefined;
    const waitMs = givesUpMs ?? Math.max(stretched(FIRST_WAIT_MS), patienceMs) * 2 ** turn;
    const limit = retries ? clock.within(unstretched(waitMs), signal) : signal;
    const gaveUp: Attempt = { fate: 'unknown', remark: 'the client gave up, as if the response were lost' };
    const endpoint = replica.endpoint();
    if (endpoint === undefined) return { fate: 'ignored', remark: 'no connection' };
    try {
      const response = await connections.send(endpoint, request.message, limit);
      learnFromHeaders(response.headers);
      learnFromBody(response.body);
      return givesUpMs === undefined ? this.#receive(sender, request, response) : gaveUp;
    } catch (error) {
      if (isUsageError(error)) throw error;
      if (signal.aborted) return { fate: 'unknown', remark: messageOf(signal.reason) };
      if (limit.aborted && givesUpMs !== undefined) return gaveUp;
      if (limit.aborted) return { fate: 'unknown', remark: `no response within ${formatDuration(waitMs)}` };
      if (neverConnected(error)) return { fate: 'ignored', remark: 'no connection' };
      return { fate: 'unknown', remark: `no response: ${messageOf(error)}` };
    }
  }

  #receive({ route, identity, user }: Sender, request: Request, response: AppResponse): Attempt {
    const { purpose, isUsual, clock, trustsSession } = this.setting;
    const outcome = route.isOutside ? undefined : this.setting.outcome;
    const hasOwnCredentials = Object.keys(request.options.headers ?? {}).some((name) => CREDENTIALS.test(name));
    const mayBeLoggedOut = purpose !== 'login' && !route.isOutside && trustsSession !== true;
    const hasSession = mayBeLoggedOut && (identity.hasSession || hasOwnCredentials);
    // The cookies of `login` go with every later request, unless they have a Path. A user is as strict as a browser.
    identity.keepCookiesOf(response, user === undefined ? '/' : request.message.path, clock.wallMs());
    const meaning = meaningOf(request, response, { outcome, hasSession, isUsual });
    const { fate, marks } = meaning;
    const isPlainSuccess = fate === 'answered' && marks?.outcome === undefined && isSuccess({ ...response, ...marks });
    const novelty = isPlainSuccess && !route.isOutside ? this.setting.noveltyOf?.(request, response) : undefined;
    return { ...meaning, marks: { ...marks, ...defined({ novelty }) }, response };
  }
}

function codeOf({ status, hasErrors }: RecordedRequest): string {
  if (status === undefined) return NO_RESPONSE;
  return hasErrors === true ? 'graphql-errors' : `http-${status}`;
}
