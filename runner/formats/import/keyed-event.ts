import type { Invoked } from '../../../src/history/completions.js';
import { isNumber } from '../../../src/history/exact-number.js';
import { keyedPair } from '../../../src/history/keyed-pair.js';
import { errorIn, errorOf } from '../broker-fields.js';
import { keyOf } from './event-of.js';
import type { ForeignEvent } from './foreign-event.js';
import { formatError } from './text-error.js';

/**
 * Takes the key of a client's event out of its value, as `--keyed` does. `hasKeys` if earlier operations had keys.
 * Throws FaultlineError `history-format` (usage) if the value is not a pair.
 */
export function keyedEvent(
  event: ForeignEvent,
  source: string,
  invoked: Invoked | undefined,
  hasKeys: boolean,
): ForeignEvent {
  const { type, f, value } = event;
  if (event.key !== undefined) return event;
  const pair = keyedPair(f, value);
  if (pair !== undefined) {
    const [written, inner] = pair;
    const key = keyOf(written);
    // Failed and unknown outcomes often carry a reason instead, such as [:timeout "no answer"].
    const mayBeReason = (type === 'fail' || type === 'info') && !isNumber(written);
    const isReason = mayBeReason && invoked !== undefined && key !== invoked.key;
    if (isReason) return event;
    const error = event.error ?? errorOf(errorIn({ type, f, value: inner }));
    return { ...event, key, value: inner, ...(error && { error }) };
  }
  // A client that has no value to answer with often forgets the key, which its invocation tells.
  const answersWithList = type === 'ok' && Array.isArray(value);
  if (invoked !== undefined && !answersWithList) return event;
  const message = `the value of ${f} is not a pair [key, value]`;
  throw formatError(source, event.place, message, missingKeyHint(invoked, hasKeys));
}

function missingKeyHint(invoked: Invoked | undefined, hasKeys: boolean): string {
  if (invoked !== undefined) return 'Its invocation has a key. Repeat that key in the completion.';
  if (hasKeys) return 'The operations before it have keys. Give it one too, or remove --keyed if those are not keys.';
  return 'Remove --keyed if the values contain no keys.';
}
