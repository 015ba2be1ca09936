/**
 * Compares states that have the same key, and that may hold maps, sets and instances of classes. Only the key can
 * vouch for what is invisible, such as private fields and the variables of a closure.
 */
import { ExactNumber } from '../../src/internal.js';

type Fields = Readonly<Record<string, unknown>>;

/** What JSON.stringify and String write for an object into which they cannot see. */
const BLANK = /\{\}|\[object \w+\]/;
/** Deeper states, and those with cycles, count as different unless they are the same object. */
const MAX_DEPTH = 200;

const identities = new WeakMap<object, number>();
let identified = 0;

/** The order of a map or a set does not count here, because it is in the key of a model that depends on it. */
export function isSameStructure(a: unknown, b: unknown, key: string): boolean {
  return a === b || areSame(a, b, key, []);
}

/** `above` holds the parts of the first state that are being compared already. */
function areSame(a: unknown, b: unknown, key: string, above: object[]): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null)
    return Object.is(a, b) || (typeof a === 'function' && typeof b === 'function' && !BLANK.test(key));
  if (above.includes(a)) return true;
  if (above.length === MAX_DEPTH || Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  above.push(a);
  const isSame = haveSameParts(a, b, key, above);
  above.pop();
  return isSame;
}

function haveSameParts(a: object, b: object, key: string, above: object[]): boolean {
  if (Array.isArray(a)) {
    const other = b as readonly unknown[];
    if (a.length !== other.length) return false;
    for (let i = 0; i < a.length; i++) if (a[i] !== other[i] && !areSame(a[i], other[i], key, above)) return false;
    return true;
  }
  if (a instanceof Date) return a.getTime() === (b as Date).getTime();
  const isCollection = a instanceof Map || a instanceof Set;
  if (isCollection && !haveSameEntries(a, b as Collection, key, above)) return false;
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length) return false;
  if (names.length === 0) return isCollection || !isHidden(a, key);
  return names.every((name) => Object.hasOwn(b, name) && areSame((a as Fields)[name], (b as Fields)[name], key, above));
}

type Collection = Map<unknown, unknown> | Set<unknown>;

function haveSameEntries(a: Collection, b: Collection, key: string, above: object[]): boolean {
  if (a.size !== b.size) return false;
  let unmatched: (readonly unknown[])[] | undefined;
  for (const name of a.keys()) {
    const value = a instanceof Map ? a.get(name) : name;
    if (b.has(name)) {
      if (b instanceof Map && !areSame(value, b.get(name), key, above)) return false;
      continue;
    }
    // An object may have an equal counterpart.
    unmatched ??= [...b.entries()].filter(([other]) => !a.has(other));
    const at = unmatched.findIndex((entry) => areSame([name, value], entry, key, above));
    if (at < 0) return false;
    unmatched.splice(at, 1);
  }
  return true;
}

/** Whether an object without fields may have contents that the key does not show either. */
function isHidden(value: object, key: string): boolean {
  return !isPlain(value) && BLANK.test(key);
}

function isPlain(value: object): boolean {
  return Object.getPrototypeOf(value) === Object.prototype || Object.getPrototypeOf(value) === null;
}

/** Writes out all that is visible of a state, including the order of maps and sets, which a poor key may have lost. */
export function structureOf(state: unknown, key: string, above: readonly object[] = []): string {
  if (typeof state === 'string') return JSON.stringify(state);
  if (typeof state === 'function') return BLANK.test(key) ? identityOf(state) : 'function';
  if (typeof state !== 'object' || state === null || state instanceof ExactNumber) return String(state);
  if (state instanceof Date) return `Date(${state.getTime()})`;
  if (above.includes(state)) return `^${above.indexOf(state)}`;
  if (above.length === MAX_DEPTH) return identityOf(state);
  const path = [...above, state];
  const textOf = (part: unknown): string => structureOf(part, key, path);
  if (Array.isArray(state)) return `[${state.map(textOf).join(',')}]`;
  const name = isPlain(state) ? '' : state.constructor.name;
  const fields = Object.entries(state).map(([field, part]) => `${JSON.stringify(field)}:${textOf(part)}`);
  if (state instanceof Map || state instanceof Set)
    return `${name}(${[...[...state].map(textOf), ...fields].join(',')})`;
  return fields.length === 0 && isHidden(state, key) ? name + identityOf(state) : `${name}{${fields.join(',')}}`;
}

function identityOf(value: object): string {
  return `#${identities.getOrInsertComputed(value, () => ++identified)}`;
}

/** Finds a value among all that is visible of a state. */
export function findIn(state: unknown, isWanted: (leaf: unknown) => boolean): unknown {
  const parts = new Set([state]);
  for (const part of parts) {
    if (isWanted(part)) return part;
    if (typeof part !== 'object' || part === null) continue;
    for (const inner of part instanceof Map || part instanceof Set ? part : Object.values(part)) parts.add(inner);
  }
  return undefined;
}
