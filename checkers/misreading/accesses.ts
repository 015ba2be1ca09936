/** Reduces the operations of the built-in models to reads and writes, to tell where a value can have come from. */
import { canonical, groupBy, type Operation } from '../../src/internal.js';
import { isRead, microOpsOf } from '../linearizable/micro-ops.js';

const READS: readonly string[] = ['read', 'get', 'balances'];
const REMOVALS: readonly string[] = ['dequeue', 'pop', 'extract-min'];

/** An operation, or a step of a transaction. It starts and ends at indexes of events. */
export interface Access {
  readonly f: string;
  readonly key: unknown;
  readonly argument: unknown;
  readonly result: unknown;
  readonly type: string | undefined;
  readonly start: number;
  readonly end: number;
}

/** The writes among some accesses, by their values. */
export class Writes {
  /** The index of the event that first acknowledged one. */
  readonly firstEnd: number;
  readonly all: readonly Access[];
  #byValue: ReadonlyMap<string, readonly Access[]> | undefined;

  constructor(accesses: readonly Access[]) {
    this.all = accesses.filter(isWrite);
    this.firstEnd = this.all.reduce((first, { type, end }) => (type === 'ok' ? Math.min(first, end) : first), Infinity);
  }

  of(value: unknown): readonly Access[] {
    this.#byValue ??= groupBy(this.all, ({ argument }) => canonical(argument));
    return this.#byValue.get(canonical(value)) ?? [];
  }

  /** Returns a function that takes one copy of a value from the writes that a reader can have seen, if one is left. */
  stock(): (value: unknown, reader: Access) => boolean {
    const left = new Map<string, Access[]>();
    return (value, { end }) => {
      const copies = left.getOrInsertComputed(canonical(value), () => this.of(value).filter(mayApply).reverse());
      return (copies.at(-1)?.start ?? Infinity) < end && copies.pop() !== undefined;
    };
  }

  /** Whether another operation can have put a value where a reader saw it. */
  supplies(value: unknown, { start, end }: Access): boolean {
    return this.of(value).some((write) => mayApply(write) && write.start < end && write.start !== start);
  }
}

export function isSuccessfulRead({ f, type }: Access): boolean {
  return type === 'ok' && READS.includes(f);
}

export function isSuccessfulRemoval({ f, type, result }: Access): boolean {
  return type === 'ok' && REMOVALS.includes(f) && result !== null;
}

/** Whether the result of an operation on a set says that its argument was a member. */
export function findsMember({ f, type, result }: Access): boolean {
  return type === 'ok' && (f === 'add' ? result === false : ['contains', 'remove'].includes(f) && result === true);
}

function isWrite(access: Access): boolean {
  return ![...READS, ...REMOVALS, 'contains', 'remove'].includes(access.f) && !findsMember(access);
}

function mayApply({ type }: Access): boolean {
  return type !== 'fail';
}

export function accessesOf({ invoke, completion }: Operation, model: string): readonly Access[] {
  const { f, key, value: argument, index: start } = invoke;
  const type = completion?.type;
  const end = completion?.index ?? Infinity;
  const result = completion?.value ?? null;
  const access = { f, key, argument, result, type, start, end };
  if (model === 'multi-register' || model === 'list-append') {
    const steps = microOpsOf(type === 'ok' ? result : argument, ['write', 'w', 'append']) ?? [];
    const overwritten = new Set<unknown>();
    return steps.flatMap(([step, name, value = null]) => {
      if (!isRead(step) && model === 'multi-register') overwritten.add(name);
      if (isRead(step) && overwritten.has(name)) return [];
      return { ...access, f: isRead(step) ? 'read' : 'write', key: name, argument: value, result: value };
    });
  }
  if (f === 'drain') return [result].flat().map((element) => ({ ...access, f: 'dequeue', result: element }));
  if (f !== 'cas' || !Array.isArray(argument)) return [access];
  const [from, to] = argument as readonly unknown[];
  return [
    { ...access, f: 'read', result: from },
    { ...access, argument: to },
  ];
}
