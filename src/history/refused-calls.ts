/** The calls of an application's tests that were answered or ended, but have changed nothing, or may not have. */
import type { Operation } from './op.js';
import { isSuccess } from './requests.js';

/** The error code of an action that has called `api.skip`. */
export const SKIPPED = 'skipped';

export function wasSkipped({ completion }: Operation): boolean {
  return completion?.type === 'fail' && completion.error?.code === SKIPPED;
}

/** Whether a call was skipped, or was answered with a refusal such as a 409. It is then no write. */
export function wasDeclined(call: Operation): boolean {
  const last = call.completion?.requests?.at(-1);
  if (call.completion?.type !== 'ok' || last === undefined) return wasSkipped(call);
  return last.effect === undefined ? !isSuccess(last) : last.effect === 'none';
}

/** Whether the answer to an action may be a success as well as a refusal. */
export function isUnclear({ completion }: Operation): boolean {
  return completion?.requests?.at(-1)?.effect === 'unclear';
}
