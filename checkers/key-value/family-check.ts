/**
 * Judges the reads of one family of keys, without a search. Values are unique, so a read names the write that it has
 * seen. That write is too old if it had ended before another change began, and that change had surely taken effect
 * before the read began. A change is sure once it is acknowledged, or once a read has seen any of its values. A scan is
 * a read of every key that it has passed, and need not be a snapshot.
 */
import {
  isNoKey,
  numberAt,
  numberIn,
  passedBy,
  runsOf,
  SCAN,
  type KeyFamily,
  type Operation,
  type RecordedScan,
} from '../../src/internal.js';

/** A write, a delete or a batch that may have taken effect. Times are the indices of events. */
interface Change {
  readonly operation: Operation;
  readonly began: number;
  /** Infinity unless it was acknowledged, because it may then land at any later time. */
  readonly ended: number;
  sure: number;
  /** The read that has made it sure, if that came before its acknowledgment. */
  witness?: Operation;
}

/** What a change has done to one key. */
interface Version {
  readonly change: Change;
  readonly number: number;
  /** Null for a delete. */
  readonly value: unknown;
  readonly previous: Version | undefined;
  /** The latest end of a delete among this version and the previous ones. */
  readonly deletedUntil: number;
}

/** A read that has found something else for a key than it could have. */
export interface WrongRead {
  readonly read: Operation;
  readonly number: number;
  readonly found: unknown;
  /** The change that it should have seen. Undefined if no change that began in time has given the key that value. */
  readonly missed?: { readonly operation: Operation; readonly value: unknown; readonly witness: Operation | undefined };
}

/** A scan with a row that it should not have, whatever the data is. */
export interface WrongRow {
  readonly scan: Operation;
  readonly row: number;
}

export interface FamilyResult {
  /** For each key, the first that was wrong, and all that have missed the same change. */
  readonly wrongReads: readonly (readonly [WrongRead, ...WrongRead[]])[];
  readonly wrongRows: readonly WrongRow[];
  readonly writtenKeys: number;
  readonly deletedKeys: number;
}

export function isRead({ invoke: { f } }: Operation): boolean {
  return f === 'read' || f === SCAN;
}

/** The range and the rows of a successful scan. */
export function resultOfScan({ completion }: Operation): RecordedScan {
  return completion?.value as RecordedScan;
}

/** The keys and values that a change writes. */
export function* changesBy({ invoke }: Operation, family: KeyFamily): Iterable<readonly [number, unknown]> {
  for (const run of runsOf(invoke, family)) {
    for (let place = 0; place < run.count; place++)
      yield [numberAt(run, place, family), run.value === null ? null : run.value + place];
  }
}

/** What a successful read has found for a key: null for nothing, and undefined if it did not look there. */
export function foundBy({ invoke, completion }: Operation, family: KeyFamily, number: number): unknown {
  if (invoke.f !== SCAN) return numberIn(family, String(invoke.key)) === number ? single(completion?.value) : undefined;
  const scan = completion?.value as RecordedScan;
  const { from, to } = passedBy(scan);
  return from <= number && number < to ? single(scan.rows?.find(([key]) => key === number)?.[1]) : undefined;
}

/** A set or a list has just one element here. Whether it has that twice is a question for the usual keys. */
function single(result: unknown): unknown {
  if (isNoKey(result)) return null;
  return Array.isArray(result) && result.every((element) => element === result[0]) ? result[0] : result;
}

/** `operations` are in order of invocation. */
export function checkFamily(family: KeyFamily, operations: readonly Operation[]): FamilyResult {
  const keys = new Keys(family);
  const changes = operations.filter((one) => !isRead(one) && one.completion?.type !== 'fail');
  const reads = operations.filter((one) => isRead(one) && one.completion?.type === 'ok');
  let next = 0;
  const addChangesBefore = (index: number): void => {
    for (let change; (change = changes[next]) !== undefined && change.invoke.index < index; next++) keys.add(change);
  };
  for (const read of reads.toSorted((a, b) => endOf(a) - endOf(b))) {
    addChangesBefore(endOf(read));
    keys.judge(read);
  }
  addChangesBefore(Infinity);
  return keys.result();
}

function endOf({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.index : Infinity;
}

/** The versions of a family's keys, from the changes that have begun so far. */
class Keys {
  /** By number. */
  readonly #newest = new Map<number, Version>();
  /** Lets a scan pass quickly over the numbers that were never written. */
  readonly #isUsed: Uint8Array;
  readonly #byValue = new Map<unknown, Version>();
  readonly #wrongReads = new Map<number, [WrongRead, ...WrongRead[]]>();
  readonly #wrongRows: WrongRow[] = [];

  constructor(private readonly family: KeyFamily) {
    this.#isUsed = new Uint8Array(family.count);
  }

  add(operation: Operation): void {
    const ended = endOf(operation);
    const change = { operation, began: operation.invoke.index, ended, sure: ended };
    for (const [number, value] of changesBy(operation, this.family)) {
      const previous = this.#newest.get(number);
      const deletedUntil = Math.max(previous?.deletedUntil ?? -1, value === null ? ended : -1);
      const version = { change, number, value, previous, deletedUntil };
      this.#newest.set(number, version);
      this.#isUsed[number] = 1;
      if (value !== null) this.#byValue.set(value, version);
    }
  }

  judge(read: Operation): void {
    const { invoke, completion } = read;
    if (invoke.f === SCAN) this.#judgeScan(read, completion?.value as RecordedScan);
    else this.#judgeKey(read, numberIn(this.family, String(invoke.key)) ?? 0, single(completion?.value));
  }

  result(): FamilyResult {
    const acknowledged = [...this.#newest.values()].filter(({ change }) => change.ended < Infinity);
    return {
      wrongReads: [...this.#wrongReads.values()],
      wrongRows: this.#wrongRows,
      writtenKeys: acknowledged.length,
      deletedKeys: acknowledged.filter(({ value }) => value === null).length,
    };
  }

  #judgeScan(read: Operation, scan: RecordedScan): void {
    const row = firstWrongRow(scan);
    if (row >= 0) return void this.#wrongRows.push({ scan: read, row });
    const found = new Map(scan.rows);
    for (const [number, value] of found) this.#judgeKey(read, number as number, single(value));
    const { from, to } = passedBy(scan);
    const passed = this.#isUsed.subarray(0, to);
    for (let number = passed.indexOf(1, from); number >= 0; number = passed.indexOf(1, number + 1))
      if (!found.has(number)) this.#judgeKey(read, number, null);
  }

  #judgeKey(read: Operation, number: number, found: unknown): void {
    const newest = this.#newest.get(number);
    const seen = this.#byValue.get(found);
    if (found !== null && seen?.number !== number) return this.#noteWrong({ read, number, found });
    if (seen !== undefined && endOf(read) < seen.change.sure) {
      seen.change.sure = endOf(read);
      seen.change.witness = read;
    }
    let last = newest;
    while (last !== undefined && last.change.sure > read.invoke.index) last = last.previous;
    if (last === undefined || (seen?.change.ended ?? newest?.deletedUntil ?? -1) > last.change.began) return;
    const { operation, ended, witness } = last.change;
    const missed = { operation, value: last.value, witness: ended < read.invoke.index ? undefined : witness };
    this.#noteWrong({ read, number, found, missed });
  }

  #noteWrong(wrong: WrongRead): void {
    const earlier = this.#wrongReads.get(wrong.number);
    if (earlier === undefined) this.#wrongReads.set(wrong.number, [wrong]);
    else if (earlier[0].missed?.operation === wrong.missed?.operation) earlier.push(wrong);
  }
}

/** The first row that is beyond the limit, outside of the range or out of order, or -1. */
function firstWrongRow({ from, to, limit, backward, rows = [] }: RecordedScan): number {
  return rows.findIndex(([key], row) => {
    if (typeof key !== 'number' || key < from || key >= to || row >= limit) return true;
    const before = rows[row - 1]?.[0];
    return typeof before === 'number' && (backward ? key >= before : key <= before);
  });
}
