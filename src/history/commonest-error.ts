import { isAbandoned } from './abandoned.js';
import type { Op } from './op.js';

/** The maximum number of characters quoted from an error. */
const MAX_QUOTED_LENGTH = 200;

/** The most common error among some operations. */
export interface CommonestError {
  /** The error's message, or its code if it has none. */
  readonly text: string;
  /** The number of operations with this error. */
  readonly count: number;
}

/**
 * Returns the most common error, or undefined if there are none. Errors are grouped by code, because messages may
 * contain values. Errors with the generic code `exception` are grouped by message. Abandoned writes do not count.
 */
export function commonestError(completions: Iterable<Op | undefined>): CommonestError | undefined {
  const found = new Map<string, { text: string; count: number }>();
  for (const completion of completions) {
    const error = completion?.error;
    if (error === undefined || isAbandoned(completion)) continue;
    const text = (error.message ?? error.code).slice(0, MAX_QUOTED_LENGTH);
    const kind = error.code === 'exception' ? text : error.code;
    const known = found.get(kind);
    if (known === undefined) found.set(kind, { text, count: 1 });
    else known.count++;
  }
  return [...found.values()].sort((a, b) => b.count - a.count)[0];
}
