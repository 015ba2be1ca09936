/** Judges each read by itself, and finds the state that it saw. */
import { INITIAL, OUTCOME } from '../../src/internal.js';
import { orderLists } from './lists.js';
import type { Observed } from './observed.js';
import { isWrongRow, orderRows } from './queries.js';
import { NONE, nones, type Steps } from './steps.js';
import type { Tally } from './tally.js';

export function observe(indexed: Steps, tally: Tally): Observed {
  const { size, steps, keys, outcome, rowOf, isWrite, key, hasLists } = indexed;
  const history: Observed = {
    ...indexed,
    committed: new Uint8Array(size),
    source: nones(steps),
    next: nones(steps + keys),
    shownBy: nones(steps),
    longest: nones(keys),
    isBroken: new Uint8Array(keys),
  };
  for (let row = 0; row < size; row++) if (outcome[row] === OUTCOME.ok) history.committed[row] = 1;
  const lengths = hasLists ? orderLists(history, tally) : undefined;
  for (let step = 0; step < steps; step++) {
    if (isWrite[step] === 1 || outcome[rowOf[step]!] !== OUTCOME.ok) continue;
    if (isWrongRow(history, step, tally)) continue;
    const state = lengths ? listSource(history, step, lengths, tally) : registerSource(history, step, tally);
    if (history.isBroken[key[step]!] === 0) history.source[step] = state;
  }
  if (history.hasTime && history.attempts.size > 0) judgeRetries(history, tally);
  orderRows(history);
  return history;
}

/** A read that ended before a retry began saw the failed attempt, whether or not real time is promised. */
function judgeRetries(history: Observed, tally: Tally): void {
  const { steps, hasLists, isWrite, value, rowOf, outcome, invoked, completed, listParent, listLast } = history;
  const end = (read: number): number => (read === NONE ? Infinity : completed[rowOf[read]!]!);
  const firstRead = nones(history.versions);
  const firstOfList = nones(listParent.length);
  const offer = (firsts: Int32Array, at: number, read: number): void => {
    if (at >= 0 && end(read) < end(firsts[at]!)) firsts[at] = read;
  };
  for (let step = 0; step < steps; step++)
    if (isWrite[step] === 0) offer(hasLists ? firstOfList : firstRead, value[step]!, step);
  for (let list = listParent.length - 1; list >= 0; list--) {
    offer(firstOfList, listParent[list]!, firstOfList[list]!);
    offer(firstRead, listLast[list]!, firstOfList[list]!);
  }
  for (const [version, attempt] of history.attempts) {
    const read = firstRead[version]!;
    const retry = rowOf[history.writerOf[version]!]!;
    if (outcome[retry] !== OUTCOME.fail && end(read) < invoked[retry]!)
      tally.add('read-committed', 'aborted-read', [read, attempt], () => ({ code: 'G1a' }));
  }
}

function registerSource(history: Observed, read: number, tally: Tally): number {
  const { value, writerOf, previousWrite, outcome, rowOf } = history;
  const version = value[read]!;
  const write = version === INITIAL ? NONE : writerOf[version]!;
  const ownWrite = previousWrite[read]!;
  if (version !== INITIAL && write === NONE) {
    tally.add('read-uncommitted', 'never-written', [read], () => ({ version }));
    return NONE;
  }
  if (write !== NONE && outcome[rowOf[write]!] === OUTCOME.fail) {
    tally.add('read-committed', 'aborted-read', [read, write], () => ({ code: 'G1a' }));
    return NONE;
  }
  if (write !== NONE) {
    history.committed[rowOf[write]!] = 1;
    history.shownBy[write] = read;
  }
  if (ownWrite === NONE) return stateOf(history, read, write, tally);
  if (version !== value[ownWrite]) tally.add('read-committed', 'internal', [read, ownWrite]);
  return NONE;
}

/** `orderLists` has reported the elements that are wrong in any read. */
function listSource(history: Observed, read: number, lengths: Int32Array, tally: Tally): number {
  const { value, writerOf, previousWrite, listParent, listLast, committed, rowOf } = history;
  let list = value[read]!;
  for (let ownWrite = previousWrite[read]!; ownWrite !== NONE; ownWrite = previousWrite[ownWrite]!) {
    if (list === INITIAL || listLast[list] !== value[ownWrite]) {
      tally.add('read-committed', 'internal', [read, ownWrite]);
      return NONE;
    }
    list = listParent[list]!;
  }
  if (list === INITIAL) return stateOf(history, read, NONE, tally);
  const write = writerOf[listLast[list]!]!;
  const nextOwnWrite = nextWriteAfter(history, read);
  if (nextOwnWrite !== NONE && history.isBroken[history.key[read]!] === 0) {
    const showsNextOwnWrite = lengths[nextOwnWrite]! > 0 && lengths[nextOwnWrite]! <= lengths[write]!;
    if (showsNextOwnWrite) return stateOf(history, read, nextOwnWrite, tally);
  }
  if (write === NONE || committed[rowOf[write]!] === 0) return NONE;
  const repeatsOwnWrite = rowOf[write] === rowOf[read] && write < read;
  return repeatsOwnWrite ? NONE : stateOf(history, read, write, tally);
}

/** The next write to a read's key by the same transaction, or NONE. */
function nextWriteAfter({ lastWrite, previousWrite }: Observed, read: number): number {
  let write = lastWrite[read]!;
  if (write < read) return NONE;
  while (previousWrite[write]! > read) write = previousWrite[write]!;
  return write;
}

/** The state that a read found if it saw this committed write, or the initial state for NONE. */
function stateOf({ steps, key, rowOf, lastWrite }: Observed, read: number, write: number, tally: Tally): number {
  if (write === NONE) return steps + key[read]!;
  const last = lastWrite[write]!;
  if (rowOf[write] === rowOf[read]) tally.add('read-committed', 'future-read', [read, write]);
  else if (last !== write)
    tally.add('read-committed', 'torn-transaction', [read, write, last], () => ({ code: 'G1b' }));
  else return write;
  return NONE;
}
