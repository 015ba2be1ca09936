import type { Workload } from '../../src/internal.js';
import { finalPhase, finalValue } from '../shared/final-phase.js';
import { rotatingKeys } from '../shared/rotating-keys.js';
import { A, B, OR_THE_SERVER } from '../shared/trial.js';

/** The value proposed in the final phase to learn each key's decision. */
const LATE = finalValue(99, 0);
const DECIDES = 'propose must store the value only if the key has none, and return what is stored.';
const KEEPS = `${DECIDES} ${OR_THE_SERVER}`;

const propose = (value: number) => ({ f: 'propose', value });

/**
 * Proposes 12 unique values per key, so that some proposals compete and others arrive after the decision. All clients
 * must receive the same value, and it must be one that was proposed.
 */
export const consensusWorkload: Workload = {
  name: 'consensus',
  description:
    'Proposes unique values for keys that are decided once. All proposals for a key must return the same value.',
  operations: {
    propose: {
      meaning: 'a value (a 32-bit integer) -> the value decided for the key',
      parameters: ['key', 'value'],
      result: 'number',
      // A proposal that lost may come back as a conflict, along with the decision.
      statuses: { 409: 'result' },
    },
  },
  generator: ({ keys }) =>
    rotatingKeys({
      width: keys ?? 4,
      opsPerKey: 12,
      // Only the first proposal for a key takes all the steps of a decision.
      opsPerWideKey: 1,
      choose: ({ serial }) => propose(serial),
      look: propose,
    }),
  takesSpareClients: true,
  final: (run, keys, round) => finalPhase(run, keys, { probe: propose, look: propose(LATE), apart: true }, round),
  checkers: [{ checker: 'linearizable', options: { model: 'consensus' } }],
  trial: [
    { f: 'propose', value: B, expected: [B], when: 'for a new key', hint: DECIDES },
    { f: 'propose', value: A, expected: [B], when: 'for a decided key', hint: KEEPS },
  ],
};
