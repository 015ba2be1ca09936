import type { Workload } from '../../src/index.js';
import { finalPhase } from '../shared/final-phase.js';
import { ONE_READS, readsAndChanges } from '../shared/rotating-keys.js';

/**
 * Lists: elements that are never used twice are appended, and whole lists are read. What a register hides shows here:
 * an append that was executed twice, lost, or reordered stands in the list for ever. Each key must be a linearizable
 * list.
 */
export const appendWorkload: Workload = {
  name: 'append',
  description:
    'Appends of unique elements and reads of whole lists on several keys: ' +
    `duplicates, losses and reordering show. ${ONE_READS}`,
  operations: {
    read: 'null -> the list, null if never written',
    append: "an element, a whole number of 32 bits -> the list's new length",
  },
  generator: (run) => readsAndChanges(run, ({ serial }) => ({ f: 'append', value: serial })),
  final: (run, keys, round) => finalPhase(run, keys, { probe: (value) => ({ f: 'append', value }) }, round),
  checkers: [{ checker: 'append' }],
};
