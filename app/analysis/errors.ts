import { commonestError, type CommonestError } from '../../src/history/commonest-error.js';
import type { Op } from '../../src/history/op.js';
import type { OperationList } from '../../src/history/operation-list.js';

/** See `commonestError`. It keeps no operation, so the list may be long. */
export function commonestErrorOf(operations: OperationList): CommonestError | undefined {
  return commonestError(completionsOf(operations));
}

function* completionsOf(operations: OperationList): Generator<Op | undefined> {
  for (const { completion } of operations) yield completion;
}
