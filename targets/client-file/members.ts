/** What a client file exports, whichever way it does so. */
import { isRecord } from '../../src/history/is-record.js';
import type { Workload } from '../../src/plugin/workload.js';
import { workloads } from '../../runner/registry/built-ins.js';

export type UserFunction = (...args: unknown[]) => unknown;
export type Functions = Readonly<Record<string, UserFunction>>;
export type Exports = Readonly<Record<string, unknown>>;

const originals = new WeakMap<object, unknown>();

/** Flattens default exports and class instances. Methods keep their `this`. */
export function membersOf(object: Exports): Exports {
  const inherited = Object.getPrototypeOf(object) as object | null;
  const methods = inherited === null ? [] : Object.getOwnPropertyNames(inherited).filter((key) => !(key in {}));
  const members = [...methods, ...Object.keys(object)].map((key): [string, unknown] => {
    const value = object[key];
    if (typeof value !== 'function') return [key, value];
    const bound = (value as UserFunction).bind(object);
    originals.set(bound, originalOf(value));
    return [key, bound];
  });
  const inner = object['default'];
  return { ...Object.fromEntries(members), ...(isRecord(inner) && inner !== object ? membersOf(inner) : {}) };
}

/** A member as the file has written it, before `membersOf` has bound it. */
export function originalOf(member: unknown): unknown {
  return (typeof member === 'function' ? originals.get(member) : undefined) ?? member;
}

/** Renames members such as `multiRegister` to the workload that they stand for. */
export function withGroupNames<T>(
  members: Readonly<Record<string, T>>,
  fits: (value: T, workload: Workload) => boolean = () => true,
): Readonly<Record<string, T>> {
  const meant = (key: string, value: T) =>
    Object.values(workloads).find((one) => identifierOf(one) === key && !(one.name in members) && fits(value, one));
  return Object.fromEntries(Object.entries(members).map(([key, value]) => [meant(key, value)?.name ?? key, value]));
}

/** A plug-in's workload may use any name. */
export function isOperation(name: string): boolean {
  return Object.values(workloads).some(({ operations }) => name in operations);
}

export function hasAny(group: unknown, operations: Workload['operations']): boolean {
  return isRecord(group) && Object.keys(operations).some((f) => f in group);
}

/** The name of a workload as a JavaScript identifier. */
export function identifierOf({ name: words }: Workload): string {
  return words.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}
