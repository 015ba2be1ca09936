import { doubled, type ValueTable } from '../../src/internal.js';
import type { ModelOp, AnyModel } from './model.js';
import { modelOp, PENDING, type ObjectHistory } from './object-history.js';

/** Marks an absent or irrelevant value. */
const NONE = -1;
const FIELDS = 5;
const EMPTY = -1;

/**
 * Gives operations that a model cannot distinguish the same *kind*, a small integer. A million operations on five
 * values have about fifty kinds, so the model is called a few hundred times and the rest are table lookups. All objects
 * of a history share one table.
 */
export class Kinds {
  readonly ops: ModelOp[] = [];
  /** For each kind, whether it leaves every state unchanged, and whether it maps all states to the same state. */
  readonly observes: number[] = [];
  readonly overwrites: number[] = [];
  /** For each kind, whether it can go unseen just before an overwrite. */
  readonly blind: number[] = [];
  /** For each kind of register operation, the IDs of the value that it must find and the value it writes, or -1. */
  readonly needs: number[] = [];
  readonly makes: number[] = [];
  readonly values: ValueTable;
  readonly #model: AnyModel;
  /** Fields of the kinds: name, argument, argument2, result, result2 (-2: indeterminate). */
  #fields = new Int32Array(64 * FIELDS);
  #buckets = new Int32Array(256).fill(EMPTY);

  constructor(model: AnyModel, values: ValueTable) {
    this.#model = model;
    this.values = values;
  }

  get size(): number {
    return this.ops.length;
  }

  get isRegister(): boolean {
    return this.#model.register !== undefined;
  }

  /** Whether every operation is an observer or blind, so that states that are never seen can be forgotten. */
  get forgets(): boolean {
    return this.#model.isBlind !== undefined;
  }

  /** Returns the kind of every operation in a history. The model must support all of them. */
  of(history: ObjectHistory): Int32Array {
    const { size, f, argument, argument2, result, result2, ret } = history;
    const kinds = new Int32Array(size);
    for (let i = 0; i < size; i++) {
      const known = ret[i] !== PENDING;
      kinds[i] = this.#find(
        history,
        i,
        f[i] as number,
        argument[i] as number,
        argument2[i] as number,
        known ? (result[i] as number) : -2,
        known ? (result2[i] as number) : -2,
      );
    }
    return kinds;
  }

  /** Returns a test for whether any of the observer kinds may have seen an indeterminate operation of a kind. */
  isWitnessed(observers: readonly number[]): (kind: number) => boolean {
    const seen = this.#model.witnesses?.(observers.map((kind) => this.ops[kind] as ModelOp));
    return (kind) => seen?.(this.ops[kind] as ModelOp) !== false;
  }

  #find(
    history: ObjectHistory,
    op: number,
    f: number,
    argument: number,
    argument2: number,
    result: number,
    result2: number,
  ): number {
    const mask = this.#buckets.length - 1;
    let bucket = hash(f, argument, argument2, result, result2) & mask;
    for (;;) {
      const kind = this.#buckets[bucket] as number;
      if (kind === EMPTY) break;
      const at = kind * FIELDS;
      const fields = this.#fields;
      if (
        fields[at] === f &&
        fields[at + 1] === argument &&
        fields[at + 2] === argument2 &&
        fields[at + 3] === result &&
        fields[at + 4] === result2
      )
        return kind;
      bucket = (bucket + 1) & mask;
    }
    const kind = this.#add(history, op);
    const at = kind * FIELDS;
    if (at === this.#fields.length) this.#fields = doubled(this.#fields);
    const fields = this.#fields;
    fields[at] = f;
    fields[at + 1] = argument;
    fields[at + 2] = argument2;
    fields[at + 3] = result;
    fields[at + 4] = result2;
    this.#buckets[bucket] = kind;
    if (2 * this.size > this.#buckets.length) this.#rehash();
    return kind;
  }

  #add(history: ObjectHistory, op: number): number {
    const asked = modelOp(history, op);
    this.observes.push(this.#model.observes?.(asked) === true ? 1 : 0);
    this.overwrites.push(this.#model.overwrites?.(asked) === true ? 1 : 0);
    this.blind.push(this.overwrites.at(-1) === 1 || this.#model.isBlind?.(asked) === true ? 1 : 0);
    this.needs.push(this.#valueNeeded(asked));
    this.makes.push(this.#valueMade(asked));
    return this.ops.push(asked) - 1;
  }

  #valueNeeded({ f, known, argument, result }: ModelOp): number {
    const role = this.#model.register?.[f];
    if (role === 'read' && known) return this.values.id(result);
    return role === 'cas' ? this.values.id((argument as readonly unknown[])[0]) : NONE;
  }

  #valueMade({ f, argument }: ModelOp): number {
    const role = this.#model.register?.[f];
    if (role === 'write') return this.values.id(argument);
    return role === 'cas' ? this.values.id((argument as readonly unknown[])[1]) : NONE;
  }

  #rehash(): void {
    const buckets = new Int32Array(2 * this.#buckets.length).fill(EMPTY);
    const mask = buckets.length - 1;
    const field = (at: number): number => this.#fields[at] as number;
    for (let kind = 0; kind < this.size; kind++) {
      const at = kind * FIELDS;
      let bucket = hash(field(at), field(at + 1), field(at + 2), field(at + 3), field(at + 4)) & mask;
      while (buckets[bucket] !== EMPTY) bucket = (bucket + 1) & mask;
      buckets[bucket] = kind;
    }
    this.#buckets = buckets;
  }
}

function hash(f: number, argument: number, argument2: number, result: number, result2: number): number {
  let h = Math.imul(f + 1, 0x9e3779b1) ^ Math.imul(argument + 1, 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d) ^ Math.imul(argument2 + 3, 0x27d4eb2f);
  h = Math.imul(h ^ (h >>> 13), 0x165667b1) ^ Math.imul(result + 5, 0x9e3779b1) ^ Math.imul(result2 + 7, 0x85ebca77);
  return h ^ (h >>> 16);
}
