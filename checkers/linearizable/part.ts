import { countBelow } from '../shared/sorted.js';
import type { AnyModel } from './model.js';
import { PENDING, pick, type ObjectHistory } from './object-history.js';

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
  const rows = new Int32Array(chosen);
  const column = (of: Int32Array): Int32Array => pick(of, rows, new Int32Array(size));
  const result = column(history.result);
  const result2 = column(history.result2);
  const ret = column(history.ret);
  const ending: number[] = [];
  for (let i = 0; i < size; i++) {
    if (!known(chosen[i] as number)) {
      ret[i] = PENDING;
      result[i] = -1;
      result2[i] = -1;
    }
    if (ret[i] !== PENDING) ending.push(i);
  }
  ending.sort((a, b) => (ret[a] as number) - (ret[b] as number));
  // Merges the invocations with the completions, and renumbers both.
  const inv = column(history.inv);
  const events = new Int32Array(size + ending.length);
  for (let position = 0, begun = 0; position < events.length; position++) {
    const next = ending[position - begun];
    const begins = next === undefined || (begun < size && (inv[begun] as number) < (ret[next] as number));
    if (begins) {
      inv[begun] = position;
      events[position] = 2 * begun;
      begun++;
    } else {
      ret[next] = position;
      events[position] = 2 * next + 1;
    }
  }
  return {
    ...history,
    size,
    positions: events.length,
    inv,
    ret,
    events,
    f: pick(history.f, rows, new Uint8Array(size)),
    argument: column(history.argument),
    argument2: column(history.argument2),
    result,
    result2,
    row: column(history.row),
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
  const ret = history.ret.slice(0, size);
  const result = history.result.slice(0, size);
  for (let op = 0; op < size; op++) {
    if ((ret[op] as number) < positions) continue;
    ret[op] = PENDING;
    result[op] = -1;
  }
  return { ...history, size, positions, ret, result };
}
