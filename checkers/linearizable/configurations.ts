/** Fields of a configuration; then `words` words of USED bits and as many of FREE bits. */
export const STEP = 0;
export const STATE = 1;
export const USES = 2;
/**
 * Configuration it came from (-1: none), and the operation that led here, by its number in the history: -1: none; below
 * that, of the first one: -2 - the state it begins with.
 */
export const PARENT = 3;
export const MOVE = 4;
/** 1: the last move was a blind operation that no observer has seen yet; see Search. */
export const UNSEEN = 5;
export const MASKS = 6;

const EMPTY = -1;
/** Configurations there is room for at first. */
const CAPACITY = 64;

/**
 * A configuration: all operations completed before STEP are in order, STATE is the state they led to, and of the open
 * operations (by slot) those with a USED bit have taken effect already; those with a FREE bit have no obligation left:
 * an observer that has seen its result, a write that can stand unseen just before a later one, an operation that need
 * not happen.
 *
 * The store of all configurations visited. One that is visited cuts every one that it dominates: same step and state,
 * each open operation as it is there or free here, no more uses of any class of indeterminate operations, and no unseen
 * write that would bar other writes. Whatever the dominated one can go on to do, the dominating one can.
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
   * Memory in use, bytes: twice what is filled, as a table that grows stands beside its double for a moment, and what
   * is not filled takes none.
   */
  get bytes(): number {
    return 8 * (this.size * (this.stride + 1) + this.#buckets.length);
  }

  /** A field of a configuration. */
  field(id: number, field: number): number {
    return this.#data[id * this.stride + field] ?? 0;
  }

  /** The distinct states of the configurations at a step. */
  statesAt(step: number): readonly number[] {
    const states = new Set<number>();
    for (let id = 0; id < this.size; id++) if (this.field(id, STEP) === step) states.add(this.field(id, STATE));
    return [...states];
  }

  /** Stores the configuration unless one that dominates it is there. Returns its number, or -1. */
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
    if (head === EMPTY && ++this.#bucketCount * 2 > this.#buckets.length) this.#rehash();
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

  /** Where the chain of a step and state starts: open addressing, each used bucket holding the chain's head. */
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

/** What a vector takes besides its counts, and an entry of a table; bytes. */
const VECTOR_BYTES = 250;
const EDGE_BYTES = 50;
/** Entries of the table that is only a short cut, before it is begun anew. */
const MOST_EDGES = 1 << 20;

/**
 * How many operations of every class of indeterminate ones a configuration has used: vectors of counts as small
 * integers.
 */
export class Uses {
  readonly none = 0;
  readonly #classes: number;
  readonly #vectors: Uint32Array[];
  readonly #ids = new Map<number | string, number>();
  readonly #more: Map<number, number> = new Map();
  /**
   * The vector as one number, its counts as digits of different bases: what one more of a class adds. Undefined: it
   * would not fit a double.
   */
  readonly #weights: readonly number[] | undefined;
  readonly #codes: number[] = [0];

  /** `sizes`: how many operations each class has. */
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
    if (this.#more.size === MOST_EDGES) this.#more.clear();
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

  /** Memory in use, roughly; bytes. */
  get bytes(): number {
    return (
      this.#vectors.length * (VECTOR_BYTES + (this.#weights === undefined ? 8 : 4) * this.#classes) +
      EDGE_BYTES * this.#more.size
    );
  }
}
