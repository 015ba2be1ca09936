/**
 * Which other operations can help to explain a few suspects. The others count as indeterminate, and a search of all of
 * them would take exponential time.
 */
import type { ObjectHistory } from './object-history.js';
import { argumentId, elementsIn, nameOf, resultId } from './quick/shared.js';

/**
 * Returns a function that says how many indeterminate operations with the same name and argument as `op` an order of
 * the `known` operations may need.
 */
export type Bearing = (history: ObjectHistory, known: readonly number[], initial: unknown) => (op: number) => number;

/** Only the elements that a suspect names matter to a set, and each need change only once before each suspect. */
export const onMembers: Bearing = (history, known, initial) => {
  const [read, add, remove] = ['read', 'add', 'remove'].map((f) => nameOf(history, f));
  const shown = (op: number): readonly unknown[] =>
    [initial, history.values.value(resultId(history, op))].flatMap(elementsIn);
  const named = new Set(
    known.flatMap((op) =>
      history.f[op] === read ? shown(op).map((element) => history.values.id(element)) : argumentId(history, op),
    ),
  );
  return (op) =>
    (history.f[op] === add || history.f[op] === remove) && named.has(argumentId(history, op)) ? known.length : 0;
};

/**
 * In a queue or a stack, an insertion whose element no suspect takes can be left out together with the removal that
 * takes it. The remaining removals take elements that suspects inserted, or initial ones.
 */
export function onElements(insert: string): Bearing {
  return (history, known, initial) => {
    const put = nameOf(history, insert);
    const taken = new Map<number, number>();
    let removals = elementsIn(initial).length;
    for (const op of known) {
      if (history.f[op] === put) removals++;
      else taken.set(resultId(history, op), (taken.get(resultId(history, op)) ?? 0) + 1);
    }
    return (op) => (history.f[op] === put ? (taken.get(argumentId(history, op)) ?? 0) : removals);
  };
}

/** An owner that no suspect names could only take the lock and give it back, unless it held the lock from the start. */
export const onOwners: Bearing = (history, known, initial) => {
  const named = new Set([history.values.find(initial ?? null), ...known.map((op) => argumentId(history, op))]);
  return (op) => (named.has(argumentId(history, op)) ? known.length : 0);
};
