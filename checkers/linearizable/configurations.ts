/** The fields of a configuration. They are followed by `words` words of USED bits and as many of FREE bits. */
export const STEP = 0;
export const STATE = 1;
export const USES = 2;
/**
 * PARENT is the previous configuration, or -1. MOVE is the history index of the operation that led here, or -1. In a
 * starting configuration, MOVE is -2 minus the starting state.
 */
export const PARENT = 3;
export const MOVE = 4;
/** 1 if the last move was a blind operation that no observer has seen yet. See Search. */
export const UNSEEN = 5;
export const MASKS = 6;

const EMPTY = -1;
/** The initial capacity, in configurations. */
const CAPACITY = 64;

/**
 * Stores all visited configurations.
 *
 * In a configuration, all operations that completed before STEP have been ordered, resulting in STATE. Open operations
 * are tracked by slot. A USED bit means that the operation has already taken effect. A FREE bit means that it has no
 * obligation left: it is an observer that has seen its result, a write that can go unseen just before a later write, or
 * an operation that need not happen.
 *
 * A visited configuration A prunes every configuration B that it dominates, because A can do anything that B can. A
 * dominates B if they have the same step and state, each open operation is free in A or the same in both, A has used no
 * more of any class of indeterminate operations, and A has an unseen write (which blocks other writes) only if B does.
 */
export class Configurations {
  readonly stride: number;
  readonly #words: number;
  readonly #uses: Uses;
  #data: Int32Array;
  /** Next configuration of the same step and state. */
  #next: Int32Array;
  #buckets: Int32Array;
  #bucketCount = 0;
  size = 0;

  constructor(words: number, uses: Uses) {
    this.#words = words;
    this.#uses = uses;
    this.stride = MASKS + 2 * words;
    this.#data = new Int32Array(CAPACITY * this.stride);
    this.#next = new Int32Array(CAPACITY);
    this.#buckets = new Int32Array(4 * CAPACITY).fill(EMPTY);
  }

  /**
   * The memory in use, in bytes. Filled space counts twice, because a growing table briefly coexists with its copy.
   * Unfilled space takes no memory.
   */
  get bytes(): number {
    return 8 * (this.size * (this.stride + 1) + this.#buckets.length);
  }

  field(id: number, field: number): number {
    return this.#data[id * this.stride + field] ?? 0;
  }

  /** The distinct states of the configurations at a step. */
  statesAt(step: number): readonly number[] {
    const states = new Set<number>();
    for (let id = 0; id < this.size; id++) if (this.field(id, STEP) === step) states.add(this.field(id, STATE));
    return [...states];
  }

  /** Stores a configuration and returns its ID, or returns -1 if a stored one dominates it. */
  add(from: Int32Array, offset: number): number {
    const step = from[offset + STEP] ?? 0;
    const state = from[offset + STATE] ?? 0;
    const bucket = this.#bucket(step, state);
    const head = this.#buckets[bucket] ?? EMPTY;
    for (let id = head; id !== EMPTY; id = this.#next[id] as number) if (this.#dominates(id, from, offset)) return -1;
    const id = this.size++;
    if ((id + 1) * this.stride > this.#data.length) this.#grow();
    for (let i = 0, at = id * this.stride; i < this.stride; i++) this.#data[at + i] = from[offset + i] as number;
    this.#next[id] = head;
    this.#buckets[bucket] = id;
    if (head === EMPTY) {
      this.#bucketCount++;
      if (2 * this.#bucketCount > this.#buckets.length) this.#rehash();
    }
    return id;
  }

  #dominates(id: number, from: Int32Array, offset: number): boolean {
    const at = id * this.stride;
    if ((this.#data[at + UNSEEN] as number) > (from[offset + UNSEEN] as number)) return false;
    for (let w = 0; w < this.#words; w++) {
      const used = this.#data[at + MASKS + w] ?? 0;
      const free = this.#data[at + MASKS + this.#words + w] ?? 0;
      const differing =
        (used ^ (from[offset + MASKS + w] as number)) | (free ^ (from[offset + MASKS + this.#words + w] as number));
      if ((differing & ~(free & ~used)) !== 0) return false;
    }
    return this.#uses.atMost(this.#data[at + USES] ?? 0, from[offset + USES] as number);
  }

  /** Finds the bucket that holds the head of the chain for a step and state, using open addressing. */
  #bucket(step: number, state: number): number {
    const mask = this.#buckets.length - 1;
    let bucket = (Math.imul(step, 0x9e3779b1) ^ Math.imul(state + 1, 0x85ebca6b)) >>> 0;
    bucket = (bucket ^ (bucket >>> 15)) & mask;
    for (;;) {
      const head = this.#buckets[bucket] ?? EMPTY;
      if (head === EMPTY || (this.field(head, STEP) === step && this.field(head, STATE) === state)) return bucket;
      bucket = (bucket + 1) & mask;
    }
  }

  #grow(): void {
    const data = new Int32Array(this.#data.length * 2);
    data.set(this.#data);
    this.#data = data;
    const next = new Int32Array(this.#next.length * 2);
    next.set(this.#next);
    this.#next = next;
  }

  #rehash(): void {
    const heads = this.#buckets.filter((head) => head !== EMPTY);
    this.#buckets = new Int32Array(this.#buckets.length * 2).fill(EMPTY);
    for (const head of heads) this.#buckets[this.#bucket(this.field(head, STEP), this.field(head, STATE))] = head;
  }
}

/** Whether the operation in a slot has its USED bit in the configuration `at`. */
export function isUsed(at: Int32Array, slot: number): boolean {
  return (((at[MASKS + (slot >>> 5)] as number) >>> (slot & 31)) & 1) === 1;
}

/** Whether it has its FREE bit. `words` is the length of a mask. */
export function isFree(at: Int32Array, words: number, slot: number): boolean {
  return (((at[MASKS + words + (slot >>> 5)] as number) >>> (slot & 31)) & 1) === 1;
}

/** Whether it has neither bit, and so must still take effect or see its result. */
export function isBound(at: Int32Array, words: number, slot: number): boolean {
  const word = MASKS + (slot >>> 5);
  return ((((at[word] as number) | (at[word + words] as number)) >>> (slot & 31)) & 1) === 0;
}

export function markFree(at: Int32Array, words: number, slot: number): void {
  const word = MASKS + words + (slot >>> 5);
  at[word] = (at[word] as number) | (1 << (slot & 31));
}

/** Marks an operation as having taken effect, and no longer free. The configuration begins at `offset`. */
export function markUsed(data: Int32Array, words: number, slot: number, offset: number): void {
  const word = offset + MASKS + (slot >>> 5);
  const bit = 1 << (slot & 31);
  data[word] = (data[word] as number) | bit;
  data[word + words] = (data[word + words] as number) & ~bit;
}

/** The overhead of a vector and the size of a cache entry, in bytes. */
const VECTOR_BYTES = 250;
const EDGE_BYTES = 50;
/** The transition cache is cleared when it reaches this size. */
const MAX_EDGES = 1 << 20;

/** Interns vectors that count how many indeterminate operations of each class a configuration has used. */
export class Uses {
  readonly none = 0;
  readonly #classes: number;
  readonly #vectors: Uint32Array[];
  readonly #ids = new Map<number | string, number>();
  readonly #more: Map<number, number> = new Map();
  /**
   * The weight of each class when a vector is encoded as one mixed-radix number. Undefined if that number would not fit
   * in a double.
   */
  readonly #weights: readonly number[] | undefined;
  readonly #codes: number[] = [0];

  /** `sizes` holds the number of operations in each class. */
  constructor(sizes: readonly number[]) {
    this.#classes = sizes.length;
    this.#vectors = [new Uint32Array(sizes.length)];
    const weights: number[] = [];
    let weight = 1;
    for (const size of sizes) {
      weights.push(weight);
      weight *= size + 1;
    }
    this.#weights = weight <= Number.MAX_SAFE_INTEGER ? weights : undefined;
    this.#ids.set(this.#weights === undefined ? String(this.#vectors[0]) : 0, 0);
  }

  /** How many of a class the vector has used. */
  of(vector: number, index: number): number {
    return vector === this.none ? 0 : ((this.#vectors[vector] as Uint32Array)[index] as number);
  }

  /** The vector with one more use of the class. */
  plusOne(vector: number, index: number): number {
    const edge = vector * this.#classes + index;
    const known = this.#more.get(edge);
    if (known !== undefined) return known;
    const counts = new Uint32Array(this.#vectors[vector] as Uint32Array);
    counts[index] = (counts[index] as number) + 1;
    const code = this.#weights === undefined ? 0 : (this.#codes[vector] as number) + (this.#weights[index] as number);
    const id = this.#idOf(this.#weights === undefined ? String(counts) : code, counts, code);
    if (this.#more.size === MAX_EDGES) this.#more.clear();
    this.#more.set(edge, id);
    return id;
  }

  #idOf(key: number | string, counts: Uint32Array, code: number): number {
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    this.#ids.set(key, this.#vectors.length);
    this.#codes.push(code);
    return this.#vectors.push(counts) - 1;
  }

  /** Whether `a` uses no more of any class than `b`. */
  atMost(a: number, b: number): boolean {
    if (a === b || a === this.none) return true;
    const left = this.#vectors[a] as Uint32Array;
    const right = this.#vectors[b] as Uint32Array;
    for (let i = 0; i < left.length; i++) if ((left[i] as number) > (right[i] as number)) return false;
    return true;
  }

  /** The approximate memory in use, in bytes. */
  get bytes(): number {
    return (
      this.#vectors.length * (VECTOR_BYTES + (this.#weights === undefined ? 8 : 4) * this.#classes) +
      EDGE_BYTES * this.#more.size
    );
  }
}
