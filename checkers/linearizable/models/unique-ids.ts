import { canonical } from '../../shared/canonical.js';
import type { Model } from '../model.js';
import { uniqueIdsQuick } from '../quick/unique-ids.js';

/**
 * A generator of identifiers, no two alike; the state is those it gave. Initial state: a list of identifiers already
 * given.
 */
export const uniqueIds: Model<readonly string[]> = {
  name: 'unique-ids',
  description: 'A generator of identifiers: no two are alike.',
  operations: { generate: 'anything -> the identifier' },
  init: (initial) => (Array.isArray(initial) ? initial.map(canonical).sort() : []),
  step: (issued, op) => {
    if (op.result === undefined) return issued;
    const id = canonical(op.result);
    return issued.includes(id) ? undefined : [...issued, id].sort();
  },
  key: (issued) => issued.join(','),
  // One of which the answer is not known can always have been given another identifier.
  observes: (op) => !op.known,
  quick: uniqueIdsQuick,
};
