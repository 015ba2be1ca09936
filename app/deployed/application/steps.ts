/** Puts the calls of a round into words. */
import { answeredBy, type Operation } from '../../../src/history/op.js';
import type { RecordedRequest } from '../../../src/history/requests.js';
import { defined } from '../../shared/defined.js';
import { clip, showValue } from '../../shared/text.js';
import type { TestStep } from '../../store/app-tests.js';
import { isAction, isAnswered, overlapping, requestsOf } from './round.js';

/** The finding's own text has the wrong answer at greater length. */
const VALUE_LENGTH = 80;
/** A message about a mistake shows the first call and this many of the last. */
const LAST_IN_MESSAGE = 8;

/** One step for each request, or for each call of a client that `connect` has made. */
export function stepsOf(calls: readonly Operation[], wrong?: Operation): readonly TestStep[] {
  return overlapping(calls).flatMap((together, group) =>
    together.flatMap((call) => {
      const { invoke, completion } = call;
      const common = { call: invoke.f, event: invoke.index, group, startNs: invoke.time };
      const ending = { ...defined({ endNs: completion?.time }), ...(call === wrong && { isWrong: true as const }) };
      return exchangesOf(call).map((exchange) => ({ ...common, ...ending, ...exchange }));
    }),
  );
}

/** Adds the calls to the message about a mistake. */
export function withCalls(message: string, calls: readonly Operation[]): string {
  const lines = stepsOf(calls).map(({ call, request, answer }) => `${call}: ${request} → ${answer}`);
  const omitted = lines.length - LAST_IN_MESSAGE - 1;
  const shown = omitted <= 1 ? lines : [lines[0], `(${omitted} more)`, ...lines.slice(-LAST_IN_MESSAGE)];
  return [message, ...shown].join('\n    ');
}

function exchangesOf(call: Operation): readonly Pick<TestStep, 'request' | 'answer' | 'node' | 'isRepeat'>[] {
  const requests = requestsOf(call);
  if (requests.length === 0) {
    const request = isAction(call) ? `n = ${showValue(call.invoke.value)}` : 'no request';
    return [{ request, answer: endingOf(call), ...defined({ node: answeredBy(call) }) }];
  }
  return requests.map((one) => ({
    request: [one.method, one.path, clip(one.body ?? '', VALUE_LENGTH)].filter(Boolean).join(' '),
    answer: one === requests.at(-1) ? lastAnswer(one, call) : answerOf(one),
    node: one.node,
    ...defined({ isRepeat: one.isRepeat }),
  }));
}

function answerOf({ status, remark }: RecordedRequest): string {
  return [status, remark].filter(Boolean).join(' ') || 'no response';
}

/** The last request is shown with the outcome of its call. */
function lastAnswer(request: RecordedRequest, call: Operation): string {
  const { type, value, error } = call.completion ?? {};
  if (error?.code === 'exception') return `${answerOf(request)}, and then ${call.invoke.f} threw: ${error.message}`;
  const wasCutShort = (request.status ?? request.remark) === undefined;
  if (type === 'info') return `${wasCutShort ? error?.message : answerOf(request)} (outcome unknown)`;
  const showsValue = isAnswered(call) && value !== null;
  if (!showsValue) return answerOf(request);
  const isCombined = requestsOf(call).filter(({ isRepeat }) => !isRepeat).length > 1;
  return `${request.status}${isCombined ? `, and ${call.invoke.f} returned` : ''} ${showValue(value, VALUE_LENGTH)}`;
}

function endingOf({ completion }: Operation): string {
  if (completion?.type === 'ok') return showValue(completion.value, VALUE_LENGTH);
  const why = completion?.error?.message ?? completion?.error?.code ?? 'no answer';
  return `${why} (${completion?.type === 'fail' ? 'no effect' : 'outcome unknown'})`;
}
