import { canonical, groupBy, isNumber, type Operation } from '../../src/internal.js';
import { isRead, microOpsOf } from '../linearizable/micro-ops.js';

/** What stores commonly answer for a new key. */
const BLANK: readonly string[] = ['0', '-1', '""', 'false', '[]', '{}'];
const READS: readonly string[] = ['read', 'get', 'balances'];
const REMOVALS: readonly string[] = ['dequeue', 'pop', 'extract-min'];
const HAS_ELEMENTS = /^(set|append-list|stack)$|queue$/;
/**
 * A value that is written this often belongs to a small range, in which the initial value may lie too. A single early
 * read of it is still more likely a violation.
 */
const COMMON = 10;
const MAX_STATES = 6;
/** At most this many totals of a counter are followed through its additions in doubt. */
const MAX_TOTALS = 2 ** 8;

/** An operation, or a step of a transaction. */
interface Access {
  readonly f: string;
  readonly key: unknown;
  readonly argument: unknown;
  readonly result: unknown;
  readonly type: string | undefined;
  readonly start: number;
  readonly end: number;
}

/** The accesses that write each value, on any key, by the canonical form of the value. */
type Writers = ReadonlyMap<string, readonly Access[]>;
/** The reads that began before the first write to their key had ended, by the canonical form of their result. */
type EarlyReads = ReadonlyMap<string, readonly Access[]>;

/**
 * The states in which the objects of a history may have begun, judging by what was seen before any write. Undefined
 * stands for the model's own. A value that a failed or later write explains is a finding, and is not offered.
 */
export function initialStates(model: string, operations: readonly Operation[]): readonly unknown[] {
  const byKey = [...statesByKey(model, operations)];
  const states = byKey.flatMap(([, ofKey]) => ofKey);
  const distinct = [...new Map(states.map((state) => [canonical(state), state])).values()].slice(0, MAX_STATES);
  const likeliest = byKey.flatMap(([key, [state]]) => (state === undefined ? [] : [[String(key), state] as const]));
  return model === 'multi-register' && likeliest.length > 0 ? [...distinct, Object.fromEntries(likeliest)] : distinct;
}

/** The same for each key, the most likely first. */
export function statesByKey(model: string, operations: readonly Operation[]): ReadonlyMap<unknown, readonly unknown[]> {
  const all = operations.flatMap((operation) => accessesOf(operation, model));
  const byKey = groupBy(all, ({ key }) => key);
  const writers = writersAmong(all);
  const early = groupBy([...byKey.values()].flatMap(earlyReads), ({ result }) => canonical(result));
  const isGarbage = HAS_ELEMENTS.test(model) && hasLoneStray(all, writers);
  const statesIn = (accesses: readonly Access[]): readonly unknown[] => [
    ...(isGarbage ? [] : statesOf(model, accesses, writers, early)),
    ...(earlyReads(accesses).length > 0 ? [undefined] : []),
  ];
  return new Map([...byKey].map(([key, accesses]) => [key, statesIn(accesses)]));
}

/** Whether just one element that no client wrote is ever seen, once, and after a write. That is no sign of old data. */
function hasLoneStray(all: readonly Access[], writers: Writers): boolean {
  const sightings = all
    .filter((access) => access.type === 'ok' && !isWrite(access))
    .flatMap((access) => [access.result].flat().flatMap((element) => (isStrange(element, writers) ? access : [])));
  const [only] = sightings;
  if (only === undefined || sightings.length > 1) return false;
  return firstWrite(all.filter(({ key }) => key === only.key)) < only.start;
}

function writersAmong(accesses: readonly Access[]): Writers {
  return groupBy(accesses.filter(isWrite), ({ argument }) => canonical(argument));
}

/** The states of one key other than the model's own. */
function statesOf(model: string, accesses: readonly Access[], writers: Writers, early: EarlyReads): readonly unknown[] {
  if (model.endsWith('counter')) {
    const firstRead = accesses.find(isSuccessfulRead);
    return firstRead === undefined ? [] : totalsBefore(firstRead, accesses);
  }
  if (model.endsWith('mutex')) return holdersBefore(accesses[0] as Access, model);
  if (model === 'set' || model === 'append-list') return elementsBefore(accesses, writers);
  // Each list may number its elements from 1.
  if (model === 'list-append') return elementsBefore(accesses, writersAmong(accesses));
  const strangeRemovals = accesses.filter(
    ({ f, type, result }) => type === 'ok' && REMOVALS.includes(f) && isStrange(result, writers),
  );
  if (strangeRemovals.length > 0) return contentsBefore(strangeRemovals, model);
  const firstInDoubt = accesses.find((one) => isWrite(one) && (one.type ?? 'info') === 'info');
  return earlyReads(accesses)
    .filter((read) => mayBeInitialValue(read, writers, early) && !mayBeGarbledWrite(read, firstInDoubt, early))
    .map(({ result }) => result);
}

/** A lock that is released before anything else was held from the start. */
function holdersBefore({ f, type, argument }: Access, model: string): readonly unknown[] {
  if (f !== 'release' || type !== 'ok') return [];
  return [model === 'mutex' ? true : argument];
}

/** A set or list may have begun with the elements of its first read that were never written. */
function elementsBefore(accesses: readonly Access[], writers: Writers): readonly unknown[] {
  const first = accesses.find(isSuccessfulRead)?.result;
  const elements = Array.isArray(first) ? first.filter((element) => isStrange(element, writers)) : [];
  return elements.length > 0 ? [elements] : [];
}

/** A queue or stack may have begun with the elements that were removed but never inserted. */
function contentsBefore(removals: readonly Access[], model: string): readonly unknown[] {
  const elements = removals.toSorted((a, b) => a.end - b.end).map(({ result }) => result);
  return [model === 'stack' ? elements.reverse() : elements];
}

function mayBeInitialValue({ result, end }: Access, writers: Writers, early: EarlyReads): boolean {
  if (result === null) return false;
  const writes = writers.get(canonical(result)) ?? [];
  const followsFailedWrite = writes.some(({ f, type, start }) => f !== 'cas' && type === 'fail' && start < end);
  if (followsFailedWrite) return false;
  return writes.length === 0 || (writes.length >= COMMON && isReadAgain(result, early)) || isBlank(result);
}

/** A strange value that is read once, after a write that got no answer, is more likely what that write left behind. */
function mayBeGarbledWrite({ result, start }: Access, write: Access | undefined, early: EarlyReads): boolean {
  return write !== undefined && write.end < start && !isBlank(result) && !isReadAgain(result, early);
}

function isReadAgain(value: unknown, early: EarlyReads): boolean {
  return (early.get(canonical(value))?.length ?? 0) > 1;
}

/** Whether stores commonly answer with this value for a new key. */
export function isBlank(value: unknown): boolean {
  return BLANK.includes(canonical(value));
}

/** Whether no operation writes a value. */
function isStrange(value: unknown, writers: Writers): boolean {
  return value !== null && !writers.has(canonical(value));
}

/** The totals that a counter had before its additions, unless lost or repeated additions explain the read as well. */
function totalsBefore({ result, start, end }: Access, accesses: readonly Access[]): number[] {
  const adds = accesses.filter((add) => add.f === 'add' && add.start < end).sort((a, b) => a.end - b.end);
  const added = adds.reduce((sum, { argument }) => sum + Math.abs(Number(argument)), 0);
  // A total that is off by one is more likely a bug.
  const noise = Math.max(1, added);
  let totals = isNumber(result) ? [Number(result)] : [];
  for (const add of adds.filter(({ type }) => type !== 'fail')) {
    const without = totals.map((total) => total - Number(add.argument));
    const isSurelyIncluded = add.type === 'ok' && add.end < start;
    totals = isSurelyIncluded ? without : [...new Set([...totals, ...without])].slice(0, MAX_TOTALS);
  }
  return totals.every((total) => Math.abs(total) > noise) ? totals.sort((a, b) => roundness(b) - roundness(a)) : [];
}

/** The number of trailing zeros. */
function roundness(total: number): number {
  return /0*$/.exec(String(total))?.[0].length ?? 0;
}

function earlyReads(accesses: readonly Access[]): readonly Access[] {
  const limit = firstWrite(accesses);
  return accesses.filter((access) => isSuccessfulRead(access) && access.start < limit);
}

function isSuccessfulRead({ f, type }: Access): boolean {
  return type === 'ok' && READS.includes(f);
}

/** The index of the event that first acknowledged a write. */
function firstWrite(accesses: readonly Access[]): number {
  return accesses.reduce(
    (first, one) => (isWrite(one) && one.type === 'ok' ? Math.min(first, one.end) : first),
    Infinity,
  );
}

function isWrite({ f }: Access): boolean {
  return !READS.includes(f) && !REMOVALS.includes(f);
}

function accessesOf({ invoke, completion }: Operation, model: string): readonly Access[] {
  const { f, key, value: argument, index: start } = invoke;
  const type = completion?.type;
  const end = completion?.index ?? Infinity;
  const result = completion?.value ?? null;
  const access = { f, key, argument, result, type, start, end };
  if (model === 'multi-register' || model === 'list-append') {
    const steps = microOpsOf(type === 'ok' ? result : argument, ['write', 'w', 'append']) ?? [];
    return steps.map(([step, name, value = null]) => ({
      ...access,
      f: isRead(step) ? 'read' : 'write',
      key: name,
      argument: value,
      result: value,
    }));
  }
  if (f === 'drain') return [result].flat().map((element) => ({ ...access, f: 'dequeue', result: element }));
  if (f !== 'cas' || !Array.isArray(argument)) return [access];
  const [from, to] = argument as readonly unknown[];
  return [
    { ...access, f: 'read', result: from },
    { ...access, argument: to },
  ];
}
