/** Runs a function of the test file, and tells from its requests whether it took effect. */
import { isUsageError } from '../../../src/errors.js';
import { Failed, messageWithPlace } from '../../../src/plugin/client-errors.js';
import type { Outcome } from '../../../src/plugin/client.js';
import { heeding } from '../../../src/time/within.js';
import { NO_RESPONSE, Unanswered, type Exchange } from './exchange.js';
import { hiddenData, hiddenText } from './hiding.js';

/** `hide` hides the passwords of the project. Throws only usage errors. */
export async function outcomeOf(
  exchange: Exchange,
  work: () => Promise<unknown>,
  hide: (text: string) => string,
): Promise<Outcome> {
  const { identity, signal } = exchange.setting;
  let outcome: Outcome;
  try {
    const result = await heeding(signal, work()).finally(() => exchange.settled());
    exchange.throwIfUnanswered();
    outcome = { type: 'ok', value: hiddenData(asJson(result), identity.secrets) };
  } catch (error) {
    if (isUsageError(error)) throw error;
    outcome = afterError(error, exchange, (text) => hide(hiddenText(text, identity.secrets)));
  }
  const node = exchange.requests.at(-1)?.node;
  return node === undefined ? outcome : { ...outcome, node, requests: [...exchange.requests] };
}

function afterError(error: unknown, exchange: Exchange, hide: (text: string) => string): Outcome {
  if (error instanceof Failed) return { type: exchange.isInDoubt ? 'info' : 'fail', error: error.error };
  const message = hide(messageWithPlace(error));
  if (exchange.setting.signal.aborted) return { type: 'info', error: { code: 'timeout', message } };
  if (!(error instanceof Unanswered)) return { type: 'info', error: { code: 'exception', message } };
  const { status, remark } = exchange.requests.at(-1) ?? {};
  const code = status === undefined ? NO_RESPONSE : `http-${status}`;
  const type = exchange.isInDoubt || exchange.hasChanged ? 'info' : 'fail';
  return { type, error: { code, ...(remark !== undefined && { message: hide(remark) }) } };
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
