import { OUTCOME } from '../../src/internal.js';
import type { Chains } from './chains.js';
import type { Coverage } from './decision.js';
import { isState, type Observed } from './observed.js';
import { NONE, nones } from './steps.js';

/** Counts how much a history shows. */
export function coverageOf(history: Observed, chains: Chains): Coverage {
  const { keys, keysReadLast, missingAppends } = countWrites(history);
  return {
    ...countOutcomes(history),
    ...countReads(history),
    keys,
    keysReadLast,
    openPairs: openPairs(history.keys, chains),
    missingAppends,
  };
}

function countWrites(history: Observed): Pick<Coverage, 'keys' | 'keysReadLast' | 'missingAppends'> {
  const { steps, keys, outcome, committed, rowOf, key, isWrite, completed, shownBy, hasLists, hasTime } = history;
  const lastRead = lastReadInvocations(history);
  const isWritten = new Uint8Array(keys);
  const hasUnreadEnd = new Uint8Array(keys);
  let missingAppends = 0;
  for (let step = 0; step < steps; step++) {
    const row = rowOf[step]!;
    if (isWrite[step] === 0 || committed[row] === 0) continue;
    isWritten[key[step]!] = 1;
    if (shownBy[step] !== NONE) continue;
    const isKeyReadLater = outcome[row] === OUTCOME.ok && completed[row]! < lastRead[key[step]!]!;
    if (hasLists) {
      hasUnreadEnd[key[step]!] = 1;
      if (isKeyReadLater && hasTime) missingAppends++;
    } else if (!isKeyReadLater && isState(history, step)) {
      hasUnreadEnd[key[step]!] = 1;
    }
  }
  const writtenKeys = countFlags(isWritten);
  return { keys: writtenKeys, keysReadLast: writtenKeys - countFlags(hasUnreadEnd), missingAppends };
}

/** For each key, the invocation of the last successful transaction that read it, or NONE. */
function lastReadInvocations({ steps, keys, isWrite, outcome, rowOf, key, invoked }: Observed): Int32Array {
  const lastRead = nones(keys);
  for (let step = 0; step < steps; step++) {
    const row = rowOf[step]!;
    if (isWrite[step] === 0 && outcome[row] === OUTCOME.ok) lastRead[key[step]!] = invoked[row]!;
  }
  return lastRead;
}

function countFlags(flags: Uint8Array): number {
  return flags.reduce((sum, flag) => sum + flag, 0);
}

function countOutcomes(history: Observed): Pick<Coverage, 'committed' | 'failed' | 'unknown' | 'unknownButSeen'> {
  const { size, outcome, committed } = history;
  const byOutcome = [0, 0, 0];
  let unknownButSeen = 0;
  for (let row = 0; row < size; row++) {
    byOutcome[outcome[row]!]!++;
    if (outcome[row] === OUTCOME.info) unknownButSeen += committed[row]!;
  }
  return {
    committed: byOutcome[OUTCOME.ok]!,
    failed: byOutcome[OUTCOME.fail]!,
    unknown: byOutcome[OUTCOME.info]!,
    unknownButSeen,
  };
}

function countReads(history: Observed): Pick<Coverage, 'reads' | 'readsOfOthers'> {
  const { steps, isWrite, outcome, rowOf } = history;
  let reads = 0;
  let readsOfOthers = 0;
  for (let step = 0; step < steps; step++) {
    if (isWrite[step] === 1 || outcome[rowOf[step]!] !== OUTCOME.ok) continue;
    reads++;
    const write = writeSeenBy(history, step);
    if (write !== NONE && rowOf[write] !== rowOf[step]) readsOfOthers++;
  }
  return { reads, readsOfOthers };
}

/** The write that a read returned, or NONE. For a list, that is the last append before those of the reader itself. */
function writeSeenBy(
  { hasLists, value, writerOf, previousWrite, listParent, listLast }: Observed,
  read: number,
): number {
  if (!hasLists) return value[read]! < 0 ? NONE : writerOf[value[read]!]!;
  let list = value[read]!;
  for (let ownWrite = previousWrite[read]!; ownWrite !== NONE && list >= 0; ownWrite = previousWrite[ownWrite]!) {
    list = listParent[list]!;
  }
  return list < 0 ? NONE : writerOf[listLast[list]!]!;
}

function openPairs(keys: number, { firstOpen, length }: Chains): number {
  let pairs = 0;
  for (let key = 0; key < keys; key++) {
    for (let chain = firstOpen[key]!, before = 0; chain < firstOpen[key + 1]!; chain++) {
      pairs += before * length[chain]!;
      before += length[chain]!;
    }
  }
  return pairs;
}
