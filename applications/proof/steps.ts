/** Puts the calls of a round into words. */
import { defined, lineOf, type TestStep } from '../../runner/index.js';
import { isRecord } from '../../src/history/is-record.js';
import { jsonOf } from '../../src/history/json.js';
import { answeredBy, type Operation } from '../../src/history/op.js';
import { isRefusal, isSuccess, isUnexplainedRedirect, type RecordedRequest } from '../../src/history/requests.js';
import { parsed } from '../requests/body.js';
import { ROUND_ID } from '../../src/secrets/possible-tokens.js';
import { clipDiffering, clipForm, showDiffering } from './differences.js';
import { READ, SETUP } from '../file.js';
import { isPage, textOfPage } from './pages.js';
import { isAction, isAnswered, isPartlyDone, overlapping, requestsOf, wasRefused, wasSkipped } from '../round.js';

/** The finding's own text has the wrong answer at greater length. */
const VALUE_LENGTH = 100;
/** The report shows this much after a click. */
const FULL_LENGTH = 2000;
/** A message about a mistake shows the first call and this many of the last. */
const LAST_IN_MESSAGE = 8;
const FORM = /^(multipart )?[\w.[\]-]+=[^&]*&/;
/** The escapes of `"$,:[]{}`. Unlike those of `&` or a space, they can be undone without changing a path's parts. */
const ESCAPED_PUNCTUATION = /%(22|24|2C|3A|5B|5D|7B|7D)/gi;
/** Ids and stand-ins, in which any digit may occur by chance. */
const RANDOM_WORDS = new RegExp(String.raw`${ROUND_ID.source}|\*{3}_\w{8}|[\da-f]{8}[\da-f-]*`, 'g');

/** One step for each request, or for each call of a client that `connect` has made. */
export function stepsOf(round: readonly Operation[], wrong?: Operation, contrasts?: readonly unknown[]) {
  const calls = round.filter((call) => !wasSkipped(call));
  const wordsFor = (call: Operation, length: number): CallWords => {
    const siblings = calls.filter((other) => other !== call && other.invoke.f === call.invoke.f);
    return new CallWords(call, siblings, (call === wrong && contrasts) || contrastsOf(call, siblings), length);
  };
  const numbered = new Set(calls.filter((call) => wordsFor(call, VALUE_LENGTH).hidesN).map(({ invoke }) => invoke.f));
  return overlapping(calls).flatMap((together, group) =>
    together.flatMap((call): readonly TestStep[] => {
      const { invoke, completion } = call;
      const n = numbered.has(invoke.f) ? Number(invoke.value) : undefined;
      const common = { call: invoke.f, event: invoke.index, group, startNs: invoke.time };
      const ending = defined({ endNs: completion?.time, effect: effectOf(call), isWrong: call === wrong || undefined });
      const full = wordsFor(call, FULL_LENGTH).exchanges;
      return wordsFor(call, VALUE_LENGTH).exchanges.map((exchange, i) => ({
        ...common,
        ...ending,
        ...exchange,
        ...(i === 0 && defined({ n })),
        ...defined({ full: inFull(exchange, full[i]) }),
      }));
    }),
  );
}

/** Adds the calls to the message about a mistake. */
export function withCalls(message: string, calls: readonly Operation[]): string {
  const lines = stepsOf(calls).map(lineOf);
  const omitted = lines.length - LAST_IN_MESSAGE - 1;
  const shown = omitted <= 1 ? lines : [lines[0], `(${omitted} more)`, ...lines.slice(-LAST_IN_MESSAGE)];
  return [message, ...shown].join('\n    ');
}

/** What a function has returned, in at most `length` characters. It keeps what differs from the `contrasts`. */
export function showResult(value: unknown, contrasts: readonly unknown[], length: number): string {
  if (!isPage(value)) return showDiffering(value, contrasts, length);
  return clipDiffering(textOfPage(value), contrasts.filter(isPage).map(textOfPage), length);
}

/** A read is compared with the one before it, and an action with the other calls of that action. */
function contrastsOf(call: Operation, siblings: readonly Operation[]): readonly unknown[] {
  const answered = siblings.filter(isAnswered);
  const previous = answered.findLast(({ invoke }) => invoke.index < call.invoke.index) ?? answered[0];
  const others = call.invoke.f === READ && previous !== undefined ? [previous] : answered;
  return others.map(({ completion }) => completion?.value);
}

function effectOf(call: Operation): TestStep['effect'] {
  if (!isAction(call)) return undefined;
  if (isPartlyDone(call)) return 'partial';
  return wasRefused(call) ? 'none' : undefined;
}

type Exchange = Pick<TestStep, 'request' | 'answer' | 'node' | 'isRepeat'>;

function inFull(short: Exchange, { request, answer }: Exchange = short): TestStep['full'] {
  return request === short.request && answer === short.answer ? undefined : { request, answer };
}

/** The requests and answers of one call, with values of at most `length` characters. */
class CallWords {
  constructor(
    private readonly call: Operation,
    /** The other calls of the same function. */
    private readonly siblings: readonly Operation[],
    private readonly contrasts: readonly unknown[],
    private readonly length: number,
  ) {}

  get exchanges(): readonly Exchange[] {
    const { call } = this;
    const requests = requestsOf(call);
    if (requests.length === 0) {
      const request = isAction(call) ? `n = ${jsonOf(call.invoke.value)}` : 'no request';
      return [{ request, answer: this.#endingWithoutRequests(), ...defined({ node: answeredBy(call) }) }];
    }
    return requests.map((one, i) => ({
      request: this.#request(one, i),
      answer: i === requests.length - 1 ? this.#lastAnswer(one, i) : this.#earlierAnswer(one, i),
      node: one.node,
      ...defined({ isRepeat: one.isRepeat }),
    }));
  }

  /** Whether this is an action, and none of its requests shows its number. */
  get hidesN(): boolean {
    const n = new RegExp(String.raw`(?<!\d)${Number(this.call.invoke.value)}(?!\d)`);
    const hasNumber = typeof this.call.invoke.value === 'number';
    return hasNumber && !this.exchanges.some(({ request }) => n.test(request.replace(RANDOM_WORDS, '')));
  }

  #request({ user, service, method, path, body }: RecordedRequest, position: number): string {
    const sender = [user !== undefined && `as ${user}`, service !== undefined && `at ${service}`].filter(Boolean);
    const shownBody = body && this.#excerpt(body, position, 'body');
    const shownPath = path.replace(ESCAPED_PUNCTUATION, decodeURIComponent);
    return [sender.length > 0 && `${sender.join(' ')}:`, method, shownPath, shownBody].filter(Boolean).join(' ');
  }

  /** The reason for a refusal or an error is shown whole. */
  #response(request: RecordedRequest, position: number): string {
    const { status, remark } = request;
    const words = remark && isPlainSuccess(request) ? this.#excerpt(remark, position, 'remark') : remark;
    return [status, words].filter(Boolean).join(' ') || 'no response';
  }

  /** Keeps what differs from the same request of the other calls. Words before JSON, such as `query Cart`, stay. */
  #excerpt(text: string, position: number, field: 'body' | 'remark'): string {
    const others = this.siblings.flatMap((sibling) => requestsOf(sibling)[position]?.[field] ?? []);
    if (text.length > this.length && FORM.test(text)) return clipForm(text, others, this.length);
    const { words, data } = split(text);
    if (text.length <= this.length || data === undefined) return clipDiffering(text, others, this.length);
    const otherData = others.flatMap((other) => [split(other).data ?? null]);
    const otherWords = others.map((other) => split(other).words);
    return clipDiffering(words, otherWords, this.length) + showDiffering(data, otherData, this.length);
  }

  /** A status such as 408 is no refusal, so a request that has left its call in doubt gets no note. */
  #earlierAnswer(request: RecordedRequest, position: number): string {
    const mayBeInDoubt = this.call.completion?.type === 'info' || requestsOf(this.call)[position + 1]?.isRepeat;
    return this.#response(request, position) + (mayBeInDoubt && request.outcome === undefined ? '' : noteOn(request));
  }

  /** The last request is shown with the outcome of its call. */
  #lastAnswer(request: RecordedRequest, position: number): string {
    const { invoke, completion } = this.call;
    const { type, error } = completion ?? {};
    const response = this.#response(request, position);
    if (error?.code === 'exception') return `${response}, and then ${invoke.f} threw: ${error.message}`;
    const wasCutShort = (request.status ?? request.remark) === undefined;
    if (type === 'info') return `${wasCutShort ? error?.message : response} (outcome unknown)`;
    if (type === 'fail') return response + noteOn(request);
    return this.#withResult(request, response) + this.#noteOnCall(request);
  }

  #withResult(request: RecordedRequest, response: string): string {
    const { invoke, completion } = this.call;
    const { status, remark } = request;
    const value = completion?.value ?? null;
    if (value === null || (invoke.f !== READ && isResponse(value, request))) return response;
    const result = showResult(value, this.contrasts, this.length);
    const isCombined = requestsOf(this.call).filter(({ isRepeat }) => !isRepeat).length > 1;
    // The history has no words for a successful response if its body is the result.
    if (remark === undefined) return `${status}${isCombined ? `, and ${invoke.f} returned` : ''} ${result}`;
    const isRead = invoke.f === READ;
    if (isRead && isPage(value) && isPlainSuccess(request)) return `${status} ${result}`;
    if (invoke.f === SETUP || isBodyOf(request, value)) return response;
    const hasRoom = !isRead || !isPlainSuccess(request) || this.length > VALUE_LENGTH;
    return `${hasRoom ? response : status}, and ${invoke.f} returned ${result}`;
  }

  #noteOnCall(last: RecordedRequest): string {
    const effect = effectOf(this.call);
    if (effect === undefined) return noteOn(last);
    if (effect === 'partial') return ` (${isRefusal(last) ? 'refused, so ' : ''}the call was only partly done)`;
    return isRefusal(last) ? ' (refused)' : ' (the call counts as refused)';
  }

  #endingWithoutRequests(): string {
    const { completion } = this.call;
    if (completion?.type === 'ok') return showResult(completion.value, this.contrasts, this.length);
    const why = completion?.error?.message ?? completion?.error?.code ?? 'no answer';
    return `${why} (${completion?.type === 'fail' ? 'no effect' : 'outcome unknown'})`;
  }
}

/** Says what a response has meant. A GET that finds nothing was not refused anything. */
function noteOn(request: RecordedRequest): string {
  const { method, status = 0, outcome, isReadOnly, mayBeRefusal } = request;
  const isWrite = method !== 'GET' && isReadOnly !== true;
  if (mayBeRefusal || (isWrite && isUnexplainedRedirect(request))) return ' (perhaps refused)';
  if (outcome === 'unknown') return ' (outcome unknown)';
  if (outcome === 'refused') return ' (refused)';
  if (outcome === 'ok') return status >= 400 ? ' (counts as done)' : '';
  return isWrite && status >= 400 && status < 500 ? ' (refused)' : '';
}

function isPlainSuccess(request: RecordedRequest): boolean {
  return request.status !== undefined && isSuccess(request) && !request.hasErrors && !request.mayBeRefusal;
}

/** Whether a result is what `api.send` has returned. */
function isResponse(result: unknown, { status }: RecordedRequest): boolean {
  return isRecord(result) && result['status'] === status && 'headers' in result && 'body' in result;
}

/** Whether a result is just the body that the words for its response describe. */
function isBodyOf({ status = 0, remark = '', hasErrors }: RecordedRequest, result: unknown): boolean {
  if (isPage(result) || (typeof result === 'string' && status >= 300 && status < 400)) return true;
  if (remark.startsWith('errors: ') || hasErrors) return isRecord(result) && 'errors' in result;
  return jsonOf(result).startsWith(remark.replace(/…$/, ''));
}

function split(text: string): { readonly words: string; readonly data?: unknown } {
  const start = Math.max(0, text.search(/^[{[]|(?<= )\{"/));
  const data = parsed(text.slice(start));
  return typeof data === 'object' ? { words: text.slice(0, start), data } : { words: text };
}
