import { exactNumber, isNumber, wholeNumber } from './exact-number.js';

/** Deepest nesting of a value. */
const MAX_DEPTH = 100;

/**
 * What keeps a value from being data of a history, in words; undefined: nothing does. Values are compared by their
 * contents as data, so that two different Maps, which have none, would pass for equal ones. undefined counts as null,
 * and a bigint as the number that it is.
 */
export function notData(value: unknown, depth = 0): string | undefined {
  if (value === null || value === undefined || typeof value === 'string' || typeof value === 'boolean')
    return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : `${value} is not JSON data`;
  if (typeof value === 'bigint' || isNumber(value)) return undefined;
  if (typeof value !== 'object') return `a ${typeof value} is not JSON data`;
  if (depth === MAX_DEPTH) return `a value that is nested deeper than ${MAX_DEPTH}`;
  if (Array.isArray(value)) return firstOf(value, depth);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null)
    return `a ${value.constructor.name || 'class instance'} is not JSON data`;
  return firstOf(Object.values(value), depth);
}

function firstOf(values: readonly unknown[], depth: number): string | undefined {
  for (const value of values) {
    const found = notData(value, depth + 1);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** A value as a history holds it: every bigint is the number that it is, with all its digits. */
export function withoutBigints(value: unknown): unknown {
  return mapLeaves(value, (leaf) => (typeof leaf === 'bigint' ? exactNumber(String(leaf)) : leaf));
}

/** A value as a program in JavaScript takes it: a whole number that a double cannot hold is a bigint. */
export function withBigints(value: unknown): unknown {
  return mapLeaves(value, (leaf) => (typeof leaf !== 'number' && isNumber(leaf) ? (wholeNumber(leaf) ?? leaf) : leaf));
}

/** The same data with other leaves; the value itself if none is another one, or if it is not data. */
function mapLeaves(value: unknown, change: (leaf: unknown) => unknown): unknown {
  if (value === null || typeof value !== 'object' || isNumber(value)) return change(value);
  return notData(value) === undefined ? mapped(value, change) : value;
}

function mapped(value: unknown, change: (leaf: unknown) => unknown): unknown {
  if (value === null || typeof value !== 'object' || isNumber(value)) return change(value);
  const before: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
  const after = before.map((part) => mapped(part, change));
  if (after.every((part, i) => part === before[i])) return value;
  return Array.isArray(value) ? after : Object.fromEntries(Object.keys(value).map((name, i) => [name, after[i]]));
}
