/**
 * What the results and errors of a user's function mean, whether it is in a client file or in an adapter. `watch.ts`
 * observes the function's requests, and `values.ts` converts what it returns.
 */
import { messageOf, type FaultlineError } from '../../src/errors.js';
import { isTransaction } from '../../src/history/changes.js';
import type { Call } from '../../src/plugin/client.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import { mistake } from './mistake.js';
import { throwIfError } from './values.js';
import { isRejection, statusError, type Watch } from './watch.js';

/** What a user's function returned. */
export interface Answer {
  readonly result: unknown;
  /** The HTTP status that it got, which is below 500. It is 0 if there was none, or if the function handles it. */
  readonly status: number;
}

/**
 * Reads a function's result in the light of the HTTP status that it got. Returns null for missing data and false for a
 * refusal, and throws if the status or the result is an error.
 */
export function resultOf(form: OperationForm, call: Call, isWrite: boolean, answer: Answer): unknown {
  const { result, status } = answer;
  const isMissing = status === 404 && !isTransaction(call.f) && !isWrite;
  const meaning = form.statuses?.[status] ?? (isMissing ? 'nothing' : undefined);
  if (meaning === 'nothing') return null;
  if (reportsRefusal(form, call, answer)) return false;
  if (status >= 300 && meaning !== 'result') throw statusError(status);
  throwIfError(result);
  return result;
}

/**
 * A refusal that is recorded as a failure only claims that nothing happened, which nearly any 4xx shows. One that is
 * recorded as the result `false` makes a claim about the data, so both the status and the function must be explicit.
 */
function reportsRefusal(form: OperationForm, { f }: Call, { result, status }: Answer): boolean {
  const isRecordedAsFailure = form.refusal !== undefined || isTransaction(f);
  if (isRecordedAsFailure) return status >= 400 && status !== 429 && (result === false || result instanceof Response);
  return form.result === undefined && isRejection(form, status) && result === false;
}

/**
 * A function may say that a write has failed, although its request only got no response, as after a timeout. Returns
 * the error that leaves the outcome unknown then.
 */
export function doubtAboutFailure(watch: Watch, claim: unknown): Error | undefined {
  if (!watch.hasUnansweredChange) return undefined;
  const error = new Error(`${messageOf(claim)}; the request got no response, so it may still take effect`);
  return Object.assign(error, { code: 'unanswered' });
}

export function missingAwait(f: string): FaultlineError {
  return mistake(
    `${f} returned before the server answered`,
    `Put await before every request in ${f}, and wait for the server's acknowledgment. ` +
      'If the driver takes a callback, wrap the call in a promise.',
  );
}
