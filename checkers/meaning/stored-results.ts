/**
 * Decides whether the results of writes are the values that were stored, or only acknowledge them as a revision or an
 * offset does. Later reads tell: they see a value that only an argument explains, or one that only a result does.
 */
import { OUTCOME, Pairs, type OpTable } from '../../src/internal.js';
import { isPair, type Revision } from './revision.js';
import type { Terms } from './terms.js';

export const AS_WRITTEN = 'Record the value that was stored in the invocation too, or let the completion return null.';

/** The bits that say where a value may have come from. */
const ARGUMENT = 1;
const RESULT = 2;

/**
 * If the writes in `rows` stored their results, gives them those as their arguments and returns true. The result of
 * each of them differs from its argument.
 */
export function adoptStoredResults(
  revision: Revision,
  terms: Terms,
  rows: readonly number[],
  initial: unknown,
): boolean {
  const lackArguments = rows.every((row) => valueInArgument(revision, row) === null);
  if (!lackArguments && !mayBeSeen(revision.table, terms, rows)) return false;
  const trace = new ValueTrace(revision, terms, rows, initial);
  if (!lackArguments && trace.resultSeen === undefined) return false;

  if (trace.argumentSeen !== undefined && trace.resultSeen !== undefined) {
    const whether = 'it stored its argument or its result: both arguments and results are read';
    revision.obstacle ??= { row: trace.resultSeen, whether, advice: AS_WRITTEN };
  } else if (trace.unknownValueSeen !== undefined) {
    const whether = 'it stored a value that was read later: only completions say what is stored';
    revision.obstacle ??= { row: trace.unknownValueSeen, whether, advice: AS_WRITTEN };
  }
  for (const row of trace.writesInDoubt) {
    // Its value is unknown, and nothing saw it.
    if (valueInArgument(revision, row) === null) revision.likely.set(row, { type: 'fail' });
  }
  for (const row of rows) {
    const argument = argumentFromResult(revision, row);
    revision.likely.set(row, { argument, result: argument });
  }
  return true;
}

/** A quick test that rules out most revisions: no other operation has any of these results. */
function mayBeSeen(table: OpTable, { isList }: Terms, rows: readonly number[]): boolean {
  const { size, values, names, argument, result, result2 } = table;
  const comparesParts = isList === true || names.includes('drain') || rows.some((row) => result2[row] !== -1);
  if (comparesParts) return true;
  const isSuspectValue = new Uint8Array(values.size);
  const isSuspectRow = new Uint8Array(size);
  for (const row of rows) {
    isSuspectValue[result[row] as number] = 1;
    isSuspectRow[row] = 1;
  }
  return result.some(
    (id, row) => isSuspectValue[argument[row] as number] === 1 || (isSuspectRow[row] === 0 && isSuspectValue[id] === 1),
  );
}

/** Goes through a history in order, and traces each value that is seen back to the writes that had begun. */
class ValueTrace {
  /** The first write whose argument was seen, although no result explains that value. */
  argumentSeen: number | undefined;
  /** The first write whose result was seen, although no argument explains that value. */
  resultSeen: number | undefined;
  /** A write in doubt after which its key had a value that nothing explains. */
  unknownValueSeen: number | undefined;
  readonly writesInDoubt: number[] = [];

  readonly #revision: Revision;
  /** Numbers the values of each key. For each such version: the bits of its sources, and its last write. */
  readonly #versions = new Pairs();
  readonly #sources: number[] = [];
  readonly #writers: number[] = [];
  readonly #lastInDoubtByKey = new Map<number, number>();

  constructor(revision: Revision, terms: Terms, rows: readonly number[], initial: unknown) {
    this.#revision = revision;
    const { events, outcome } = revision.table;
    const differing = new Set(rows);
    const initialElements: readonly unknown[] = Array.isArray(initial) ? initial : [];
    const needsNoWrite = new Set([null, '', initial, ...initialElements]);
    for (const event of events) {
      const row = event >> 1;
      const isInvocation = event % 2 === 0;
      if (isInvocation) {
        if (terms.stores?.includes(revision.name(row))) this.#write(row, differing.has(row));
      } else if (outcome[row] === OUTCOME.ok && !revision.likely.has(row)) {
        for (const value of valuesSeenBy(revision, terms, row)) {
          if (!needsNoWrite.has(value)) this.#see(row, value);
        }
      }
    }
  }

  #write(row: number, resultDiffers: boolean): void {
    const { key, outcome } = this.#revision.table;
    if (resultDiffers) {
      this.#addSource(row, valueInArgument(this.#revision, row), ARGUMENT);
      this.#addSource(row, valueInResult(this.#revision, row), RESULT);
    } else {
      this.#addSource(row, valueInArgument(this.#revision, row), ARGUMENT | RESULT);
    }
    if (outcome[row] === OUTCOME.info) {
      this.writesInDoubt.push(row);
      this.#lastInDoubtByKey.set(key[row] as number, row);
    }
  }

  #addSource(row: number, value: unknown, source: number): void {
    const version = this.#versionOf(row, value);
    this.#sources[version] = (this.#sources[version] ?? 0) | source;
    this.#writers[version] = row;
  }

  #see(row: number, value: unknown): void {
    const key = this.#revision.table.key[row] as number;
    const version = this.#versionOf(row, value);
    const sources = this.#sources[version];
    if (sources === ARGUMENT) this.argumentSeen ??= this.#writers[version];
    else if (sources === RESULT) this.resultSeen ??= this.#writers[version];
    else if (sources === undefined) this.unknownValueSeen ??= this.#lastInDoubtByKey.get(key);
  }

  #versionOf(row: number, value: unknown): number {
    const { key, values } = this.#revision.table;
    return this.#versions.id(key[row] as number, values.id(value));
  }
}

/** The stored values that a successful operation has seen. */
function valuesSeenBy(revision: Revision, { readName, isList }: Terms, row: number): readonly unknown[] {
  const name = revision.name(row);
  if (name === 'cas') {
    const pair = revision.argument(row);
    return isPair(pair) ? [pair[0]] : [];
  }
  if (name === 'contains' || name === 'remove') return revision.result(row) === true ? [revision.argument(row)] : [];
  if (name !== readName && name !== 'drain') return [];
  const result = revision.result(row);
  const returnsElements = isList === true || name === 'drain';
  return returnsElements && Array.isArray(result) ? result : [result];
}

/** The argument of a write that stores what this one returned. A cas may have returned only its new value. */
function argumentFromResult(revision: Revision, row: number): unknown {
  const result = revision.result(row);
  if (revision.name(row) !== 'cas' || isPair(result)) return result;
  const from = (revision.argument(row) as readonly unknown[] | null)?.[0];
  return [from, result];
}

function valueInArgument(revision: Revision, row: number): unknown {
  return newValueIn(revision.name(row), revision.argument(row));
}

function valueInResult(revision: Revision, row: number): unknown {
  return newValueIn(revision.name(row), revision.result(row));
}

function newValueIn(f: string, value: unknown): unknown {
  return f === 'cas' && isPair(value) ? value[1] : value;
}
