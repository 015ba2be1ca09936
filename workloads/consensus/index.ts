import type { Workload } from '../../src/index.js';
import { finalPhase, finalValue } from '../shared/final-phase.js';
import { rotatingKeys } from '../shared/rotating-keys.js';

/** What is proposed at the end, to see what each key was decided to be. */
const LATE = finalValue(99, 0);

/**
 * Unique values are proposed for keys, a dozen for each: clients meet on a key before it is decided, and come to it
 * afterwards. All must be told the same value, one that was proposed.
 */
export const consensusWorkload: Workload = {
  name: 'consensus',
  description:
    'Proposals of unique values for keys that are decided once; all who propose for a key must be told the same value.',
  operations: { propose: 'a value, a whole number of 32 bits -> the value that the key is decided to be' },
  generator: ({ keys }) =>
    rotatingKeys({ width: keys ?? 4, opsPerKey: 12, choose: ({ serial }) => ({ f: 'propose', value: serial }) }),
  final: (run, keys, round) =>
    finalPhase(
      run,
      keys,
      { probe: (value) => ({ f: 'propose', value }), look: { f: 'propose', value: LATE }, apart: true },
      round,
    ),
  checkers: [{ checker: 'linearizable', options: { model: 'consensus' } }],
};
