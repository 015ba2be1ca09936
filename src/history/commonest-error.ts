import type { Op } from './op.js';

/** Longest quotation of an error, characters. */
const QUOTED = 200;

/** What operations ended with most often. */
export interface CommonestError {
  /** In the words of whoever gave it; its code if it had none. */
  readonly text: string;
  /** How many ended with it. */
  readonly count: number;
}

/**
 * The error that most completions have; undefined: none has one. Errors are told apart by their codes, as a message may
 * name a value; and by their words where the code says nothing.
 */
export function commonestError(completions: Iterable<Op | undefined>): CommonestError | undefined {
  const found = new Map<string, { text: string; count: number }>();
  for (const completion of completions) {
    const error = completion?.error;
    if (error === undefined) continue;
    const text = (error.message ?? error.code).slice(0, QUOTED);
    const kind = error.code === 'exception' ? text : error.code;
    const known = found.get(kind);
    if (known === undefined) found.set(kind, { text, count: 1 });
    else known.count++;
  }
  return [...found.values()].sort((a, b) => b.count - a.count)[0];
}
