import { canonical } from '../canonical.js';
import { HashedIds, isHashed } from './hashed-ids.js';

/** Integers below this limit are looked up in an array, provided that the array stays reasonably dense. */
const DENSE_LIMIT = 1 << 26;

/** Assigns consecutive IDs from 0 to JSON values. Two values share an ID if and only if they are deeply equal. */
export class ValueTable {
  readonly #values: unknown[] = [];
  readonly #ids = new Map<unknown, number>();
  readonly #hashed = new HashedIds(this.#values);
  /** For each small non-negative integer, its ID plus one. */
  #dense = new Int32Array(1024);

  /** The number of distinct values. */
  get size(): number {
    return this.#values.length;
  }

  id(value: unknown): number {
    if (typeof value === 'number') return this.ofNumber(value);
    if (isHashed(value)) return this.#ofHashed(value);
    const key = identity(value);
    return this.#ids.get(key) ?? this.#add(key, value);
  }

  /** The fast path of `id` for numbers. */
  ofNumber(value: number): number {
    if (value >= 0 && (value | 0) === value) {
      if (value < this.#dense.length) {
        const known = this.#dense[value] as number;
        if (known > 0) return known - 1;
        this.#values.push(value === 0 ? 0 : value);
        return (this.#dense[value] = this.#values.length) - 1;
      }
      if (value < DENSE_LIMIT && value < 8 * (this.#values.length + 1024) && !this.#ids.has(value)) {
        this.#widen(value);
        return this.ofNumber(value);
      }
    }
    return this.#ids.get(value) ?? this.#add(value, value);
  }

  /** Returns the ID of a known value, or -1. */
  find(value: unknown): number {
    if (isHashed(value)) return this.#hashed.find(value);
    const dense = typeof value === 'number' && value >= 0 && value < this.#dense.length ? (this.#dense[value] ?? 0) : 0;
    return dense > 0 ? dense - 1 : (this.#ids.get(identity(value)) ?? -1);
  }

  value(id: number): unknown {
    return this.#values[id];
  }

  #ofHashed(value: unknown): number {
    const id = this.#hashed.id(value, this.#values.length);
    if (id === this.#values.length) this.#values.push(value);
    return id;
  }

  #add(key: unknown, value: unknown): number {
    const id = this.#values.push(value) - 1;
    this.#ids.set(key, id);
    return id;
  }

  /** Grows the array to include `value`, and moves the entries that now fit from the map into it. */
  #widen(value: number): void {
    const dense = new Int32Array(Math.max(2 * this.#dense.length, value + 1));
    dense.set(this.#dense);
    for (let i = this.#dense.length; this.#ids.size > 0 && i < dense.length; i++) {
      const id = this.#ids.get(i);
      if (id === undefined) continue;
      dense[i] = id + 1;
      this.#ids.delete(i);
    }
    this.#dense = dense;
  }
}

/**
 * Returns a Map key that two values share if and only if they are equal. Numbers and strings are their own keys. Other
 * values use their JSON, with a leading NUL to distinguish it from a string.
 */
export function identity(value: unknown): unknown {
  if (typeof value === 'number') return value;
  if (value === null) return '\0null';
  if (typeof value === 'string') return value.startsWith('\0') ? `\0${JSON.stringify(value)}` : value;
  return `\0${canonical(value)}`;
}
