/** Explains the trace of a round that has failed. */
import type { Explained, Trace } from '../../../store/stepping.js';

export function explain(trace: Trace): Explained {
  const story = trace.hold.kind === 'cut' ? 'A lost the reply to a statement.' : 'B ran while A was held.';
  return { ...trace, statements: trace.statements.slice(0, 10), story };
}
