/** The writes of a run: the operations that may change data, except those that an application declined. */
import { isAcknowledged } from '../../src/history/answered.js';
import { changesData } from '../../src/history/changes.js';
import type { History } from '../../src/history/history.js';
import type { OperationList } from '../../src/history/operation-list.js';
import { wasDeclined } from '../../src/history/refused-calls.js';

export interface Writes {
  readonly all: OperationList;
  /** How many of them succeeded without answering `false` or reporting an error. */
  readonly acknowledged: number;
}

/** It finds both in one pass, because it must build every operation. */
export function writesOf(history: History): Writes {
  let acknowledged = 0;
  const all = history.clients.filter((operation) => {
    if (!changesData(operation.invoke) || wasDeclined(operation)) return false;
    if (isAcknowledged(operation)) acknowledged++;
    return true;
  });
  return { all, acknowledged };
}
