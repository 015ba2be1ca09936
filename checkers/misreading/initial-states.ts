import { canonical, isNumber, type Operation } from '../../src/index.js';
import { isRead, microOpsOf } from '../linearizable/micro-ops.js';

/** What stores commonly answer for a new key. */
const BLANK: readonly string[] = ['0', '-1', '""', 'false', '[]', '{}'];
const READS: readonly string[] = ['read', 'get', 'balances'];
const REMOVALS: readonly string[] = ['dequeue', 'pop', 'extract-min'];
/** A strange value that is seen only after writes must be seen this often. Otherwise it is more likely garbage. */
const OFTEN = 3;
/** A value that is written this often belongs to a small range, in which the initial value may lie too. */
const COMMON = 10;
const MAX_STATES = 6;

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

/**
 * The states in which the objects of a history may have begun, judging by what was seen before any write. Undefined
 * stands for the model's own. A value that a failed or later write explains is a finding, and is not offered.
 */
export function initialStates(model: string, operations: readonly Operation[]): readonly unknown[] {
  const all = operations.flatMap((operation) => accessesOf(operation, model));
  const [byKey, writers] = [new Map<unknown, Access[]>(), new Map<string, Access[]>()];
  for (const access of all) {
    append(byKey, access.key, access);
    if (isWrite(access)) append(writers, canonical(access.argument), access);
  }
  const found = [...byKey].map(([key, accesses]) => [key, statesOf(model, accesses, writers)] as const);
  const each = found.flatMap(([key, [state]]) => (state === undefined ? [] : [[String(key), state] as const]));
  const states = [
    ...found.flatMap(([, some]) => some),
    ...([...byKey.values()].some((accesses) => earlyReads(accesses).length > 0) ? [undefined] : []),
  ];
  const distinct = [...new Map(states.map((state) => [canonical(state), state])).values()].slice(0, MAX_STATES);
  return model === 'multi-register' && each.length > 1 ? [...distinct, Object.fromEntries(each)] : distinct;
}

function statesOf(model: string, accesses: readonly Access[], writers: ReadonlyMap<string, Access[]>): unknown[] {
  const done = accesses.filter(({ type }) => type === 'ok');
  const reads = done.filter(({ f }) => READS.includes(f));
  const isStrange = (value: unknown): boolean => value !== null && !writers.has(canonical(value));
  const [first] = reads;
  if (model.endsWith('counter')) return first === undefined ? [] : totalsBefore(first, accesses);
  if (model.endsWith('mutex')) {
    const [{ f, type, argument }] = accesses as [Access];
    return f === 'release' && type === 'ok' ? [model === 'mutex' ? true : argument] : [];
  }
  if (model === 'set' || model === 'append-list') {
    const elements = Array.isArray(first?.result) ? first.result.filter(isStrange) : [];
    return elements.length > 0 && (earlyReads(accesses).length > 0 || reads.length >= OFTEN) ? [elements] : [];
  }
  const taken = done.filter(({ f, result }) => REMOVALS.includes(f) && isStrange(result)).sort((a, b) => a.end - b.end);
  if (taken[0] !== undefined) {
    const isShown = taken[0].start < firstWrite(accesses) || (taken.length >= OFTEN && /fifo|stack/.test(model));
    const elements = taken.map(({ result }) => result);
    return !isShown ? [] : [model === 'stack' ? elements.reverse() : elements];
  }
  return earlyReads(accesses).flatMap(({ result, end }) => {
    const same = writers.get(canonical(result)) ?? [];
    const isAborted = same.some(({ f, type, start }) => f !== 'cas' && type === 'fail' && start < end);
    return result === null ||
      isAborted ||
      (same.length > 0 && same.length < COMMON && !BLANK.includes(canonical(result)))
      ? []
      : [result];
  });
}

/** The totals that a counter had before its additions, unless lost or repeated additions explain the read as well. */
function totalsBefore({ result, start, end }: Access, accesses: readonly Access[]): number[] {
  const adds = accesses.filter((add) => add.f === 'add' && add.start < end).sort((a, b) => a.end - b.end);
  const noise = adds.reduce((sum, { argument }) => sum + Math.abs(Number(argument)), 0);
  let totals = isNumber(result) ? [Number(result)] : [];
  for (const add of adds.filter(({ type }) => type !== 'fail')) {
    const without = totals.map((total) => total - Number(add.argument));
    totals = add.type === 'ok' && add.end < start ? without : [...new Set([...totals, ...without])].slice(0, 2 ** 8);
  }
  return totals.every((total) => Math.abs(total) > noise) ? totals.sort((a, b) => roundness(b) - roundness(a)) : [];
}

function roundness(total: number): number {
  return /0*$/.exec(String(total))?.[0].length ?? 0;
}

function earlyReads(accesses: readonly Access[]): readonly Access[] {
  const limit = firstWrite(accesses);
  return accesses.filter(({ f, type, start }) => READS.includes(f) && type === 'ok' && start < limit);
}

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
  const [type, end, result] = [completion?.type, completion?.index ?? Infinity, completion?.value ?? null];
  const access = { f, key, argument, result, type, start, end };
  if (model === 'multi-register')
    return (microOpsOf(type === 'ok' ? result : argument) ?? []).map(([step, name, value = null]) => ({
      ...{ ...access, f: isRead(step) ? 'read' : 'write' },
      ...{ key: name, argument: value, result: value },
    }));
  if (f !== 'cas' || !Array.isArray(argument)) return [access];
  const [from, to] = argument as readonly unknown[];
  return [
    { ...access, f: 'read', result: from },
    { ...access, argument: to },
  ];
}

function append<K>(lists: Map<K, Access[]>, key: K, access: Access): void {
  if (lists.get(key)?.push(access) === undefined) lists.set(key, [access]);
}
