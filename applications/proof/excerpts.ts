/**
 * What the history keeps of a request and its response. They are first put into words, and shortened only when their
 * call has ended: a later request may show what is a secret, and a secret must be whole to be found.
 */
import { clip, defined, plural, showValue } from '../../runner/index.js';
import { jsonOf } from '../../src/history/json.js';
import { isSuccess, type RecordedRequest } from '../../src/history/requests.js';
import type { AppResponse } from '../../src/plugin/app-tests.js';
import { looksRandom } from '../../src/secrets/fields.js';
import { hideInData, withStandIns } from '../../src/secrets/hide.js';
import { parsed } from '../requests/body.js';
import { ROUND_ID } from '../../src/secrets/possible-tokens.js';
import { withoutMiddle } from './differences.js';
import { operationIn } from './graphql-words.js';
import { errorsIn } from '../requests/graphql.js';
import { isPage, summaryOfPage, titleOfPage } from './pages.js';
import type { Request } from '../requests/request.js';

/** Far more than is stored, so that the secrets in that part are whole when they are hidden. */
const KEPT_LENGTH = 2000;
const KEPT_BODY_LENGTH = 64_000;
const STORED_LENGTH = 160;
/** A body gets more room, because a proof must find the part in which it differs from others. */
const STORED_BODY_LENGTH = 600;
const LONG_VALUE = /[^"&=]{100,}/g;
const STORED_VALUE_LENGTH = 60;
/** The name of a field is left alone. */
const LONG_WORD = /\w[\w+=-]{15,}(?![\w+=-]|":)/g;
const STORED_WORD_LENGTH = 5;
/** The fields that frameworks add to every form. */
const FORM_NOISE = /csrf|xsrf|^(authenticity_token|_token|__RequestVerificationToken|_wpnonce|utf8)$/i;
const BINARY = /[\0\uFFFD]/;

type Field = readonly [name: string, value: unknown];

/** The path and the body of a request, as a reader wants to see them. */
export function wordsOfRequest(request: Request): Pick<RecordedRequest, 'path' | 'body'> {
  const { path } = request.message;
  const [, route = path, query] = /^(.*?)\?(.*)/s.exec(path) ?? [];
  const isInPath = request.body === undefined && request.documents.length > 0;
  const operation = isInPath ? operationIn(Object.fromEntries(new URLSearchParams(query))) : undefined;
  if (operation !== undefined) return { path: route, body: operation };
  const body = clip(wordsOfBody(request), KEPT_BODY_LENGTH);
  return body === '' || body === '{}' ? { path } : { path, body };
}

function wordsOfBody({ body, message, documents }: Request): string {
  if (body instanceof FormData) return `multipart ${wordsOfForm([...body])}`;
  const content = Buffer.from(message.content ?? []);
  const text = content.toString();
  const type = message.headers['content-type'] ?? '';
  if (BINARY.test(text)) return `<${plural(content.length, 'byte')} of ${type}>`;
  if (/urlencoded/i.test(type) && text !== '{}') return wordsOfForm([...new URLSearchParams(text)]);
  if (documents.length === 0) return text;
  const data = parsed(text);
  return operationIn(typeof data === 'string' ? { query: data } : data) ?? text;
}

function wordsOfForm(fields: readonly Field[]): string {
  const telling = fields.filter(([name]) => !FORM_NOISE.test(name));
  return telling.map((field) => `${field[0]}=${wordsOfField(field)}`).join('&');
}

function wordsOfField([name, value]: Field): string {
  if (value instanceof File) return `<${value.name}, ${plural(value.size, 'byte')}>`;
  // Once a form is decoded, its text no longer shows where a password with spaces ends.
  return String(Object.values(hideInData({ [name]: value }) as object)[0]);
}

/** The start of a response, as a reader wants to see it. It is empty if there is nothing to see. */
export function wordsOfResponse({ status, headers, body }: AppResponse, request: Request): string {
  const { location } = headers;
  const isRedirect = status >= 300 && status < 400;
  if (location !== undefined && (isRedirect || body === null)) return `to ${String(location)}`;
  const errors = request.documents.length === 0 ? [] : errorsIn(body);
  const messages = errors.map(({ message, code }) => (code === '' ? message : `${message} (${code})`));
  if (messages.length > 0) return clip(`errors: ${[...new Set(messages)].join('; ')}`, KEPT_LENGTH);
  if (typeof body === 'string' && BINARY.test(body)) return '<binary data>';
  if (!isPage(body)) return showValue(body ?? undefined, KEPT_LENGTH);
  const isErrorPage = status >= 400;
  return clip(request.isReadOnly && !isErrorPage ? titleOfPage(body) : summaryOfPage(body, isErrorPage), KEPT_LENGTH);
}

/** Whether the words for a response say no more than a result that is stored anyway. */
export function repeats({ remark }: RecordedRequest, result: unknown): boolean {
  return remark === clip(jsonOf(result), KEPT_LENGTH);
}

/** A request as it may be stored. */
export function storedRequest(request: RecordedRequest): RecordedRequest {
  const { path, body, remark, user, status } = request;
  const mayHoldToken = status !== undefined && status < 300 && isSuccess(request) && request.hasErrors !== true;
  return {
    ...request,
    path: storedText(path),
    ...defined({
      body: body && storedBody(body),
      remark: remark && (mayHoldToken ? storedSuccess(remark) : storedText(remark)),
      user: user && storedText(user),
    }),
  };
}

export function storedText(text: string): string {
  return clip(withStandIns(text), STORED_LENGTH);
}

/** A token under a harmless name is recognized only once a later call sends it, so no random word is stored whole. */
function storedSuccess(text: string): string {
  const shorten = (word: string): string =>
    looksRandom(word) && !ROUND_ID.test(word) ? clip(word, STORED_WORD_LENGTH) : word;
  const hidden = withStandIns(text).replace(LONG_WORD, shorten);
  return clip(/^[{[]/.test(text) ? withShortValues(hidden) : hidden, STORED_LENGTH);
}

function storedBody(body: string): string {
  return withoutMiddle(withShortValues(withStandIns(body)), STORED_BODY_LENGTH);
}

/** One long value must not push out the fields after it. */
function withShortValues(text: string): string {
  if (text.length <= STORED_LENGTH) return text;
  return text.replace(LONG_VALUE, (value) => withoutMiddle(value, STORED_VALUE_LENGTH));
}
