import { canonical } from '../canonical.js';
import { exactNumber, ExactNumber } from '../exact-number.js';

const NONE = -1;
/** A Map is faster for other texts: short ones tend to recur, and it hashes a long one only once. */
const HASHED_TEXTS = { shortest: 16, longest: 256 };

/**
 * Finds equal values by a hash of their contents. A Map takes longer and needs more memory, above all with the
 * canonical texts of collections as its keys.
 */
export class HashedIds {
  readonly #values: readonly unknown[];
  #size = 0;
  /** Two numbers for each bucket: an ID plus one, and the hash of its value. They are found by linear probing. */
  #buckets = new Int32Array(2 * 16);

  /** `values` has the value of each ID. */
  constructor(values: readonly unknown[]) {
    this.#values = values;
  }

  /** Returns the ID of an equal value, or -1. */
  find(value: unknown): number {
    return (this.#buckets[this.#bucketOf(value, hashOf(value))] as number) - 1;
  }

  /** Returns the ID of an equal value. If there is none, the value gets `newId`. */
  id(value: unknown, newId: number): number {
    const buckets = this.#buckets;
    const hash = hashOf(value);
    const at = this.#bucketOf(value, hash);
    if (buckets[at] !== 0) return (buckets[at] as number) - 1;
    buckets[at] = newId + 1;
    buckets[at + 1] = hash;
    this.#size++;
    if (4 * this.#size > buckets.length) this.#grow();
    return newId;
  }

  /** The offset of the bucket that has this value, or else of an empty one. */
  #bucketOf(value: unknown, hash: number): number {
    const buckets = this.#buckets;
    for (let at = hash << 1; ; at += 2) {
      at &= buckets.length - 1;
      const id = (buckets[at] as number) - 1;
      if (id === NONE) return at;
      if (buckets[at + 1] === hash && areEqual(this.#values[id], value)) return at;
    }
  }

  #grow(): void {
    const old = this.#buckets;
    const buckets = new Int32Array(2 * old.length);
    const mask = buckets.length - 1;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from] === 0) continue;
      let at = ((old[from + 1] as number) << 1) & mask;
      while (buckets[at] !== 0) at = (at + 2) & mask;
      buckets[at] = old[from] as number;
      buckets[at + 1] = old[from + 1] as number;
    }
    this.#buckets = buckets;
  }
}

/** Whether two values have the same canonical text. Building it is needless if their members are in the same order. */
function areEqual(a: unknown, b: unknown): boolean {
  return haveSameForm(a, b) || canonical(a) === canonical(b);
}

function haveSameForm(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (!isCollection(a) || !isCollection(b)) return false;
  if (Array.isArray(a) || Array.isArray(b)) return Array.isArray(a) && Array.isArray(b) && haveSameItems(a, b);
  return haveSameItems(Object.keys(a), Object.keys(b)) && haveSameItems(Object.values(a), Object.values(b));
}

function haveSameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, n) => haveSameForm(item, b[n]));
}

/** Whether a value is best kept in `HashedIds`: a list, an object, or a text such as a UUID. */
export function isHashed(value: unknown): boolean {
  if (typeof value !== 'string') return isCollection(value);
  return value.length >= HASHED_TEXTS.shortest && value.length <= HASHED_TEXTS.longest;
}

function isCollection(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !(value instanceof ExactNumber);
}

/** The same for all values that have the same canonical text. */
function hashOf(value: unknown): number {
  if (typeof value === 'string') return hashOfText(value);
  if (typeof value === 'number' && (value | 0) === value) return mixed(value);
  if (typeof value === 'bigint') return hashOf(exactNumber(String(value)));
  if (!isCollection(value)) return ~hashOfText(canonical(value));
  let hash = 1;
  if (Array.isArray(value)) {
    for (const item of value) hash = mixed(Math.imul(hash, 31) + hashOf(item));
    return hash;
  }
  // A sum does not depend on the order of the fields.
  for (const name of Object.keys(value)) {
    const field = (value as Readonly<Record<string, unknown>>)[name];
    if (field !== undefined) hash = (hash + mixed(hashOfText(name) ^ hashOf(field))) | 0;
  }
  return hash;
}

/** FNV-1a, 32 bits. */
function hashOfText(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}

/** The finalizer of MurmurHash3. */
function mixed(number: number): number {
  const first = Math.imul(number ^ (number >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
