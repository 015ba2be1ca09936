/** Reads the order of appends from the longest lists, and reports lists that no order of appends can make. */
import { INITIAL, OUTCOME } from '../../src/internal.js';
import { overwritten, type Observed } from './observed.js';
import { NONE, nones } from './steps.js';
import type { Tally } from './tally.js';

/**
 * Fills in `committed`, `shownBy`, `longest`, `next` and `isBroken`. Returns, for each append, the length of the list
 * that it made, or 0 if no read shows it.
 */
export function orderLists(history: Observed, tally: Tally): Int32Array {
  const { key, longest, isBroken } = history;
  const { length, isPrefix } = measureLists(history);
  const { reader, maximal } = findReads(history, length, isPrefix);
  lendReadersToPrefixes(history, reader);
  const order = new ListOrder(history, tally, reader);
  for (const read of maximal) order.judge(read);
  for (const read of maximal) if (read !== longest[key[read]!]) order.compare(read, length);
  for (const read of maximal) if (isBroken[key[read]!] === 0) order.link(read);
  return order.lengths;
}

/** For each list, its length, and 1 if it is a prefix of another. A list has a higher number than its parent. */
function measureLists({ listParent }: Observed): { length: Int32Array; isPrefix: Uint8Array } {
  const length = new Int32Array(listParent.length);
  const isPrefix = new Uint8Array(listParent.length);
  for (let list = 0; list < listParent.length; list++) {
    const parent = listParent[list]!;
    if (parent === INITIAL) {
      length[list] = 1;
    } else {
      length[list] = length[parent]! + 1;
      isPrefix[parent] = 1;
    }
  }
  return { length, isPrefix };
}

/**
 * Fills in `longest`. Returns the first read of each list (or NONE), and those of these reads that are `maximal`: no
 * prefix of another.
 */
function findReads(
  { steps, isWrite, value, key, longest }: Observed,
  length: Int32Array,
  isPrefix: Uint8Array,
): { reader: Int32Array; maximal: readonly number[] } {
  const reader = nones(length.length);
  const maximal: number[] = [];
  for (let step = 0; step < steps; step++) {
    const list = value[step]!;
    const readsElements = isWrite[step] === 0 && list >= 0;
    if (!readsElements || reader[list] !== NONE) continue;
    reader[list] = step;
    if (isPrefix[list] === 0) maximal.push(step);
    const longestSoFar = longest[key[step]!]!;
    if (longestSoFar === NONE || length[list]! > length[value[longestSoFar]!]!) longest[key[step]!] = step;
  }
  return { reader, maximal };
}

/** Gives each list that no read returned a read that begins with it. */
function lendReadersToPrefixes({ listParent }: Observed, reader: Int32Array): void {
  for (let list = listParent.length - 1; list >= 0; list--) {
    const parent = listParent[list]!;
    if (parent !== INITIAL && reader[parent] === NONE) reader[parent] = reader[list]!;
  }
}

class ListOrder {
  readonly lengths: Int32Array;
  readonly #history: Observed;
  readonly #tally: Tally;
  /** For each list, the shortest read that begins with it. */
  readonly #reader: Int32Array;
  /** For each version, the latest read in which it was found. */
  readonly #foundIn: Int32Array;
  /** For each list: 1 once its last element has been judged. */
  readonly #isJudged: Uint8Array;

  constructor(history: Observed, tally: Tally, reader: Int32Array) {
    this.lengths = new Int32Array(history.steps);
    this.#history = history;
    this.#tally = tally;
    this.#reader = reader;
    this.#foundIn = nones(history.versions);
    this.#isJudged = new Uint8Array(reader.length);
  }

  /** Judges the elements of a read that is no prefix of another. */
  judge(maximal: number): void {
    const { listLast, writerOf, previousWrite, value, rowOf, key, isBroken, committed, shownBy } = this.#history;
    const tally = this.#tally;
    let aborted = NONE;
    let length = 0;
    for (const list of this.#prefixes(maximal)) {
      const version = listLast[list]!;
      const write = writerOf[version]!;
      const read = this.#reader[list]!;
      const isRepeat = this.#foundIn[version] === maximal;
      const afterAborted = aborted;
      this.#foundIn[version] = maximal;
      aborted = write !== NONE && !this.#isSound(list) ? write : NONE;
      length++;
      if (this.#isJudged[list] === 1) continue;
      this.#isJudged[list] = 1;
      if (write === NONE) {
        tally.add('read-uncommitted', 'never-written', [read], () => ({ version }));
        continue;
      }
      this.lengths[write] = length;
      if (isRepeat) {
        tally.add('read-uncommitted', 'duplicate', [read], () => ({ version }));
        isBroken[key[read]!] = 1;
      } else if (aborted !== NONE) {
        tally.add('read-committed', 'aborted-read', [read, write], () => ({ code: 'G1a' }));
      } else {
        committed[rowOf[write]!] = 1;
        shownBy[write] = read;
        if (afterAborted !== NONE) tally.add('read-committed', 'dirty-update', [read, afterAborted, write]);
        const previous = previousWrite[write]!;
        if (previous === NONE || this.#foundIn[value[previous]!] === maximal) continue;
        tally.add('read-uncommitted', 'torn-transaction', [read, write, previous]);
        isBroken[key[read]!] = 1;
      }
    }
  }

  /** Reports a read that forks from the longest one, unless a wrong element explains that. */
  compare(read: number, length: Int32Array): void {
    const { key, longest, value, listParent, isBroken } = this.#history;
    isBroken[key[read]!] = 1;
    let a = value[read]!;
    let b = value[longest[key[read]!]!]!;
    while (length[b]! > length[a]!) b = listParent[b]!;
    while (listParent[a] !== listParent[b]) {
      a = listParent[a]!;
      b = listParent[b]!;
    }
    if (!this.#isSound(a) || !this.#isSound(b)) return;
    const reads = [this.#reader[a]!, this.#reader[b]!].sort((x, y) => x - y);
    this.#tally.add('read-committed', 'incompatible-order', reads);
  }

  /** Links the states of a key in the order of its longest read. Wrong elements are passed over. */
  link(read: number): void {
    const history = this.#history;
    const { steps, key, listLast, writerOf, lastWrite, rowOf, next } = history;
    let before = NONE;
    for (const list of this.#prefixes(read)) {
      if (!this.#isSound(list)) continue;
      const write = writerOf[listLast[list]!]!;
      if (before === NONE) next[steps + key[read]!] = lastWrite[write]!;
      else if (rowOf[before] !== rowOf[write]) {
        if (lastWrite[before] !== before) return this.#interleaved(before, write);
        next[before] = lastWrite[write]!;
      }
      before = write;
    }
  }

  /** Reports an append that came between two appends of another transaction. */
  #interleaved(before: number, between: number): void {
    const history = this.#history;
    const { key, lastWrite, shownBy, longest } = history;
    const after = lastWrite[before]!;
    const order =
      shownBy[after] === NONE
        ? ({ by: 'unread', step: longest[key[after]!]! } as const)
        : ({ by: 'list', step: shownBy[after]! } as const);
    const cycle = [
      overwritten(history, before, between),
      { ...overwritten(history, between, after), toStep: after, order },
    ];
    this.#tally.add('read-uncommitted', 'dirty-write', [before, between], () => ({ code: 'G0', steps: [], cycle }));
    history.isBroken[key[before]!] = 1;
  }

  /** Whether a list's last element was appended by a transaction that did not fail. */
  #isSound(list: number): boolean {
    const { writerOf, listLast, outcome, rowOf } = this.#history;
    const write = writerOf[listLast[list]!]!;
    return write !== NONE && outcome[rowOf[write]!] !== OUTCOME.fail;
  }

  /** The lists with which a read begins, the shortest first. */
  #prefixes(read: number): readonly number[] {
    const { value, listParent } = this.#history;
    const prefixes: number[] = [];
    for (let list = value[read]!; list !== INITIAL; list = listParent[list]!) prefixes.push(list);
    return prefixes.reverse();
  }
}
