import type { Workload } from '../../src/index.js';
import { finalPhase } from '../shared/final-phase.js';
import { ONE_READS, readsAndChanges } from '../shared/rotating-keys.js';

/**
 * Sets: elements that are never used twice are added, and whole sets are read. An addition that was acknowledged must
 * be in every read that begins afterwards; an element that nobody added, or that is there twice, must not. Each key
 * must be a linearizable set.
 */
export const setWorkload: Workload = {
  name: 'set',
  description:
    'Additions of unique elements and reads of whole sets on several keys: elements that are lost, were never added, ' +
    `or are there twice show. ${ONE_READS}`,
  operations: {
    read: 'null -> a list of all elements in any order, null or [] if nothing was added',
    add: 'an element, a whole number of 32 bits -> anything',
  },
  generator: (run) => readsAndChanges(run, ({ serial }) => ({ f: 'add', value: serial })),
  final: (run, keys, round) => finalPhase(run, keys, { probe: (value) => ({ f: 'add', value }) }, round),
  checkers: [{ checker: 'lost' }, { checker: 'linearizable', options: { model: 'set' } }],
};
