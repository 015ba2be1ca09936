/** Finds the abandoned writes between the last sign that data was intact and the first sign that it was not. */
import { NS_PER_S } from '../time/clock.js';
import { abandonsWrites, isAbandoned } from './abandoned.js';
import { canonical } from './canonical.js';
import { changesData, writtenValue } from './changes.js';
import type { RecordedFault } from './faults.js';
import { answeredBy, type Op, type Operation } from './op.js';
import { SpanIndex } from './spans.js';

/** A server may go on with a request for this long after its client has left, or react this late to a fault. */
const AFTERMATH_NS = NS_PER_S;

/** The two operations between which a write went missing. */
export interface Disappearance {
  /** The last read that showed the write or a later one, or else the write itself. */
  readonly good: Operation;
  /** The first wrong answer after it. */
  readonly bad: Operation;
  /** The abandoned writes to the key that may have been under way between the two, in order of invocation. */
  readonly abandoned: readonly Operation[];
}

/** Narrows down when an acknowledged write that a `wrong` answer lacks went missing. `ofKey` has the key's calls. */
export function disappearanceOf(write: Operation, wrong: Operation, ofKey: readonly Operation[]): Disappearance {
  const { good, bad } = changesData(wrong.invoke) ? { good: write, bad: wrong } : narrowed(write, wrong, ofKey);
  const abandoned = abandonedWithin(ofKey, good.invoke.time - AFTERMATH_NS, endOf(bad).time);
  return { good, bad, abandoned };
}

/** The abandoned ones among these operations that were open at some time within an interval, in nanoseconds. */
export function abandonedWithin(operations: readonly Operation[], from: number, to: number): readonly Operation[] {
  return operations.filter((one) => isAbandoned(one.completion) && one.invoke.time <= to && endOf(one).time >= from);
}

/** Whether no fault but `abandon` was starting, in force or only just healed from the first operation to the last. */
export function hadNoOtherFault(operations: readonly Operation[], faults: readonly RecordedFault[]): boolean {
  const firstNs = Math.min(...operations.map(({ invoke }) => invoke.time));
  const last = Math.max(...operations.map((operation) => endOf(operation).index));
  return !otherFaultsIn(faults).any(firstNs, last);
}

/** Thousands of lost writes may ask about the same faults. */
const OTHER_FAULTS = new WeakMap<readonly RecordedFault[], SpanIndex<RecordedFault>>();

/** Each span begins with the index of an event, and ends with a time. */
function otherFaultsIn(faults: readonly RecordedFault[]): SpanIndex<RecordedFault> {
  const known = OTHER_FAULTS.get(faults);
  if (known !== undefined) return known;
  const others = faults.filter((fault) => !abandonsWrites(fault));
  const index = new SpanIndex(others, ({ startIndex, to }) => [startIndex, to + AFTERMATH_NS]);
  OTHER_FAULTS.set(faults, index);
  return index;
}

function narrowed(write: Operation, wrong: Operation, ofKey: readonly Operation[]): Omit<Disappearance, 'abandoned'> {
  const isGood = goodReadTest(write, ofKey);
  const wrongValue = canonical(wrong.completion?.value);
  const isLikeWrong = ({ completion }: Operation): boolean =>
    Array.isArray(completion?.value) || canonical(completion?.value) === wrongValue;
  const reads = ofKey.filter(
    (one) => one.completion?.type === 'ok' && !changesData(one.invoke) && precedes(write, one),
  );
  const badReads = reads.filter((read) => !isGood(read) && isLikeWrong(read));
  const lastGood = (witnesses: readonly Operation[]): Operation =>
    witnesses.findLast((read) => precedes(read, wrong) && isGood(read)) ?? write;
  const isOfNode = (read: Operation): boolean => answeredBy(read) === answeredBy(wrong);
  const goodAnywhere = lastGood(reads);
  const wasWrongBefore = badReads.some((read) => isOfNode(read) && !precedes(goodAnywhere, read));
  // Such a node may have been behind all along, whatever the others have shown.
  const mayLag = wasWrongBefore || badReads.every(isOfNode);
  const good = mayLag ? lastGood(reads.filter(isOfNode)) : goodAnywhere;
  const bad = badReads.find((read) => precedes(good, read) && endOf(read).index <= endOf(wrong).index);
  return { good, bad: bad ?? wrong };
}

/** A collection must contain the write. A register may also hold a value that can have replaced it. */
function goodReadTest(write: Operation, ofKey: readonly Operation[]): (read: Operation) => boolean {
  const written = ({ invoke }: Operation): string => canonical(writtenValue(invoke));
  const mayFollow = (other: Operation): boolean =>
    other.completion?.type === 'ok' ? !precedes(other, write) : other.completion?.type !== 'fail';
  const current = new Set(ofKey.filter((other) => changesData(other.invoke) && mayFollow(other)).map(written));
  const element = written(write);
  return ({ completion }) => {
    const value = completion?.value;
    return Array.isArray(value) ? value.some((each) => canonical(each) === element) : current.has(canonical(value));
  };
}

function precedes(earlier: Operation, later: Operation): boolean {
  return endOf(earlier).index < later.invoke.index;
}

function endOf({ invoke, completion = invoke }: Operation): Op {
  return completion;
}
