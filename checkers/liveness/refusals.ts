/** A service that rightly refuses, as for a seat that is sold, is not stuck. */
import {
  isDeclaredRefusal,
  OUTCOME,
  type Anomaly,
  type History,
  type Key,
  type OperationList,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { failureAt, isOkAt, keyAt, nameAt } from '../shared/rows.js';

/** Whether a row counts as a success. */
export type IsServed = (row: number) => boolean;

/**
 * The refusal of a plug-in's operation counts as a success, if a write to its key may explain it. A service that
 * refuses a key which nothing has changed makes no progress.
 */
export function servedTest(history: History): IsServed {
  const { table } = history;
  const mayHaveWritten = (row: number): boolean => table.outcome[row] !== OUTCOME.fail && history.changesData(row);
  const changed = new Map<Key, boolean>();
  const isChanged = (key: Key): boolean => {
    if (!changed.has(key)) changed.set(key, history.clientsByKey.get(key)?.rows.some(mayHaveWritten) === true);
    return changed.get(key) === true;
  };
  return (row) => {
    if (isOkAt(table, row)) return true;
    const key = keyAt(table, row);
    return key !== undefined && isDeclaredRefusal(failureAt(table, row)) && isChanged(key);
  };
}

/** Warns of each operation that was served after healing only by refusals, as a lock that has leaked would be. */
export function onlyRefused(served: OperationList, { table }: History): readonly Anomaly[] {
  return [...served.groupBy((row) => nameAt(table, row))]
    .filter(([, { rows }]) => !rows.some((row) => isOkAt(table, row)))
    .map(([f, operations]) => ({
      kind: 'only-refused',
      message: `every ${f} in the final phase was refused`,
      brief: `Every ${shorten(f, 28)} in the final phase was refused, so it may not have reached all keys.`,
      ops: [...operations.slice(0, 1)].map(({ invoke }) => invoke.index),
    }));
}
