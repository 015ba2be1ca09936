/** Runs a function of the test file, and tells from its requests whether it took effect. */
import { defined } from '../../runner/index.js';
import { isUsageError } from '../../src/errors.js';
import { isSuccess, type RecordedRequest } from '../../src/history/requests.js';
import { Failed, messageWithPlace } from '../../src/plugin/client-errors.js';
import type { Outcome } from '../../src/plugin/client.js';
import { hide, hideInData, hideInRecord } from '../../src/secrets/hide.js';
import { heeding } from '../../src/time/within.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { learnFromBody } from './credentials.js';
import { effectOf } from './effect.js';
import { repeats, storedRequest, storedText } from '../proof/excerpts.js';
import { Unanswered, type Exchange } from './exchange.js';
import { parseKeepingIntegers, stringifyKeepingIntegers } from './large-integers.js';
import { SKIPPED } from '../round.js';

/** Every result is stored in the history. */
export const MAX_RESULT_LENGTH = 1024 ** 2;

/** The outcome has no secrets, because findings are made of it. Throws only usage errors. */
export async function outcomeOf(exchange: Exchange, work: () => Promise<unknown>): Promise<Outcome> {
  const { signal } = exchange.setting;
  let outcome: Outcome;
  let requests: readonly RecordedRequest[] = exchange.requests;
  try {
    const result = await heeding(signal, work()).finally(() => exchange.settled());
    exchange.throwIfUnanswered();
    const data = dataOf(result, exchange);
    outcome = { type: 'ok', value: hideInData(data) };
    requests = withoutEcho(withEffect(exchange), data);
  } catch (error) {
    if (isUsageError(error)) throw error;
    outcome = afterError(error, exchange);
  }
  if (exchange.requests.length === 0) return outcome;
  const node = exchange.requests.findLast(({ service }) => service === undefined)?.node;
  return { ...outcome, ...defined({ node }), requests: requests.map(storedRequest) };
}

function dataOf(result: unknown, { requests }: Exchange): unknown {
  const json = asJson(result);
  if (json.length > MAX_RESULT_LENGTH && requests.length > 0)
    throw mistake(
      `its result is larger than ${MAX_RESULT_LENGTH / 1024 ** 2} MiB`,
      "Request only the data of the round's id, and return only what the rules need.",
    );
  const data = parseKeepingIntegers(json);
  // The client of `connect` makes its requests unseen.
  if (requests.length === 0) learnFromBody(data);
  return data;
}

function afterError(error: unknown, exchange: Exchange): Outcome {
  if (error instanceof Failed) return { type: exchange.isInDoubt ? 'info' : 'fail', error: hideInRecord(error.error) };
  const message = hide(messageWithPlace(error));
  if (exchange.setting.signal.aborted) return { type: 'info', error: { code: 'timeout', message } };
  if (!(error instanceof Unanswered)) return { type: 'info', error: { code: 'exception', message } };
  const { code, request } = error;
  if (code === SKIPPED) return afterSkip(exchange);
  const type = exchange.mayHaveChanged || exchange.hasShownUrl ? 'info' : 'fail';
  return { type, error: { code, ...(request?.remark !== undefined && { message: storedText(request.remark) }) } };
}

function afterSkip({ mayHaveChanged }: Exchange): Outcome {
  if (!mayHaveChanged) return { type: 'fail', error: { code: SKIPPED } };
  throw mistake(
    'api.skip comes after a write',
    'A skipped action must have no effect, so skip before the first write.',
  );
}

function withEffect({ requests, answers, setting }: Exchange): readonly RecordedRequest[] {
  const last = requests.at(-1);
  if (last === undefined || setting.purpose !== 'action') return requests;
  return requests.with(-1, { ...last, ...defined({ effect: effectOf(last, answers, setting.isUsual) }) });
}

/** The history need not have a successful response twice, in words and as the result. */
function withoutEcho(requests: readonly RecordedRequest[], result: unknown): readonly RecordedRequest[] {
  const last = requests.at(-1);
  if (last === undefined || !isSuccess(last) || !repeats(last, result)) return requests;
  const { remark: _, ...rest } = last;
  return requests.with(-1, rest);
}

/** How the history stores a result. Sets and maps become lists and objects, and bigints become strings. */
export function asJson(value: unknown): string {
  return stringifyKeepingIntegers(value, (part) => {
    if (typeof part === 'bigint') return String(part);
    if (part instanceof Map) return Object.fromEntries(part as Map<string, unknown>);
    return part instanceof Set ? [...(part as Set<unknown>)] : part;
  });
}
