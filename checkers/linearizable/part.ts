import { countBelow } from '../shared/sorted.js';
import type { AnyModel } from './model.js';
import { PENDING, type ObjectHistory } from './object-history.js';

/**
 * Builds a history from the chosen operations, which must be in order of invocation. All but the `known` ones become
 * indeterminate: they may take effect at any time after they begin, or never, with any result. Operation i of the new
 * history is `chosen[i]`.
 */
export function partOf(
  history: ObjectHistory,
  chosen: readonly number[],
  known: (op: number) => boolean,
): ObjectHistory {
  const size = chosen.length;
  const pick = <A extends Int32Array | Uint8Array>(column: A, made: A): A => {
    for (let i = 0; i < size; i++) made[i] = column[chosen[i] as number] as number;
    return made;
  };
  const answer = (column: Int32Array): Int32Array =>
    Int32Array.from(chosen, (op) => (known(op) ? (column[op] as number) : -1));
  const ends = (op: number): boolean => known(op) && history.ret[op] !== PENDING;
  const moments = chosen.flatMap(
    (op, i) =>
      [[history.inv[op] as number, 2 * i], ...(ends(op) ? [[history.ret[op] as number, 2 * i + 1]] : [])] as const,
  );
  const events = Int32Array.from(
    moments.sort(([a = 0], [b = 0]) => a - b),
    ([, event = 0]) => event,
  );
  const inv = new Int32Array(size);
  const ret = new Int32Array(size).fill(PENDING);
  for (const [position, event] of events.entries()) ((event & 1) === 1 ? ret : inv)[event >> 1] = position;
  return {
    ...history,
    size,
    positions: events.length,
    inv,
    ret,
    events,
    f: pick(history.f, new Uint8Array(size)),
    argument: pick(history.argument, new Int32Array(size)),
    argument2: pick(history.argument2, new Int32Array(size)),
    result: answer(history.result),
    result2: answer(history.result2),
    row: pick(history.row, new Int32Array(size)),
  };
}

/** Returns the operations together with the writers of the values that they saw, in order of invocation. */
export function withSources(some: readonly number[], sources: (op: number) => readonly number[]): readonly number[] {
  return [...new Set([...some, ...some.flatMap(sources)])].sort((a, b) => a - b);
}

/** Drops the indeterminate operations that, according to the model, can be removed from any order. */
export function withoutUnseen(history: ObjectHistory, model: AnyModel): ObjectHistory {
  if (model.sources === undefined || !history.ret.includes(PENDING)) return history;
  const known = [...history.ret.keys()].filter((op) => history.ret[op] !== PENDING);
  return partOf(history, withSources(known, model.sources(history)), () => true);
}

/**
 * Returns the history before a position. Operations that begin later are dropped, and those that complete later become
 * indeterminate.
 */
export function prefixOf(history: ObjectHistory, positions: number): ObjectHistory {
  const size = countBelow(history.inv, positions);
  const [ret, result] = [history.ret.slice(0, size), history.result.slice(0, size)];
  for (let op = 0; op < size; op++) if ((ret[op] as number) >= positions) [ret[op], result[op]] = [PENDING, -1];
  return { ...history, size, positions, ret, result };
}
