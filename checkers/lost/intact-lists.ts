/** Shows from the steps of a table that nearly all keys have lost nothing, which spares building their transactions. */
import { INITIAL, storedSteps, type History, type Key, type Transactions } from '../../src/internal.js';
import type { FinalPhase } from '../shared/final-phase.js';
import { isOkAt } from '../shared/rows.js';

/**
 * The keys whose final reads show every append that was acknowledged before the final phase, each with the number of
 * those appends. Empty unless the table was read as transactions on lists.
 */
export function intactLists(history: History, final: FinalPhase): ReadonlyMap<Key | undefined, number> {
  const intact = new Map<Key | undefined, number>();
  const steps = storedSteps(history.table);
  if (steps?.hasLists !== true || history.table.names.some((name) => name !== 'txn')) return intact;
  const { firstStep, isWrite, value, completed } = steps;
  const isShown = shownVersions(history, steps, final);
  for (const [key, { rows }] of history.clientsByKey) {
    let due = 0;
    let shown = 0;
    for (const row of rows) {
      if (!isOkAt(history.table, row) || (completed[row] as number) > final.startIndex) continue;
      for (let step = firstStep[row] as number; step < (firstStep[row + 1] as number); step++) {
        if (isWrite[step] === 0) continue;
        due++;
        shown += isShown[value[step] as number] as number;
      }
    }
    if (shown === due) intact.set(key, due);
  }
  return intact;
}

/** For each version, 1 if a transaction of the final phase has read it before any write of its own. */
function shownVersions({ table }: History, steps: Transactions, final: FinalPhase): Uint8Array {
  const { firstStep, isWrite, value, listParent, listLast } = steps;
  const isShown = new Uint8Array(steps.versions);
  const isVisited = new Uint8Array(listLast.length);
  const show = (read: number): void => {
    for (let list = read; list !== INITIAL && isVisited[list] === 0; list = listParent[list] as number) {
      isVisited[list] = 1;
      isShown[listLast[list] as number] = 1;
    }
  };
  for (const row of final.operations.rows) {
    if (!isOkAt(table, row)) continue;
    const end = firstStep[row + 1] as number;
    for (let step = firstStep[row] as number; step < end && isWrite[step] === 0; step++) show(value[step] as number);
  }
  return isShown;
}
