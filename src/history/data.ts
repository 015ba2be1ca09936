import { exactNumber, isNumber, wholeNumber } from './exact-number.js';

/** The maximum nesting depth of a value. */
const MAX_DEPTH = 100;

/**
 * Returns the reason why a value cannot be stored in a history, or undefined if it can. Values are compared as JSON, so
 * any two Maps, for example, would wrongly appear equal. undefined counts as null, and a bigint as a number.
 */
export function notData(value: unknown, depth = 0): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : `${value} is not JSON data`;
  if (typeof value === 'function' || typeof value === 'symbol') return `a ${typeof value} is not JSON data`;
  if (isLeaf(value)) return undefined;
  const container = value as object;
  if (depth === MAX_DEPTH) return `a value that is nested deeper than ${MAX_DEPTH}`;
  if (Array.isArray(container)) return firstOf(container, depth);
  if (!isPlainObject(container)) return `a ${container.constructor.name || 'class instance'} is not JSON data`;
  return firstOf(Object.values(container), depth);
}

/** Whether a value has no parts. An exact number is an object, but counts as a leaf. */
function isLeaf(value: unknown): boolean {
  return value === null || typeof value !== 'object' || isNumber(value);
}

function isPlainObject(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function firstOf(values: readonly unknown[], depth: number): string | undefined {
  for (const value of values) {
    const reason = notData(value, depth + 1);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

/** A deep copy of a value of a history. */
export function copyOf(value: unknown): unknown {
  if (isLeaf(value)) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  const copy: Record<string, unknown> = { ...(value as object) };
  for (const name of Object.keys(copy)) copy[name] = copyOf(copy[name]);
  return copy;
}

/** Converts a value for a history by replacing each bigint with an exact number. */
export function withoutBigints(value: unknown): unknown {
  return mapLeaves(value, (leaf) => (typeof leaf === 'bigint' ? exactNumber(String(leaf)) : leaf));
}

/** Converts a value for JavaScript code by replacing each integer that a double cannot hold with a bigint. */
export function withBigints(value: unknown): unknown {
  return mapLeaves(value, (leaf) => (typeof leaf !== 'number' && isNumber(leaf) ? (wholeNumber(leaf) ?? leaf) : leaf));
}

/** Like `withBigints`, for parsed JSON: a double beyond the safe range also stands for the digits that it prints as. */
export function withExactIntegers(value: unknown): unknown {
  return mapLeaves(value, (leaf) => (isNumber(leaf) ? (wholeNumber(leaf) ?? leaf) : leaf));
}

/** Applies `change` to every leaf. Returns the original value if nothing changes or if it is not JSON data. */
export function mapLeaves(value: unknown, change: (leaf: unknown) => unknown): unknown {
  if (isLeaf(value)) return change(value);
  return notData(value) === undefined ? mapped(value, change) : value;
}

function mapped(value: unknown, change: (leaf: unknown) => unknown): unknown {
  if (isLeaf(value)) return change(value);
  const before: readonly unknown[] = Array.isArray(value) ? value : Object.values(value as object);
  const after = before.map((part) => mapped(part, change));
  if (after.every((part, i) => part === before[i])) return value;
  return Array.isArray(value)
    ? after
    : Object.fromEntries(Object.keys(value as object).map((name, i) => [name, after[i]]));
}
