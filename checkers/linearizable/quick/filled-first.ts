import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { NONE, together } from './shared.js';

/**
 * Decides a container with initial elements by an algorithm for an empty one. They are inserted one after another
 * before the history. These insertions were never recorded, so a violation is left to be described by its core.
 */
export function filledFirst(
  history: ObjectHistory,
  initial: readonly unknown[],
  insert: string,
  decide: (history: ObjectHistory) => Quick,
): Quick {
  const { values } = history;
  const count = initial.length;
  const names = history.names.includes(insert) ? history.names : [...history.names, insert];
  const parts = initial.map((value): readonly unknown[] =>
    Array.isArray(value) && value.length === 2 ? value : [value],
  );
  const column = (recorded: ArrayLike<number>, first: (i: number) => number, shift = 0, added = count): Int32Array => {
    const made = new Int32Array(added + recorded.length);
    for (let i = 0; i < added; i++) made[i] = first(i);
    // PENDING stays as it is.
    for (let i = 0; i < recorded.length; i++) made[added + i] = Math.min((recorded[i] as number) + shift, PENDING);
    return made;
  };
  const found = decide({
    ...history,
    names,
    size: count + history.size,
    positions: 2 * count + history.positions,
    events: column(history.events, (position) => position, 2 * count, 2 * count),
    inv: column(history.inv, (op) => 2 * op, 2 * count),
    ret: column(history.ret, (op) => 2 * op + 1, 2 * count),
    f: new Uint8Array(column(history.f, () => names.indexOf(insert))),
    argument: column(history.argument, (op) => values.id(parts[op]?.[0])),
    argument2: column(history.argument2, (op) => (parts[op]?.length === 2 ? values.id(parts[op][1]) : NONE)),
    result: column(history.result, () => NONE),
    result2: column(history.result2, () => NONE),
    row: column(history.row, () => history.row[0] ?? 0),
  });
  return found.kind === 'invalid' ? together(found.violation.operations.map((op) => op - count)) : found;
}
