import { Several } from '../own-model/several.js';
import type { Kinds } from './kinds.js';
import type { AnyModel } from './model.js';
import { MISSING, PairCache } from './pair-cache.js';
import { StateIds } from './state-ids.js';

/** The operation cannot take effect in the state. */
export const IMPOSSIBLE = -1;

/** Represents all states that are never seen, in models whose operations are either blind or look for a state. */
const LOST = Symbol('lost');
/** Transitions are stored in a dense states × kinds table up to this many entries. */
const DENSE_ENTRIES = 1 << 20;
/** With more kinds, that table would hold too few states to pay. */
const DENSE_KINDS = 1 << 14;
/** With more kinds, a short search leaves it mostly empty. It then earns its entries by the steps that it lacks. */
const FEW_KINDS = 64;
const FIRST_ENTRIES = 1 << 14;
const ENTRIES_PER_STEP = 8;
/** The sizes in bytes of an interned state, the overhead of an object, and a cache entry. */
const STATE_BYTES = 80;
const OBJECT_BYTES = 300;
const EDGE_BYTES = 50;
/** The cache of `leadsTo` is cleared when it reaches this size. */
const MAX_EDGES = 1 << 20;
/** A Map holds at most 2^24 entries. */
const MAX_STATES = 2 ** 24 - 2 ** 20;

/** Interns a model's states as small integers and caches its transitions. All objects of a history share it. */
export class States {
  readonly #model: AnyModel;
  readonly #kinds: Kinds;
  readonly #ids: StateIds;
  readonly #states: unknown[];
  /** The next state at index state * width + kind. Used while there are few states and kinds. */
  #dense = new Int32Array(0);
  #width = 0;
  #allowedEntries = FIRST_ENTRIES;
  readonly #sparse = new PairCache();
  readonly #leads = new Map<number, boolean>();
  #bytes = 0;
  #lost: number | undefined;
  #needed: Int32Array = new Int32Array(0);
  #written: Int32Array = new Int32Array(0);

  constructor(model: AnyModel, kinds: Kinds) {
    this.#model = model;
    this.#kinds = kinds;
    this.#ids = new StateIds(model);
    this.#states = this.#ids.states;
  }

  /** The state that represents all unseen states. Only an overwrite leads out of it. */
  get lost(): number {
    this.#lost ??= this.#states.push(LOST) - 1;
    return this.#lost;
  }

  get size(): number {
    return this.#states.length;
  }

  /** Returns the ID of a state, assigning one if necessary. */
  id(state: unknown): number {
    const fresh = this.#states.length;
    const id = this.#ids.id(state);
    if (id === fresh) this.#bytes += sizeOf(state, this.#ids.lastKey);
    return id;
  }

  /** The state after an operation of the kind, or IMPOSSIBLE. */
  step(state: number, kind: number): number {
    const at = state * this.#width + kind;
    if (kind < this.#width && at < this.#dense.length) {
      const next = this.#dense[at] as number;
      return next === MISSING ? (this.#dense[at] = this.#ask(state, kind)) : next;
    }
    return this.#slowly(state, kind);
  }

  /** Whether the model's `leadsTo` applies to the operations in this history. */
  get grows(): boolean {
    return this.#model.leadsTo !== undefined && this.#model.grows?.(this.#kinds.ops) !== false;
  }

  /** Returns false only if the operation is impossible in every state that follows this one. */
  leadsTo(state: number, kind: number): boolean {
    const edge = state * 2 ** 26 + kind;
    const known = this.#leads.get(edge);
    if (known !== undefined) return known;
    const leads =
      state === this.#lost
        ? this.#kinds.blind[kind] === 1
        : (this.#model.leadsTo?.(this.#states[state], this.#kinds.ops[kind] as Kinds['ops'][number]) ?? true);
    if (this.#leads.size === MAX_EDGES) this.#leads.clear();
    this.#leads.set(edge, leads);
    return leads;
  }

  /** For each kind of register operation, the state that it must find, or -1. A register's state is its value. */
  needed(): Int32Array {
    if (this.#needed.length !== this.#kinds.size) this.#needed = this.#ofValues(this.#kinds.needs);
    return this.#needed;
  }

  /** For each kind of register operation, the state that it writes, or -1. */
  written(): Int32Array {
    if (this.#written.length !== this.#kinds.size) this.#written = this.#ofValues(this.#kinds.makes);
    return this.#written;
  }

  /** Formats a state for display. */
  show(state: number): string {
    const value = this.#states[state];
    return this.#model.show?.(value) ?? this.#model.key(value);
  }

  /** The different reasons that the model gives for refusing an operation of the kind in these states. */
  reasons(states: readonly number[], kind: number): readonly string[] {
    const op = this.#kinds.ops[kind] as Kinds['ops'][number];
    return [...new Set(states.flatMap((state) => this.#model.reasons?.(this.#states[state], op) ?? []))];
  }

  /** The approximate memory in use, in bytes, or Infinity if no more states fit. */
  get bytes(): number {
    if (this.size > MAX_STATES) return Infinity;
    return this.#bytes + EDGE_BYTES * this.#leads.size + this.#sparse.bytes + 4 * this.#dense.length;
  }

  #ofValues(values: readonly number[]): Int32Array {
    return Int32Array.from(values, (value) => (value === -1 ? -1 : this.id(this.#kinds.values.value(value))));
  }

  #ask(state: number, kind: number): number {
    if (state === this.#lost && this.#kinds.overwrites[kind] === 0)
      return this.#kinds.blind[kind] === 1 ? state : IMPOSSIBLE;
    const before = this.#states[state];
    const next = this.#model.step(before, this.#kinds.ops[kind] as Kinds['ops'][number]);
    if (next === undefined) return IMPOSSIBLE;
    return next === before ? state : this.id(next);
  }

  #slowly(state: number, kind: number): number {
    this.#allowedEntries = Math.min(DENSE_ENTRIES, this.#allowedEntries + ENTRIES_PER_STEP);
    if (this.#widen(state)) return this.step(state, kind);
    const known = this.#sparse.get(state, kind);
    if (known !== MISSING) return known;
    const next = this.#ask(state, kind);
    this.#sparse.set(state, kind, next);
    return next;
  }

  /** Grows the dense table to cover a state and all kinds. Returns false if it would be too large. */
  #widen(state: number): boolean {
    const width = this.#kinds.size;
    const old = this.#width === 0 ? 0 : this.#dense.length / this.#width;
    const rows = Math.max(8, old, state < old ? 0 : 2 * (state + 1));
    const allowed = width <= FEW_KINDS ? DENSE_ENTRIES : this.#allowedEntries;
    if (width > DENSE_KINDS || width * rows > allowed) return false;
    const dense = new Int32Array(width * rows).fill(MISSING);
    for (let from = 0; from < old; from++) {
      dense.set(this.#dense.subarray(from * this.#width, (from + 1) * this.#width), from * width);
    }
    this.#dense = dense;
    this.#width = width;
    return true;
  }
}

/** Estimates how many bytes a state adds. A model's objects share structure, but V8 copies a key to hash it. */
function sizeOf(state: unknown, key: string): number {
  if (state instanceof Several) return state.states.reduce<number>((sum, one) => sum + sizeOf(one, ''), key.length);
  const elementBytes = Array.isArray(state) ? 8 * state.length : 0;
  return STATE_BYTES + key.length + elementBytes + (typeof state === 'object' ? OBJECT_BYTES : 0);
}
