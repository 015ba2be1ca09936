/** Decides what a response says about its request. */
import { isRecord } from '../../src/history/is-record.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import type { AppOutcome, AppResponse, RequestOptions, ResponseOutcome } from '../../src/plugin/app-tests.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';
import { mistake, show } from '../../targets/client-file/mistake.js';
import { errorsIn, isAboutLogin, kindOf } from './graphql.js';
import type { Request } from './request.js';

const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const TOO_MANY_REQUESTS = 429;
const CREATED = 201;
const NO_ERROR = /^(0|false|none|null|ok|success)?$/i;
/** Timeout middleware and proxies send these after the handler has begun. */
const TIMEOUTS = [408, 499];
const REDIRECTS = [301, 302, 303, 307, 308];
export const LOGIN_PAGE = /(log|sign)[-_]?(in|on)\b|\/sessions?\/new\b/i;
const OUTCOMES: readonly unknown[] = ['ok', 'refused', 'unknown'] satisfies ResponseOutcome[];
const OUTCOME_HINT = "It returns 'ok', 'refused' or 'unknown', or nothing to let the status decide.";

export interface Meaning {
  /** `answered`: the test gets the response. `ignored`: it had no effect and tells nothing. `unknown`: it may have. */
  readonly fate: 'answered' | 'ignored' | 'unknown';
  /** Set if the application no longer seems to know the sender. */
  readonly isLoggedOut?: boolean;
  /** What the history must know beside the status. */
  readonly marks?: Pick<RecordedRequest, 'outcome' | 'isExpected' | 'hasErrors' | 'mayBeRefusal' | 'novelty'>;
}

export interface Circumstances {
  /** The export of the test file. */
  readonly outcome: AppOutcome | undefined;
  /** Whether the sender has cookies or a token that the application may have forgotten. */
  readonly hasSession: boolean;
  /** Whether a single client got such a response too, without any fault. The test then expects it. */
  readonly isUsual: (response: string) => boolean;
}

/** Throws a usage error for a mistake in `outcome`. */
export function meaningOf(request: Request, response: AppResponse, circumstances: Circumstances): Meaning {
  const { refusedBy, answeredBy } = request.options;
  const { status } = response;
  if (names(refusedBy, status) && status >= 500) return { fate: 'ignored', marks: { outcome: 'refused' } };
  if (names(refusedBy, status)) return { fate: 'ignored', isLoggedOut: status === UNAUTHORIZED };
  const isExpected = names(answeredBy, status);
  const outcome = isExpected ? undefined : decided(circumstances.outcome, request, response);
  // A form redirects on success, but also to the login page if its session is gone.
  const mayBeDone = outcome === undefined ? !request.isReadOnly : outcome === 'ok';
  if (mayBeDone && isSentToLogin(response, circumstances))
    return { fate: 'unknown', isLoggedOut: true, marks: { outcome: 'unknown' } };
  if (isExpected) return { fate: 'answered', marks: { isExpected } };
  if (outcome !== undefined) return { fate: outcome === 'unknown' ? 'unknown' : 'answered', marks: { outcome } };
  return status < 300 ? ofSuccess(request, response, circumstances) : ofOtherStatus(request, response, circumstances);
}

function decided(outcome: AppOutcome | undefined, request: Request, response: AppResponse) {
  const { method, path, body } = request;
  let decision: unknown;
  try {
    decision = outcome?.(response, { method, path, body });
  } catch (error) {
    throw mistake(
      `outcome threw for ${method} ${path} → ${response.status}: ${messageWithPlace(error)}`,
      'It sees every response, including error pages and those without a body.',
    );
  }
  // As in `status === 200 && 'refused'`.
  if (decision === undefined || decision === null || decision === false) return undefined;
  if (OUTCOMES.includes(decision)) return decision as ResponseOutcome;
  if (!(decision instanceof Promise)) throw mistake(`outcome returned ${show(decision)}`, OUTCOME_HINT);
  decision.catch(() => undefined);
  throw mistake('outcome returned a promise', `Remove async. ${OUTCOME_HINT}`);
}

function ofSuccess(request: Request, response: AppResponse, { isUsual }: Circumstances): Meaning {
  const errors = request.documents.length === 0 ? [] : errorsIn(response.body);
  const unusual = errors.filter((error) => !isUsual(kindOf(error)));
  if (unusual.length > 0)
    return { fate: 'unknown', isLoggedOut: unusual.some(isAboutLogin), marks: { outcome: 'unknown', hasErrors: true } };
  if (errors.length > 0) return { fate: 'answered', marks: { hasErrors: true } };
  const mayBeRefusal = !request.isReadOnly && (isFormAgain(request, response) || reportsError(request, response));
  return { fate: 'answered', ...(mayBeRefusal && { marks: { mayBeRefusal } }) };
}

function isFormAgain({ options }: Request, { headers }: AppResponse): boolean {
  const expectsRedirect = REDIRECTS.some((status) => names(options.answeredBy, status));
  return expectsRedirect && /html/i.test(String(headers['content-type']));
}

/** JSON-RPC and many other APIs answer every request with status 200. */
function reportsError(request: Request, { status, body }: AppResponse): boolean {
  if (status === CREATED || !isRecord(body)) return false;
  const sent = isRecord(request.body) ? request.body : {};
  // A field that the request has sent is the application's data.
  const { error, ok, success } = Object.fromEntries(Object.entries(body).filter(([name]) => !(name in sent)));
  return isError(error) || ok === false || success === false;
}

/** Some APIs fill the field even after a success, as in `{ code: 0, message: '' }`. */
function isError(value: unknown): boolean {
  if (typeof value === 'string') return !NO_ERROR.test(value);
  if (typeof value === 'object') return Object.values(value ?? {}).some(isError);
  return Boolean(value);
}

function ofOtherStatus(request: Request, response: AppResponse, circumstances: Circumstances): Meaning {
  const { status } = response;
  if (status >= 500 || TIMEOUTS.includes(status)) return { fate: 'unknown' };
  if (status === TOO_MANY_REQUESTS) return { fate: 'ignored' };
  if (status === UNAUTHORIZED) return { fate: 'ignored', isLoggedOut: true };
  const mayBeDenial = status === FORBIDDEN || (request.isReadOnly && REDIRECTS.includes(status));
  const isDenied = mayBeDenial && circumstances.hasSession && !circumstances.isUsual(`status ${status}`);
  if (isDenied || isSentToLogin(response, circumstances)) return { fate: 'ignored', isLoggedOut: true };
  return { fate: 'answered' };
}

function isSentToLogin({ status, headers }: AppResponse, { hasSession, isUsual }: Circumstances): boolean {
  if (!hasSession || !REDIRECTS.includes(status)) return false;
  return LOGIN_PAGE.test(String(headers['location'])) && !isUsual('a redirect to the login page');
}

function names(statuses: RequestOptions['refusedBy'], status: number): boolean {
  return [statuses].flat().includes(status);
}
