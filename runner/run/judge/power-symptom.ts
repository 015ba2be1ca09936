/**
 * What the operations on a finding's key say about a lost write. All operations of a queue or a bank are on one key,
 * and each of thousands of power failures asks the same questions, so every search of a whole key is made only once.
 */
import { canonical } from '../../../src/history/canonical.js';
import { changesData, hasSteps } from '../../../src/history/changes.js';
import type { History } from '../../../src/history/history.js';
import { answeredBy, isSameOperation, type Operation } from '../../../src/history/op.js';
import type { OperationList } from '../../../src/history/operation-list.js';
import { hasLazyColumns } from '../../../src/history/table/lazy-values.js';
import { remembered } from '../../shared/remembered.js';
import { lastShownBy, shownBy, showsValues, type ShownWrites } from '../../analysis/shown-writes.js';
import { acknowledgedAt, Acknowledgments, hasSucceeded, successfulInOrder } from './acknowledgments.js';

/** The operations on one key. */
export class KeyCalls {
  readonly all: OperationList;
  readonly successful: Acknowledgments;
  /** Whether the key is a log of records. */
  readonly isLog: boolean;
  readonly #history: History;
  /** Both by the invocation of the operation that was asked about. */
  readonly #shown = new Map<number, readonly Operation[]>();
  readonly #twins = new Map<number, readonly Operation[]>();

  constructor(all: OperationList, history: History) {
    this.all = all;
    this.successful = new Acknowledgments(all, history);
    const reads = all.where((row) => !history.changesData(row));
    this.isLog = reads.some((read) => hasSucceeded(read) && readsRecords(read));
    this.#history = history;
  }

  /** The writes that an operation shows: the unacknowledged ones, and then the others in order of acknowledgment. */
  writesShownBy(read: Operation): readonly Operation[] {
    return remembered(this.#shown, read.invoke.index, () => {
      const shown = shownBy([read]);
      const writes = showsValues(read) ? [...this.all.filter((write) => shown.includes(write))] : [];
      return [...writes.filter((write) => !hasSucceeded(write)), ...successfulInOrder(writes).filter(isWrite)];
    });
  }

  /** The other acknowledged writes with the same argument. */
  twinsOf(write: Operation): readonly Operation[] {
    return remembered(this.#twins, write.invoke.index, () => {
      const value = canonical(write.invoke.value);
      const isTwin = (other: Operation): boolean =>
        hasSucceeded(other) && isWrite(other) && canonical(other.invoke.value) === value;
      return [...this.#mayEqual(write).filter(isTwin)].filter((other) => !isSameOperation(other, write));
    });
  }

  /** The column of arguments rules out nearly all operations without building them. */
  #mayEqual(write: Operation): OperationList {
    const { table } = this.#history;
    if (hasLazyColumns(table)) return this.all;
    const { argument } = table;
    const own = argument[this.#history.rowOf(write.invoke.index) as number];
    return this.all.where((row) => argument[row] === own);
  }
}

interface Finding {
  readonly kind: string;
  /** The successful operations that the finding names, in order of acknowledgment. */
  readonly proof: readonly Operation[];
  /** The operation with the wrong answer. */
  readonly wrong: Operation;
  /** The earliest wrong answer on the key, which may belong to another finding. */
  readonly firstWrong: Operation;
}

/** A finding with the operations on its key. */
export class Symptom {
  /** By the invocation of a write, or by undefined for one that cannot be named. */
  readonly #lastSeen = new Map<number | undefined, number>();
  #ofLog: { readonly since: number; readonly lastShown: (write: Operation) => number } | undefined;

  constructor(
    readonly finding: Finding,
    readonly calls: KeyCalls,
  ) {}

  /** What is left after some time. The wrong answer shows that, but no single read shows all of a log. */
  shownAfter(time: number): ShownWrites {
    if (!this.calls.isLog) return shownBy([this.finding.wrong]);
    if (this.#ofLog === undefined || this.#ofLog.since > time) {
      const later = this.calls.all.invokedBetween(time, Infinity).filter(hasSucceeded);
      this.#ofLog = { since: time, lastShown: lastShownBy(later) };
    }
    const { lastShown } = this.#ofLog;
    return { includes: (write) => lastShown(write) > time };
  }

  /** The last acknowledged write that passes a test, and that is left after some time. */
  lastSurvivor(time: number, test: (write: Operation) => boolean): Operation | undefined {
    const { calls, finding } = this;
    if (!calls.isLog) return calls.writesShownBy(finding.wrong).findLast(test);
    const shown = this.shownAfter(time);
    return calls.successful.findLast(time, (write) => isWrite(write) && test(write) && shown.includes(write));
  }

  /**
   * When the last call began that shows a write at the node of the wrong answer, or -Infinity. If the write cannot be
   * named, any read before the first wrong answer shows that nothing was missing yet.
   */
  lastSeen(write: Operation | undefined): number {
    const { kind, wrong, firstWrong } = this.finding;
    // A bank's reads look right if whole transfers are missing.
    if (write === undefined && kind === 'wrong-balance') return -Infinity;
    const showsWrite = (call: Operation): boolean =>
      write === undefined
        ? !isWrite(call) && acknowledgedAt(call) < firstWrong.invoke.time
        : shownBy([call]).includes(write);
    const isSighting = (call: Operation): boolean =>
      hasSucceeded(call) && answeredBy(call) === answeredBy(wrong) && showsWrite(call);
    return remembered(this.#lastSeen, write?.invoke.index, () => {
      const later = this.calls.all.invokedAfter(write?.invoke.index ?? -1);
      return later.findLast(isSighting)?.invoke.time ?? -Infinity;
    });
  }
}

export function isWrite({ invoke }: Operation): boolean {
  return changesData(invoke);
}

/** Whether an operation reads a list or a set. One that takes elements away does not show the others. */
export function readsCollection({ invoke, completion }: Operation): boolean {
  return !changesData(invoke) && !hasSteps(invoke) && Array.isArray(completion?.value);
}

/** Whether an operation reads records of a log, which are pairs of an offset and a value. */
function readsRecords(operation: Operation): boolean {
  const items = operation.completion?.value as readonly unknown[];
  return readsCollection(operation) && Array.isArray(items[0]);
}
