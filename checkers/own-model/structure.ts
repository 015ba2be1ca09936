/**
 * Compares states that have the same key, and that may hold maps, sets and instances of classes with private fields.
 * The key vouches for no contents, so what cannot be read, such as a closure, equals only itself.
 */
import { ExactNumber } from '../../src/internal.js';
import { privateFieldsOf } from './private-fields.js';

type Fields = Readonly<Record<PropertyKey, unknown>>;

/** How the source text of a class shows that it may have private fields, or keep its data in a WeakMap. */
const PRIVATE_NAME = /#[\p{ID_Start}_$]/u;
const WEAK_ENTRY = /(\.set|FieldInit\w*|privateAdd)\(this,/;
/** Deeper states, and those with cycles, count as different unless they are the same object. */
const MAX_DEPTH = 200;

const identities = new WeakMap<object, number>();
let identified = 0;
const sources = new WeakMap<object, { readonly hasPrivate: boolean; readonly isWeak: boolean }>();
/** Reading private fields is slow, and a state is compared many times. */
const privateFields = new WeakMap<object, readonly unknown[]>();

/** The order of a map or a set does not count here, because it is in the key of a model that depends on it. */
export function isSameStructure(a: unknown, b: unknown): boolean {
  return a === b || areSame(a, b, []);
}

/** `above` holds the parts of the first state that are being compared already. */
function areSame(a: unknown, b: unknown, above: object[]): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return Object.is(a, b);
  if (above.includes(a)) return true;
  if (above.length === MAX_DEPTH || Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  above.push(a);
  const isSame = haveSameParts(a, b, above);
  above.pop();
  return isSame;
}

function haveSameParts(a: object, b: object, above: object[]): boolean {
  if (Array.isArray(a)) {
    const other = b as readonly unknown[];
    if (a.length !== other.length) return false;
    for (let i = 0; i < a.length; i++) if (a[i] !== other[i] && !areSame(a[i], other[i], above)) return false;
    return true;
  }
  if (a instanceof Date) return a.getTime() === (b as Date).getTime();
  if (isCollection(a) && !haveSameEntries(a, b as Collection, above)) return false;
  const names = namesOf(a);
  if (names.length !== namesOf(b).length) return false;
  if (!names.every((name) => Object.hasOwn(b, name) && areSame((a as Fields)[name], (b as Fields)[name], above)))
    return false;
  if (isPlain(a)) return true;
  const inner = privateFields.getOrInsertComputed(a, privatePartsOf);
  if (isOpaque(a, names.length + inner.length)) return false;
  return haveSameParts(inner, privateFields.getOrInsertComputed(b, privatePartsOf), above);
}

type Collection = Map<unknown, unknown> | Set<unknown>;

function isCollection(value: object): value is Collection {
  return value instanceof Map || value instanceof Set;
}

function haveSameEntries(a: Collection, b: Collection, above: object[]): boolean {
  if (a.size !== b.size) return false;
  let unmatched: (readonly unknown[])[] | undefined;
  for (const name of a.keys()) {
    const value = a instanceof Map ? a.get(name) : name;
    if (b.has(name)) {
      if (b instanceof Map && !areSame(value, b.get(name), above)) return false;
      continue;
    }
    // An object may have an equal counterpart.
    unmatched ??= [...b.entries()].filter(([other]) => !a.has(other));
    const at = unmatched.findIndex((entry) => areSame([name, value], entry, above));
    if (at < 0) return false;
    unmatched.splice(at, 1);
  }
  return true;
}

function namesOf(value: object): readonly PropertyKey[] {
  return isPlain(value) ? Object.keys(value) : Reflect.ownKeys(value);
}

function privatePartsOf(instance: object): readonly unknown[] {
  return sourceOf(instance).hasPrivate ? privateFieldsOf(instance) : [];
}

/** Whether an instance with this many fields keeps contents elsewhere. */
function isOpaque(instance: object, fields: number): boolean {
  return sourceOf(instance).isWeak || (fields === 0 && !isCollection(instance));
}

/** What the source text of an instance's class and its superclasses shows. */
function sourceOf(instance: object): { readonly hasPrivate: boolean; readonly isWeak: boolean } {
  return sources.getOrInsertComputed(Object.getPrototypeOf(instance) as object, (prototype) => {
    let text = '';
    for (let at: object | null = prototype; at !== null; at = Reflect.getPrototypeOf(at))
      if (typeof at.constructor === 'function') text += String(at.constructor);
    return { hasPrivate: PRIVATE_NAME.test(text), isWeak: WEAK_ENTRY.test(text) };
  });
}

function isPlain(value: object): boolean {
  return Object.getPrototypeOf(value) === Object.prototype || Object.getPrototypeOf(value) === null;
}

/** Writes out all that can be read of a state, including the order of maps and sets, which a poor key may have lost. */
export function structureOf(state: unknown, above: readonly object[] = []): string {
  if (typeof state === 'string') return JSON.stringify(state);
  if (typeof state === 'function') return identityOf(state);
  if (typeof state !== 'object' || state === null || state instanceof ExactNumber) return String(state);
  if (state instanceof Date) return `Date(${state.getTime()})`;
  if (above.includes(state)) return `^${above.indexOf(state)}`;
  if (above.length === MAX_DEPTH) return identityOf(state);
  const path = [...above, state];
  const textOf = (part: unknown): string => structureOf(part, path);
  if (Array.isArray(state)) return `[${state.map(textOf).join(',')}]`;
  const fields = namesOf(state).map((name) => `${JSON.stringify(String(name))}:${textOf((state as Fields)[name])}`);
  if (isPlain(state)) return `{${fields.join(',')}}`;
  // The fields are read anew, because callers also look for changes to a state.
  const parts = [...fields, ...privatePartsOf(state).map(textOf)];
  const entries = isCollection(state) ? [...state].map(textOf) : [];
  const owner = isOpaque(state, parts.length) ? state : (Object.getPrototypeOf(state) as object);
  return `${identityOf(owner)}(${[...entries, ...parts].join(',')})`;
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
