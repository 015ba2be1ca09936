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
    const isReason = (type === 'fail' || type === 'info') && !isNumber(written) && key !== invoked?.key;
    const error = event.error ?? errorOf(errorIn({ type, f, value: inner }));
    if (!isReason || invoked === undefined) return { ...event, key, value: inner, ...(error && { error }) };
  }
  // A client that has no value to answer with often forgets the key, which its invocation tells.
  if (invoked !== undefined && (type !== 'ok' || !Array.isArray(value))) return event;
  throw formatError(
    source,
    event.place,
    `the value of ${f} is not a pair [key, value]`,
    invoked !== undefined
      ? 'Its invocation has a key. Repeat that key in the completion.'
      : hasKeys
        ? 'The operations before it have keys. Give it one too, or remove --keyed if those are not keys.'
        : 'Remove --keyed if the values contain no keys.',
  );
}
