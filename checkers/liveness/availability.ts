import { faultsOf, inForce, NS_PER_MS, phaseStart, type History, type OperationList } from '../../src/internal.js';
import { outcomesOf } from '../shared/figures.js';
import { isAbandonedAt, isOkAt } from '../shared/rows.js';

/** Computes the success rates with and without faults, and the longest gap between successes before healing. */
export function availabilityOf(history: History): Readonly<Record<string, number>> {
  const { table } = history;
  const faults = inForce(faultsOf(history).faults);
  const heal = phaseStart(history.notes, 'heal')?.time ?? Infinity;
  const load = history.clients.where(
    (row) => history.invokedAt(row) < heal && !table.isLongReader(row) && !isAbandonedAt(table, row),
  );
  const isUnderFault = (row: number): boolean => faults.any(history.invokedAt(row));
  const share = (operations: OperationList): number =>
    Math.round((1000 * outcomesOf(operations, history).ok) / Math.max(1, operations.length)) / 1000;
  return {
    okDuringFaults: share(load.where(isUnderFault)),
    okOtherwise: share(load.where((row) => !isUnderFault(row))),
    longestGapMs: Math.round(longestGap(history, heal) / NS_PER_MS),
  };
}

/** The longest time between two successes before `end`, in nanoseconds. */
function longestGap(history: History, end: number): number {
  const { table } = history;
  let longest = 0;
  let previous = Infinity;
  for (let position = 0; position < table.events.length; position++) {
    const event = table.events[position] as number;
    const row = event >> 1;
    if (event % 2 === 0 || !isOkAt(table, row) || table.isLongReader(row)) continue;
    const time = history.completedAt(row);
    if (time >= end) continue;
    longest = Math.max(longest, time - previous);
    previous = time;
  }
  return longest;
}
