import { canonical } from '../../../src/internal.js';
import type { Model } from '../model.js';
import { showValue } from '../../shared/words.js';
import type { ObjectHistory, Quick } from '../object-history.js';
import { ElementIds } from '../quick/element-ids.js';
import { about, invalid, NONE, notApplicable, resultId, showOp, startsFilled } from '../quick/shared.js';

/** A generator of unique IDs. The state, including the initial state, is the list of IDs already issued. */
export const uniqueIds: Model<readonly string[]> = {
  name: 'unique-ids',
  description: 'A generator that never returns the same identifier twice.',
  operations: { generate: 'anything -> the identifier' },
  init: (initial) => (Array.isArray(initial) ? initial.map(canonical).sort() : []),
  step: (issued, op) => {
    if (op.result === undefined) return issued;
    const id = canonical(op.result);
    return issued.includes(id) ? undefined : [...issued, id].sort();
  },
  key: (issued) => issued.join(','),
  // An operation with an unknown result may always have received a fresh ID.
  observes: (op) => !op.known,
  quick: uniqueIdsQuick,
};

/**
 * Decides a history of IDs exactly, in linear time. It is valid if and only if no two results are equal. If all differ,
 * any order works, and an unknown result may have been yet another ID.
 */
function uniqueIdsQuick(history: ObjectHistory, initial: unknown): Quick {
  if (startsFilled(initial)) return notApplicable('identifiers had been given before');
  const { size, result, result2 } = history;
  const firstOps = new ElementIds(history);
  for (let op = 0; op < size; op++) {
    if (result[op] === NONE || firstOps.set(result[op] as number, result2[op] as number, op)) continue;
    const first = firstOps.get(result[op] as number, result2[op] as number);
    return invalid(
      'duplicate-id',
      about(history, op, '{node} issued the identifier {result} {for key}, which another request also got.'),
      `${showValue(history.values.value(resultId(history, op)))} was issued twice: ` +
        `${showOp(history, first)} and ${showOp(history, op)}.`,
      [first, op],
    );
  }
  return { kind: 'valid' };
}
