import type { Workload } from '../../src/index.js';
import { finalPhase } from '../shared/final-phase.js';
import { ONE_READS, readsAndChanges } from '../shared/rotating-keys.js';

/**
 * Appends unique elements to lists and reads whole lists. Unlike a register, a list keeps permanent evidence of an
 * operation that was duplicated, lost or reordered. Each key must be a linearizable list.
 */
export const appendWorkload: Workload = {
  name: 'append',
  description:
    'Appends unique elements to several lists and reads the whole lists. ' +
    `Detects duplicated, lost and reordered elements. ${ONE_READS}`,
  operations: {
    read: 'null -> the list, null if never written',
    append: "an element (a 32-bit integer) -> the list's new length",
  },
  generator: (run) => readsAndChanges(run, ({ serial }) => ({ f: 'append', value: serial })),
  final: (run, keys, round) => finalPhase(run, keys, { probe: (value) => ({ f: 'append', value }) }, round),
  checkers: [{ checker: 'append' }],
};
