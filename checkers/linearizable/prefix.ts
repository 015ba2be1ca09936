import { PENDING, type ObjectHistory } from './object-history.js';

/**
 * The object's history up to a position, that excluded: what began later is not there, and nobody knows yet what became
 * of what ended later.
 */
export function prefixOf(history: ObjectHistory, positions: number): ObjectHistory {
  let size = 0;
  while (size < history.size && (history.inv[size] as number) < positions) size++;
  const ended = (op: number): boolean => (history.ret[op] as number) < positions;
  return {
    ...history,
    size,
    positions,
    ret: history.ret.slice(0, size).map((at, op) => (ended(op) ? at : PENDING)),
    result: history.result.slice(0, size).map((value, op) => (ended(op) ? value : -1)),
  };
}

/**
 * The least number of positions with which a history that `isInvalid` is so. What has no linearization gets none by
 * going on, so that halving finds it: the first moment at which somebody could have known.
 */
export function firstInvalidPrefix(
  history: ObjectHistory,
  isInvalid: (prefix: ObjectHistory) => boolean,
): ObjectHistory {
  let [valid, invalid] = [0, history.positions];
  while (invalid - valid > 1) {
    const middle = (valid + invalid) >>> 1;
    if (isInvalid(prefixOf(history, middle))) invalid = middle;
    else valid = middle;
  }
  return prefixOf(history, invalid);
}
