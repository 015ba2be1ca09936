/** Finds what one key of a history held although the history's own writes cannot have put it there. */
import { canonical, isNumber } from '../../src/internal.js';
import { findsMember, isSuccessfulRead, isSuccessfulRemoval, type Access, type Writes } from './accesses.js';

/** At most this many totals of a counter are followed through its additions in doubt. */
const MAX_TOTALS = 2 ** 8;
/** At most this many early reads of a string are taken apart. */
const MAX_TEXTS = 32;

/** A value or an element that an operation saw. */
export interface Sighting {
  readonly value: unknown;
  readonly reader: Access;
}

export interface Surplus {
  /** The initial states that would account for it, the most likely first. Undefined stands for the model's own. */
  readonly states: readonly unknown[];
  /** The values or elements that no write explains. Counters, strings and locks have none. */
  readonly sightings?: readonly Sighting[];
  /** For a counter, a string or a lock: set if no common bug explains the surplus. */
  readonly isTelling?: boolean;
  /** Set if the key may have begun in another state than the first, because old and new data look alike. */
  readonly isUncertain?: boolean;
}

const NONE: Surplus = { states: [] };

export function surplusOf(model: string, accesses: readonly Access[], writes: Writes): Surplus {
  const reads = accesses.filter(isSuccessfulRead).sort(byEnd);
  if (model.endsWith('counter')) return reads[0] ? ofCounter(reads[0], writes) : NONE;
  if (model.endsWith('mutex')) return ofLock(accesses[0] as Access, model);
  if (model === 'set') return ofSet(reads, accesses, writes);
  if (model === 'append-list' || model === 'list-append') return ofList(reads, writes);
  if (model === 'stack' || model.endsWith('queue')) return ofQueue(model, accesses, writes);
  const early = reads.filter(({ start }) => start < writes.firstEnd);
  if (!writes.all.some(({ f }) => f === 'append')) return ofRegister(early, writes);
  const texts = (early.length > 0 ? early.slice(0, MAX_TEXTS) : reads.slice(0, 1)).map((read) => ofText(read, writes));
  return texts.find(({ isTelling }) => isTelling) ?? texts[0] ?? NONE;
}

/** Only a read that began before the first write had ended can have seen the initial value. */
function ofRegister(early: readonly Access[], writes: Writes): Surplus {
  const sightings = early
    .filter((read) => read.result !== null && !writes.supplies(read.result, read))
    .map((reader) => ({ value: reader.result, reader }));
  const wasEmpty = early.some(({ result }) => result === null);
  const others = early.flatMap(({ result }) => (result === null ? [] : [result]));
  const shown = [...valuesOf(sightings), ...(wasEmpty ? [undefined] : [])];
  return { states: [...shown, ...others], sightings, isUncertain: shown.length === 0 && distinctCount(others) > 1 };
}

/** A string may have begun with what is left of a read without the pieces that were appended. */
function ofText(read: Access, writes: Writes): Surplus {
  const before = writes.all.filter(({ type, start }) => type !== 'fail' && start < read.end);
  if (before.some(({ f, type, end }) => f !== 'append' && type === 'ok' && end < read.start)) return NONE;
  const pieces = before.flatMap(({ f, argument }) => (f === 'append' ? String(argument) : []));
  const rest = withoutEndings(typeof read.result === 'string' ? read.result : '', pieces);
  const isUncertain = before.some(({ type, end }) => type !== 'ok' || end > read.start);
  // What is left may be one piece that was appended twice, or in spite of an error.
  const isTelling = rest !== '' && !writes.of(rest).some(({ start }) => start < read.end);
  return { states: [rest === '' ? undefined : rest], isTelling, isUncertain };
}

/** Cuts pieces off the end of a text while one fits, each once, and the longest first. */
function withoutEndings(text: string, pieces: readonly string[]): string {
  const left = Map.groupBy(pieces, (piece) => piece);
  const lengths = [...new Set(pieces.map(({ length }) => length))].sort((a, b) => b - a);
  for (let end = text.length; ;) {
    const cut = lengths.find((length) => length <= end && left.get(text.slice(end - length, end))?.pop() !== undefined);
    if (cut === undefined) return text.slice(0, end);
    end -= cut;
  }
}

function ofSet(reads: readonly Access[], accesses: readonly Access[], writes: Writes): Surplus {
  const sightings = [
    ...firstAndLast(reads).flatMap((reader) => elementsOf(reader).map((value) => ({ value, reader }))),
    ...accesses.filter(findsMember).map((reader) => ({ value: reader.argument, reader })),
  ].filter(({ value, reader }) => !writes.supplies(value, reader));
  const members = new Map(sightings.map(({ value }) => [canonical(value), value]));
  const isUncertain = accesses.some(({ f }) => f === 'remove');
  return { states: members.size === 0 ? [] : [[...members.values()]], sightings, isUncertain };
}

/** A list may have begun with what is left of a read without the elements at its end that were appended. */
function ofList(reads: readonly Access[], writes: Writes): Surplus {
  const prefixes = firstAndLast(reads).map((reader) => {
    const take = writes.stock();
    const elements = elementsOf(reader);
    const length = elements.findLastIndex((value) => !take(value, reader)) + 1;
    return elements.slice(0, length).map((value) => ({ value, reader }));
  });
  const [first = [], last = []] = prefixes;
  const isUncertain = hasRepeats(writes.all.map(({ argument }) => argument));
  if (first.length === 0) return { ...NONE, isUncertain };
  const longest = last.length > first.length ? last : first;
  return { states: [valuesOf(longest)], sightings: withoutLoneRepeat(prefixes.flat(), writes), isUncertain };
}

/** A queue or stack may have begun with the elements that were removed more often than they were inserted. */
function ofQueue(model: string, accesses: readonly Access[], writes: Writes): Surplus {
  const removals = accesses
    .filter(isSuccessfulRemoval)
    .sort(byEnd)
    .map((reader) => ({ value: reader.result, reader }));
  const take = writes.stock();
  const extra = removals.filter(({ value, reader }) => !take(value, reader));
  const isUncertain = hasRepeats([...writes.all.map(({ argument }) => argument), ...valuesOf(extra)]);
  if (extra.length === 0) return { ...NONE, isUncertain };
  // A repeat is a common bug, so it is a sign of old data only in front of a queue that keeps its order.
  const front = removals.slice(0, extra.length);
  const isInFront = model === 'fifo-queue' && bagOf(front) === bagOf(extra);
  if (isInFront) return { states: [valuesOf(front)], sightings: withoutLoneRepeat(front, writes), isUncertain };
  const sightings = extra.filter(({ value, reader }) => !writes.supplies(value, reader));
  return { states: [model === 'stack' ? valuesOf(extra).reverse() : valuesOf(extra)], sightings, isUncertain };
}

/** Drops the sightings if they all repeat one element that was written. */
function withoutLoneRepeat(sightings: readonly Sighting[], writes: Writes): readonly Sighting[] {
  const isOneValue = distinctCount(valuesOf(sightings)) === 1;
  return isOneValue ? sightings.filter(({ value, reader }) => !writes.supplies(value, reader)) : sightings;
}

/** A lock that is released before anything else was held from the start. */
function ofLock({ f, type, argument }: Access, model: string): Surplus {
  return f === 'release' && type === 'ok' ? { states: [model === 'mutex' ? true : argument], isTelling: true } : NONE;
}

/** A counter may have begun with what is left of its first read without the additions. */
function ofCounter({ result, start, end }: Access, writes: Writes): Surplus {
  const adds = writes.all.filter((add) => add.f === 'add' && add.start < end).sort(byEnd);
  let totals = isNumber(result) ? [Number(result)] : [];
  for (const add of adds.filter(({ type }) => type !== 'fail')) {
    const without = totals.map((total) => total - Number(add.argument));
    const isSurelyIncluded = add.type === 'ok' && add.end < start;
    totals = isSurelyIncluded ? without : [...new Set([...totals, ...without])].slice(0, MAX_TOTALS);
  }
  const amounts = adds.map(({ argument }) => Number(argument));
  return {
    states: totals.sort((a, b) => roundness(b) - roundness(a)).map((total) => (total === 0 ? undefined : total)),
    isTelling: totals.length > 0 && !totals.some(miscountsOf(amounts)),
    isUncertain: totals.length > 1,
  };
}

/** Whether a bug explains a difference: it may lose every addition, repeat one or a minority, or be off by one. */
function miscountsOf(amounts: readonly number[]): (difference: number) => boolean {
  const added = amounts.reduce((sum, amount) => sum + Math.abs(amount), 0);
  const repeated = amounts.reduce((most, amount) => Math.max(most, amount < 0 ? added : amount), added / 2);
  return (difference) => Math.abs(difference) <= Math.max(1, difference > 0 ? repeated : added);
}

/** The number of trailing zeros. */
function roundness(total: number): number {
  return /0*$/.exec(String(total))?.[0].length ?? 0;
}

function firstAndLast(reads: readonly Access[]): readonly Access[] {
  return reads.filter((_, i) => i === 0 || i === reads.length - 1);
}

function elementsOf({ result }: Access): readonly unknown[] {
  return Array.isArray(result) ? result : [];
}

function valuesOf(sightings: readonly Sighting[]): unknown[] {
  return sightings.map(({ value }) => value);
}

function hasRepeats(values: readonly unknown[]): boolean {
  return distinctCount(values) < values.length;
}

function distinctCount(values: readonly unknown[]): number {
  return new Set(values.map((value) => canonical(value))).size;
}

/** A text that is the same for the same values in any order. */
function bagOf(sightings: readonly Sighting[]): string {
  return canonical(sightings.map(({ value }) => canonical(value)).sort());
}

function byEnd(a: Access, b: Access): number {
  return a.end - b.end;
}
