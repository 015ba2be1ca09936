/** Makes a request of the arguments that a test gives to `api`. */
import { randomUUID } from 'node:crypto';
import { defined } from '../../runner/index.js';
import { isRecord } from '../../src/history/is-record.js';
import type { RequestOptions } from '../../src/plugin/app-tests.js';
import { mistake, show } from '../../targets/client-file/mistake.js';
import { encoded, parsed } from './body.js';
import { documentsIn, isQuery } from './graphql.js';
import type { Message } from './http.js';
import { Identity } from './identity.js';

const OPTIONS: readonly string[] = ['refusedBy', 'answeredBy', 'headers'] satisfies (keyof RequestOptions)[];
const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];
const WITH_BODY = ['POST', 'PUT', 'PATCH'];
const USUAL_HEADERS = { accept: 'application/json', 'user-agent': 'faultline' };

/** A request as the test has written it. */
export interface Draft {
  readonly method: string;
  readonly path: string;
  readonly body: unknown;
  readonly options: RequestOptions;
  /** The user's identity, with the request's own headers on top. */
  readonly identity: Identity;
}

export interface Request extends Draft {
  readonly message: Message;
  /** Its GraphQL documents, if it has any. */
  readonly documents: readonly string[];
  readonly isReadOnly: boolean;
}

/** Throws a usage error at once, so that the error's stack leads to the test's line. */
export function draftOf(method: string, path: unknown, rest: readonly unknown[], sender: Identity): Draft {
  if (typeof path !== 'string' || /^\w+:\/\//.test(path))
    throw mistake(
      `${show(path)} is not a path`,
      "Leave out the host, as in api.get('/products'). To reach another service, use api.at.",
    );
  const { body, options } = argumentsOf(rest);
  const identity = new Identity(sender);
  identity.add(options.headers ?? {});
  return { method, path: path.startsWith('/') ? path : `/${path}`, body, options, identity };
}

/** The options may take the place of the body. */
function argumentsOf([first, second]: readonly unknown[]): Pick<Draft, 'body' | 'options'> {
  const fields = isRecord(first) ? Object.keys(first) : [];
  if (second === undefined && fields.length > 0 && fields.every((field) => OPTIONS.includes(field)))
    return { body: undefined, options: first as RequestOptions };
  const unknown = Object.keys(second ?? {}).find((field) => !OPTIONS.includes(field));
  if (unknown !== undefined)
    throw mistake(`a request has no option ${unknown}`, `The options are ${OPTIONS.join(', ')}.`);
  return { body: first, options: second ?? {} };
}

/** `nowMs` is the time of day, by which cookies expire. */
export async function requestOf(draft: Draft, basePath: string, nowMs: number): Promise<Request> {
  const { method, identity } = draft;
  const path = (basePath + draft.path).replace(/[^!-~]+/g, encodeURIComponent);
  const cookie = identity.cookieFor(path, nowMs);
  const shared = identity.headers;
  const own = Object.entries(draft.options.headers ?? {}).find(([name]) => name.toLowerCase() === 'content-type')?.[1];
  // Handlers expect an object, and some frameworks reject JSON without any content.
  const body = draft.body === undefined && WITH_BODY.includes(method) ? {} : draft.body;
  const { content, type } = body === undefined ? {} : await encoded(body, { own, shared: shared['content-type'] });
  const isSafe = SAFE_METHODS.includes(method);
  const headers = {
    ...USUAL_HEADERS,
    ...(!isSafe && { 'idempotency-key': randomUUID() }),
    ...shared,
    ...defined({ 'content-type': type, cookie }),
  };
  const documents = documentsIn(fieldsOf(draft, type));
  const isReadOnly = isSafe || (documents.length > 0 && documents.every(isQuery));
  return { ...draft, message: { method, path, headers, content }, documents, isReadOnly };
}

function fieldsOf({ path, body }: Draft, type = ''): unknown {
  if (body === undefined) return Object.fromEntries(new URLSearchParams(/\?(.*)/s.exec(path)?.[1]));
  if (body instanceof URLSearchParams || body instanceof FormData) return Object.fromEntries(body);
  if (typeof body !== 'string') return body;
  return /^application\/graphql\s*(;|$)/i.test(type) ? { query: body } : parsed(body);
}
