import type { Workload } from '../../src/internal.js';
import { finalPhase } from '../shared/final-phase.js';
import { rotatingKeys } from '../shared/rotating-keys.js';

const GENERATE = { f: 'generate', value: null };

/**
 * Asks for identifiers, of which no two may be equal. The key is never replaced, because a generator that falls back
 * after a fault may repeat an identifier of any age.
 */
export const uniqueIdsWorkload: Workload = {
  name: 'unique-ids',
  description:
    'Asks a generator, such as a sequence, for identifiers. No identifier may be given out twice. ' +
    'They may have gaps and come in any order.',
  operations: {
    generate: {
      meaning: 'null -> a new identifier: a number, a string or an object',
      parameters: ['key'],
      synonyms: ['nextId', 'newId'],
      result: 'identifier',
    },
  },
  onlyIfGrouped: true,
  generator: ({ keys }) =>
    rotatingKeys({ width: keys ?? 1, opsPerKey: Infinity, staysNarrow: true, choose: () => GENERATE }),
  final: (run, keys, round) => finalPhase(run, keys, { probe: () => GENERATE, look: GENERATE }, round),
  checkers: [{ checker: 'linearizable', options: { model: 'unique-ids' } }],
  missesDuplicates: 'a request that runs twice only leaves a gap',
  trial: [GENERATE],
};
