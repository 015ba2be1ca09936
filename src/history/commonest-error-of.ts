import { commonestError, type CommonestError } from './commonest-error.js';
import type { Op, Operation } from './op.js';

/** See `commonestError`. It keeps no operation, so there may be millions. */
export function commonestErrorOf(operations: Iterable<Operation>): CommonestError | undefined {
  return commonestError(completionsOf(operations));
}

function* completionsOf(operations: Iterable<Operation>): Generator<Op | undefined> {
  for (const { completion } of operations) yield completion;
}
