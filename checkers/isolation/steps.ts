import { INITIAL, OUTCOME, type Transactions } from '../../src/internal.js';
import type { RepeatedValue } from './decision.js';

export const NONE = -1;

/** An array of NONE. */
export function nones(length: number): Int32Array<ArrayBuffer> {
  return new Int32Array(length).fill(NONE);
}

/** What is special about a step that stems from a statement with a predicate. */
export const MARK = {
  plain: 0,
  /** The query did not return the row, which shows this version. */
  absent: 1,
  /** The query did not return the row, although every version that it can have seen matches. */
  missed: 2,
  /** The query returned a version that was never written, or that does not match. */
  foreign: 3,
  /** The query returned this version a second time. */
  repeated: 4,
  /** A write that may have found no row, even if its transaction committed. */
  doubtful: 5,
} as const;
export type Mark = (typeof MARK)[keyof typeof MARK];

/** Present if the keys are rows, and each query was expanded into a read of every row that it concerns. */
export interface Queries {
  readonly mark: Uint8Array;
  /** For each step, the position of its statement in its transaction. The reads of one query have no order. */
  readonly place: Int32Array;
  /** For each version that changes a row, the version that inserted it. Otherwise NONE. */
  readonly insertOf: Int32Array;
}

export interface QueriedTransactions extends Transactions {
  readonly queries?: Queries;
}

/** The transactions, with the tables that lead from a step or a version to related steps. */
export interface Steps extends Omit<QueriedTransactions, 'operation' | 'keyName' | 'versionValue'> {
  /** The number of steps. */
  readonly steps: number;
  readonly rowOf: Int32Array;
  /** For each version, the step that wrote it, or NONE. */
  readonly writerOf: Int32Array;
  /** For each step, its transaction's previous write to its key, or NONE. */
  readonly previousWrite: Int32Array;
  /** For each step, its transaction's last write to its key, or NONE. Only that one makes a version for others. */
  readonly lastWrite: Int32Array;
  /** For each version that was written again after a failure, the first failed write. */
  readonly attempts: ReadonlyMap<number, number>;
}

/** Indexes the steps. A value may be written again only by or after a transaction that failed, as in a retry. */
export function indexSteps(transactions: QueriedTransactions): Steps | RepeatedValue {
  const { rowOf, previousWrite, lastWrite } = linkSteps(transactions);
  const writers = findWriters(transactions, rowOf);
  if ('repeated' in writers) return writers;
  const { writerOf, attempts } = writers;
  return { ...transactions, steps: rowOf.length, rowOf, writerOf, previousWrite, lastWrite, attempts };
}

/** Links each step to its transaction, and to that transaction's writes to its key. */
function linkSteps(transactions: Transactions): Pick<Steps, 'rowOf' | 'previousWrite' | 'lastWrite'> {
  const { size, firstStep, isWrite, key } = transactions;
  const steps = firstStep[size] ?? 0;
  const rowOf = new Int32Array(steps);
  const previousWrite = new Int32Array(steps);
  const lastWrite = new Int32Array(steps);
  /** For each key, its latest write so far. One before `begin` belongs to an earlier transaction. */
  const latest = nones(transactions.keys);
  for (let row = 0; row < size; row++) {
    const begin = firstStep[row]!;
    const end = firstStep[row + 1]!;
    for (let step = begin; step < end; step++) {
      const previous = latest[key[step]!]!;
      rowOf[step] = row;
      previousWrite[step] = previous < begin ? NONE : previous;
      if (isWrite[step] === 1) latest[key[step]!] = step;
    }
    for (let step = begin; step < end; step++) {
      const last = latest[key[step]!]!;
      lastWrite[step] = last < begin ? NONE : last;
    }
  }
  return { rowOf, previousWrite, lastWrite };
}

function findWriters(
  transactions: Transactions,
  rowOf: Int32Array,
): Pick<Steps, 'writerOf' | 'attempts'> | RepeatedValue {
  const { isWrite, value, outcome, hasLists } = transactions;
  const writerOf = nones(transactions.versions);
  const attempts = new Map<number, number>();
  for (let step = 0; step < rowOf.length; step++) {
    if (isWrite[step] === 0) continue;
    const version = value[step]!;
    const isFailed = outcome[rowOf[step]!] === OUTCOME.fail;
    if (version === INITIAL) {
      if (isFailed) continue;
      return { repeated: [step] };
    }
    const earlier = writerOf[version]!;
    if (earlier === NONE) {
      writerOf[version] = step;
      continue;
    }
    const isRetry = outcome[rowOf[earlier]!] === OUTCOME.fail;
    const overwritesItself = !hasLists && rowOf[earlier] === rowOf[step];
    if (isRetry && !attempts.has(version)) attempts.set(version, earlier);
    if (isRetry || overwritesItself) writerOf[version] = step;
    else if (!isFailed) return { repeated: [earlier, step] };
  }
  return { writerOf, attempts };
}

/** The step at which a transaction's write follows the key's previous version: its first append, or its last write. */
export function entryOf({ hasLists, previousWrite }: Steps, write: number): number {
  let step = write;
  while (hasLists && previousWrite[step] !== NONE) step = previousWrite[step]!;
  return step;
}

/** Whether a step belongs to an earlier statement than another step of its transaction. */
export function isEarlier({ queries }: Steps, step: number, other: number): boolean {
  return queries === undefined ? step < other : queries.place[step]! < queries.place[other]!;
}

/** A transaction's last write to a key that it writes. */
export function writeOf({ firstStep, key, lastWrite }: Steps, row: number, ofKey: number): number {
  return lastWrite[key.indexOf(ofKey, firstStep[row])]!;
}
