import type { Workload } from '../../src/internal.js';
import { finalPhase } from '../shared/final-phase.js';
import { ONE_READS, readsAndChanges } from '../shared/rotating-keys.js';
import { calls, readBack, readOperation, unwritten, writeOperation } from '../shared/trial.js';

/**
 * Adds small positive amounts to counters and reads the totals. Addition is not idempotent, so a retry that executes
 * twice changes the total. Each key must be a linearizable counter.
 */
export const counterWorkload: Workload = {
  name: 'counter',
  description:
    'Adds to several counters and reads their totals. ' +
    `Detects lost additions and retries that execute twice. ${ONE_READS}`,
  operations: {
    read: readOperation('number', 'null -> the total, null if never written'),
    add: writeOperation('an amount -> anything; the new total is checked if a built-in client returns it'),
  },
  generator: (run) => readsAndChanges(run, ({ draw }) => ({ f: 'add', value: 1 + Math.floor(draw(1) * 5) })),
  takesSpareClients: true,
  final: (run, keys, round) => finalPhase(run, keys, { probe: () => ({ f: 'add', value: 1 }) }, round),
  audits: true,
  checkers: [{ checker: 'counter' }],
  trial: [unwritten(null, 0), ...calls('add', 2, 2, 3), readBack(7, 'adding 2, 2 and 3', 'add uses its amount')],
};
