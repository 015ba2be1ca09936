import { INITIAL, UNKNOWN_READ, type Transactions } from '../../../src/internal.js';
import { countBelow } from '../../shared/sorted.js';
import type { MicroOp } from '../micro-ops.js';

/**
 * Gives every write a version of its own, and leaves out the reads that could have seen several. A violation of the
 * result is one of the original. The reverse holds only if `isExact`, which means that no read was left out.
 */
export function withUniqueWrites(original: Transactions): { transactions: Transactions; isExact: boolean } {
  const { keys, versions } = original;
  const value = original.value.slice();
  const key = original.key.slice();
  const { writes, renumbered } = renumberRepeats(original, value);
  const unclear = unclearReads(original, writes);
  for (const read of unclear) {
    // Moved to a key without writes, the read constrains nothing.
    key[read] = keys;
    value[read] = INITIAL;
  }
  const versionValue = (version: number): unknown => {
    const step = renumbered[version - versions];
    return step === undefined ? original.versionValue(version) : valueWritten(original, step);
  };
  const sizes = { keys: keys + 1, versions: versions + renumbered.length };
  return { transactions: { ...original, ...sizes, key, value, versionValue }, isExact: unclear.length === 0 };
}

/**
 * Stores a new version in `value` for each write that repeats one. Returns those steps, and how often each version was
 * written, indexed as by `versionOf`.
 */
function renumberRepeats(
  original: Transactions,
  value: Int32Array,
): { writes: Int32Array; renumbered: readonly number[] } {
  const { isWrite, keys, versions } = original;
  // The initial value of a register counts as a version that has been written once.
  const writes = new Int32Array(versions + keys).fill(1, versions);
  const renumbered: number[] = [];
  for (let step = 0; step < value.length; step++) {
    if (isWrite[step] === 0) continue;
    const version = versionOf(original, step);
    writes[version] = (writes[version] as number) + 1;
    if (writes[version] === 1) continue;
    value[step] = versions + renumbered.length;
    renumbered.push(step);
  }
  return { writes, renumbered };
}

/** The reads that show a version which was written several times. */
function unclearReads(original: Transactions, writes: Int32Array): readonly number[] {
  const { hasLists, isWrite, value, listParent, listLast } = original;
  const isUnclearList = new Uint8Array(listLast.length);
  for (const [list, last] of listLast.entries()) {
    const isUnclear = (writes[last] as number) > 1 || isUnclearList[listParent[list] as number] === 1;
    if (isUnclear) isUnclearList[list] = 1;
  }
  const reads: number[] = [];
  for (let step = 0; step < value.length; step++) {
    if (isWrite[step] === 1 || value[step] === UNKNOWN_READ) continue;
    const isUnclear = hasLists
      ? isUnclearList[value[step] as number] === 1
      : (writes[versionOf(original, step)] as number) > 1;
    if (isUnclear) reads.push(step);
  }
  return reads;
}

/** The version of a write or of a register's read. The initial value of key k is numbered `versions + k`. */
function versionOf({ value, key, versions }: Transactions, step: number): number {
  return value[step] === INITIAL ? versions + (key[step] as number) : (value[step] as number);
}

function valueWritten(transactions: Transactions, step: number): unknown {
  const { firstStep } = transactions;
  const row = countBelow(firstStep, step + 1) - 1;
  const microOps = transactions.operation(row).invoke.value as readonly MicroOp[];
  return microOps[step - (firstStep[row] as number)]?.[2];
}
