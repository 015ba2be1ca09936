import { canonical } from '../../../src/internal.js';
import { onMembers } from '../bearing.js';
import type { Model, ModelOp } from '../model.js';
import { eachElement } from '../quick/each-element.js';
import type { ObjectHistory, Quick } from '../object-history.js';
import { membersQuick } from '../quick/set-members.js';
import { readsQuick } from '../quick/set-reads.js';
import { nameOf, notApplicable, startsFilled } from '../quick/shared.js';

/**
 * A set, stored as the sorted canonical texts of its elements. The initial state is a list. The result of add or remove
 * is checked only if it is a boolean.
 */
export const setModel: Model<readonly string[]> = {
  name: 'set',
  description: 'A set with additions, removals, membership tests and reads of the whole set.',
  operations: {
    add: 'an element -> whether it was new, or anything else',
    remove: 'an element -> whether it was there, or anything else',
    contains: 'an element -> true or false',
    read: 'null -> a list of all elements, each once; null counts as the empty set',
  },
  init: (initial) => (Array.isArray(initial) ? [...new Set(initial.map(canonical))].sort() : []),
  complaint: (op) => {
    if (!op.known || op.result === undefined) return undefined;
    if (op.f === 'contains' && typeof op.result !== 'boolean') return 'contains must return true or false';
    return op.f === 'read' && !Array.isArray(op.result ?? []) ? 'a read of a set must return a list' : undefined;
  },
  step: (set, op) => {
    if (op.f === 'read')
      return op.result === undefined || sameElements(set, (op.result ?? []) as readonly unknown[]) ? set : undefined;
    const element = canonical(op.argument);
    const there = set.includes(element);
    if (typeof op.result === 'boolean' && op.result !== (op.f === 'add' ? !there : there)) return undefined;
    if (op.f === 'add' && !there) return [...set, element].sort();
    return op.f === 'remove' && there ? set.filter((other) => other !== element) : set;
  },
  key: (set) => `[${set.join(',')}]`,
  observes: (op) => op.f === 'read' || op.f === 'contains' || changesNothing(op),
  blind: (op) => (op.f === 'add' || op.f === 'remove') && typeof op.result !== 'boolean',
  echoes: ['add', 'remove'],
  bearing: onMembers,
  prefersUnique: true,
  quick: setQuick,
  thorough: (history, initial, budget) => eachElement(history, initial, setModel, budget),
};

/** Whether the operation added an element that was present or removed one that was absent. */
function changesNothing(op: ModelOp): boolean {
  return op.known && op.result === false;
}

function sameElements(set: readonly string[], read: readonly unknown[]): boolean {
  if (set.length !== read.length) return false;
  const sorted = read.map(canonical).sort();
  return set.every((element, i) => element === sorted[i]);
}

/**
 * Checks a set in time linear in the number of operations and the size of the full reads. With only additions and full
 * reads, the reads determine the order. Without full reads, each element is an independent object. Other histories are
 * left to the search.
 */
function setQuick(history: ObjectHistory, initial: unknown): Quick {
  const has = (f: string): boolean => history.f.includes(nameOf(history, f));
  if (!has('remove') && !has('contains') && !startsFilled(initial)) return readsQuick(history);
  return has('read')
    ? notApplicable('full reads are mixed with initial elements, removals or membership tests')
    : membersQuick(history, initial);
}
