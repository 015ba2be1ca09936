import { tableOf, type Operation } from '../../src/internal.js';
import { checkTable } from '../linearizable/check.js';
import { remainingMs, type Budget } from '../shared/budget.js';
import type { Steps } from './steps.js';

/**
 * Whether the steps are proven linearizable within the budget, which makes them sequentially consistent. Real time
 * leaves far fewer orders open than sessions do, so this check often ends where the direct one does not.
 */
export function isLinearizable({ steps, versions }: Steps, budget: Budget): boolean {
  const operations = steps.map(({ operation }) => operation);
  const limits = { timeLimitMs: remainingMs(budget), memoryLimitBytes: budget.memoryBytes, deadline: budget.end };
  const options = { ...limits, initial: versions[0]?.value, explain: false };
  return (
    keepsSessions(operations) && checkTable(tableOf(operations), 'cas-register', options, budget.clock).valid === true
  );
}

/** Whether real time implies the order of each session. It does not if a session has two operations open at once. */
function keepsSessions(operations: readonly Operation[]): boolean {
  const ends = new Map<unknown, number>();
  return operations.every(({ invoke, completion }) => {
    const isAfter = invoke.index > (ends.get(invoke.process) ?? -1);
    if (completion?.type === 'ok') ends.set(invoke.process, completion.index);
    return isAfter;
  });
}
