import { canonical } from '../canonical.js';
import { isNumber } from '../exact-number.js';
import { isRecord } from '../is-record.js';
import type { OpTable } from '../table/index.js';
import { Codes } from './codes.js';
import { doubled, Pairs, widened } from './pairs.js';
import { Spelling } from './spelling.js';
import { INITIAL, UNKNOWN_READ, type Transactions } from './transactions.js';

/** The latest read is remembered for this many lists. Others take longer to read. */
export const REMEMBERED_KEYS = 2 ** 15;

/** What the keys of a history hold. */
export interface TransactionOptions {
  readonly hasLists: boolean;
  /** The state of registers before their first write: one value for all, or an object with a value for each name. */
  readonly initial?: unknown;
}

/**
 * Collects the steps of transactions, and numbers their keys, versions and lists. Names and values are given as codes
 * (see `codeOf`), so that the common integers are never looked up.
 */
export class Steps extends Codes {
  size = 0;
  rows = 0;
  firstStep = new Int32Array(256);
  isWrite = new Uint8Array(256);
  key = new Int32Array(256);
  value = new Int32Array(256);
  /** Pairs of a group and a name. */
  readonly #keys = new Pairs();
  readonly hasLists: boolean;
  readonly spelling = new Spelling();
  /** Pairs of a key and a value. */
  readonly #versions = new Pairs();
  #lists = 0;
  #listParent = new Int32Array(256);
  #listLast = new Int32Array(256);
  /** For each version, the first list that ends with it, plus one. Only in a broken history are there more. */
  #firstList = new Int32Array(256);
  /** The other lists, as pairs of a list and the version that follows it, and the number of each. */
  readonly #forks = new Pairs();
  readonly #listOfFork: number[] = [];
  /** For some keys, the longest list of their recent reads: each element, followed by the list that ends with it. */
  readonly #chains: number[][] = [];
  readonly #keyOfChain: number[] = [];
  readonly #initial: unknown;
  /** For each register, its initial value. */
  readonly #initials: number[] = [];

  constructor({ hasLists, initial = null }: TransactionOptions) {
    super();
    this.hasLists = hasLists;
    this.#initial = initial;
  }

  /** Makes room for this many steps and versions. */
  expect(steps: number, versions: number): void {
    this.#versions.expect(versions);
    if (steps >= this.key.length) this.#widen(steps + 1);
  }

  keyOf(group: number, name: number): number {
    const known = this.#keys.size;
    const key = this.#keys.id(group, name);
    if (key < known) return key;
    if (!this.hasLists) this.#initials.push(this.codeOf(initialOf(this.#initial, this.decode(name))));
    else if (key < REMEMBERED_KEYS) this.#addChain(key);
    return key;
  }

  versionOf(key: number, value: number): number {
    return !this.hasLists && value === this.#initials[key] ? INITIAL : this.#versions.id(key, value);
  }

  /**
   * Fills in a step with the `count` values at codes[from]: the elements of a list that was read, and otherwise one.
   * Returns false if it is not the step that was asked for.
   */
  answer(step: number, isWrite: boolean, name: number, codes: Float64Array, from: number, count: number): boolean {
    const key = this.key[step] as number;
    if (isWrite !== (this.isWrite[step] === 1) || name !== this.#keys.second[key]) return false;
    const asked = this.value[step] as number;
    if (this.hasLists && !isWrite) this.value[step] = this.#listOf(key, codes, from, count);
    else if (asked < 0 || this.#versions.second[asked] !== codes[from])
      this.value[step] = this.versionOf(key, codes[from] as number);
    return true;
  }

  /** Whether a step is a read under this name. */
  reads(step: number, name: number): boolean {
    return this.isWrite[step] === 0 && this.#keys.second[this.key[step] as number] === name;
  }

  /** Whether a step is the write of this value under this name. */
  writes(step: number, name: number, value: number): boolean {
    const key = this.key[step] as number;
    const version = this.value[step] as number;
    if (this.isWrite[step] !== 1 || this.#keys.second[key] !== name) return false;
    return value === (version === INITIAL ? this.#initials[key] : this.#versions.second[version]);
  }

  /** Adds a step to the row that is being collected. `written` is a version, or UNKNOWN_READ for a read. */
  add(key: number, written: number): void {
    const step = this.size++;
    this.isWrite[step] = written === UNKNOWN_READ ? 0 : 1;
    this.key[step] = key;
    this.value[step] = written;
    if (this.size === this.key.length) this.#widen(2 * this.size);
  }

  #widen(length: number): void {
    this.isWrite = widened(this.isWrite, length);
    this.key = widened(this.key, length);
    this.value = widened(this.value, length);
  }

  endRow(): void {
    this.rows++;
    if (this.rows === this.firstStep.length) this.firstStep = doubled(this.firstStep);
    this.firstStep[this.rows] = this.size;
  }

  /** Rebuilds the value of a row's invocation, or that of its completion as `ok`, in `spelling` or the short one. */
  microOps(row: number, withReads: boolean): unknown[] {
    const { read = 'r', write = this.hasLists ? 'append' : 'w', isEmptyNull = false } = this.spelling;
    const microOps: unknown[] = [];
    for (let step = this.firstStep[row] as number; step < (this.firstStep[row + 1] as number); step++) {
      const key = this.key[step] as number;
      const value = this.value[step] as number;
      const name = this.decode(this.#keys.second[key] as number);
      if (this.isWrite[step] === 1) microOps.push([write, name, this.#state(key, value)]);
      else if (!withReads) microOps.push([read, name, null]);
      else if (!this.hasLists) microOps.push([read, name, this.#state(key, value)]);
      else microOps.push([read, name, isEmptyNull && value === INITIAL ? null : this.#list(key, value)]);
    }
    return microOps;
  }

  /** Joins the steps with the table whose rows they belong to. */
  of(table: OpTable): Transactions {
    const keys = this.#keys;
    // Both serve only the reading, and come back if it goes on.
    this.#versions.dropIndex();
    for (const chain of this.#chains) chain.length = 0;
    const { size, process, outcome, invoked, completed, events } = table;
    return {
      size,
      process,
      outcome,
      invoked,
      completed,
      events,
      operation: (row) => table.operation(row),
      hasLists: this.hasLists,
      hasTime: table.hasTime ?? true,
      firstStep: this.firstStep.subarray(0, size + 1),
      isWrite: this.isWrite.subarray(0, this.size),
      key: this.key.subarray(0, this.size),
      value: this.value.subarray(0, this.size),
      keys: keys.size,
      versions: this.#versions.size,
      listParent: this.#listParent.subarray(0, this.#lists),
      listLast: this.#listLast.subarray(0, this.#lists),
      keyName: (key) => ({
        group: table.keys[keys.first[key] as number],
        name: this.decode(keys.second[key] as number),
      }),
      versionValue: (version) => this.decode(this.#versions.second[version] as number),
    };
  }

  /** Nearly every read is a prefix of an earlier one, or adds little to it. */
  #listOf(key: number, codes: Float64Array, from: number, count: number): number {
    const chain = this.#chainOf(key);
    const most = Math.min(count, chain.length >> 1);
    let same = 0;
    while (same < most && chain[2 * same] === codes[from + same]) same++;
    let list = same === 0 ? INITIAL : (chain[2 * same - 1] as number);
    if (same < most) chain.length = 2 * same;
    for (; same < count; same++) {
      const element = codes[from + same] as number;
      list = this.#longer(list, this.#versions.id(key, element));
      chain.push(element, list);
    }
    return list;
  }

  #addChain(key: number): void {
    this.#chains.push([]);
    this.#keyOfChain.push(key);
  }

  /** A key takes over the chain of an older one, so that memory does not grow with all the lists of a long history. */
  #chainOf(key: number): number[] {
    const place = key % REMEMBERED_KEYS;
    const chain = this.#chains[place] as number[];
    if (this.#keyOfChain[place] !== key) chain.length = 0;
    this.#keyOfChain[place] = key;
    return chain;
  }

  /** Returns the list that is `parent` followed by a version. */
  #longer(parent: number, version: number): number {
    while (version >= this.#firstList.length) this.#firstList = doubled(this.#firstList);
    const first = (this.#firstList[version] as number) - 1;
    if (first < 0) this.#firstList[version] = this.#lists + 1;
    else if (this.#listParent[first] === parent) return first;
    else {
      const fork = this.#forks.id(parent, version);
      if (fork < this.#listOfFork.length) return this.#listOfFork[fork] as number;
      this.#listOfFork.push(this.#lists);
    }
    if (this.#lists === this.#listLast.length) {
      this.#listParent = doubled(this.#listParent);
      this.#listLast = doubled(this.#listLast);
    }
    this.#listParent[this.#lists] = parent;
    this.#listLast[this.#lists] = version;
    return this.#lists++;
  }

  #state(key: number, version: number): unknown {
    return this.decode((version === INITIAL ? this.#initials[key] : this.#versions.second[version]) as number);
  }

  #list(key: number, list: number): unknown[] {
    const elements: unknown[] = [];
    for (let at = list; at !== INITIAL; at = this.#listParent[at] as number)
      elements.push(this.#state(key, this.#listLast[at] as number));
    return elements.reverse();
  }
}

function initialOf(initial: unknown, name: unknown): unknown {
  if (!isRecord(initial) || isNumber(initial)) return initial;
  // The fields of an object are strings, but a register's name may be a number.
  const field = isNumber(name) ? canonical(name) : name;
  return typeof field === 'string' && Object.hasOwn(initial, field) ? initial[field] : null;
}
