/** Runs a function of the test file, and tells from its requests whether it took effect. */
import { isUsageError } from '../../../src/errors.js';
import type { RecordedRequest } from '../../../src/history/requests.js';
import { Failed, messageWithPlace } from '../../../src/plugin/client-errors.js';
import type { Outcome } from '../../../src/plugin/client.js';
import { hide, hideInData, hideInRecord, withStandIns } from '../../../src/secrets/hide.js';
import { heeding } from '../../../src/time/within.js';
import { defined } from '../../shared/defined.js';
import { clip } from '../../shared/text.js';
import { learnFromBody } from './credentials.js';
import { NO_RESPONSE, Unanswered, type Exchange } from './exchange.js';

const SHOWN_LENGTH = 160;

/** The outcome has no secrets, because findings are made of it. Throws only usage errors. */
export async function outcomeOf(exchange: Exchange, work: () => Promise<unknown>): Promise<Outcome> {
  const { signal } = exchange.setting;
  let outcome: Outcome;
  try {
    const result = await heeding(signal, work()).finally(() => exchange.settled());
    exchange.throwIfUnanswered();
    const data: unknown = JSON.parse(asJson(result));
    // The client of `connect` makes its requests unseen.
    if (exchange.requests.length === 0) learnFromBody(data);
    outcome = { type: 'ok', value: hideInData(data) };
  } catch (error) {
    if (isUsageError(error)) throw error;
    outcome = afterError(error, exchange);
  }
  const node = exchange.requests.at(-1)?.node;
  return node === undefined ? outcome : { ...outcome, node, requests: exchange.requests.map(shownRequest) };
}

function afterError(error: unknown, exchange: Exchange): Outcome {
  if (error instanceof Failed) return { type: exchange.isInDoubt ? 'info' : 'fail', error: hideInRecord(error.error) };
  const message = hide(messageWithPlace(error));
  if (exchange.setting.signal.aborted) return { type: 'info', error: { code: 'timeout', message } };
  if (!(error instanceof Unanswered)) return { type: 'info', error: { code: 'exception', message } };
  const { status, remark } = exchange.requests.at(-1) ?? {};
  const code = status === undefined ? NO_RESPONSE : `http-${status}`;
  const type = exchange.isInDoubt || exchange.hasChanged ? 'info' : 'fail';
  return { type, error: { code, ...(remark !== undefined && { message: shown(remark) }) } };
}

function shownRequest(request: RecordedRequest): RecordedRequest {
  const { path, body, remark } = request;
  return { ...request, path: shown(path), ...defined({ body: body && shown(body), remark: remark && shown(remark) }) };
}

function shown(text: string): string {
  return clip(withStandIns(text), SHOWN_LENGTH);
}

/** How the history stores a result. Sets and maps become lists and objects, and big integers become strings. */
export function asJson(value: unknown): string {
  const plain = (_: string, part: unknown): unknown => {
    if (typeof part === 'bigint') return String(part);
    if (part instanceof Map) return Object.fromEntries(part as Map<string, unknown>);
    return part instanceof Set ? [...(part as Set<unknown>)] : part;
  };
  return JSON.stringify(value, plain) ?? 'null';
}
