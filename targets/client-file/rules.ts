/**
 * What the results and errors of a user's function mean, whether it is in a client file or in an adapter. `watch.ts`
 * observes the function's requests, and `values.ts` converts what it returns.
 */
import { messageOf, type FaultlineError } from '../../src/errors.js';
import { isTransaction } from '../../src/history/changes.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';
import type { Call, Outcome } from '../../src/plugin/client.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import { mistake, show } from './mistake.js';
import { throwIfError, TRUE_OR_FALSE, yesOrNo } from './values.js';
import { isRejection, statusError, type Watch } from './watch.js';

/** What a user's function returned. */
export interface Answer {
  readonly result: unknown;
  /** The HTTP status that it got, which is below 500. It is 0 if there was none, or if the function handles it. */
  readonly status: number;
}

/** How many results may be in doubt before the client is refused. */
const MAX_DOUBTS = 20;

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

/**
 * A result such as 0 is a refusal only in contrast to a yes. A function that has other ways to report a success may
 * mean one by it, and a change that is recorded as refused would accuse the server.
 */
export class Affirmations {
  /** For each operation that has succeeded, whether it has said yes every time. */
  readonly #saysYes = new Map<string, boolean>();
  #doubts = 0;

  /** Returns the outcome to record for a success or a refusal. Throws a usage error if too many are in doubt. */
  weigh(f: string, result: unknown, outcome: Outcome, isOnTrial: boolean): Outcome {
    const saysYes = this.#saysYes.get(f);
    if (outcome.type === 'ok') this.#saysYes.set(f, saysYes !== false && yesOrNo(result) === true);
    // The trial knows the right answer.
    if (outcome.type === 'ok' || isOnTrial || result === false || saysYes === true) return outcome;
    const message = `${f} returned ${show(result)}, which may or may not be a refusal`;
    if (++this.#doubts < MAX_DOUBTS) return { type: 'info', error: { code: 'unclear-result', message } };
    throw mistake(message, TRUE_OR_FALSE);
  }
}

export function typo(f: string, error: unknown): FaultlineError {
  return mistake(`${f}: ${messageWithPlace(error)}`, 'Look for a typo or a missing await.');
}

export function missingAwait(f: string): FaultlineError {
  return mistake(
    `${f} returned before the server answered`,
    `Put await before every request in ${f}, and wait for the server's acknowledgment. ` +
      'If the driver takes a callback, wrap the call in a promise.',
  );
}
