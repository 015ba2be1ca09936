import type { ValueTable } from '../../src/internal.js';
import type { Model } from './model.js';
import { PENDING, type ObjectHistory } from './object-history.js';
import { argumentId, NONE, resultId } from './quick/shared.js';

/** The source of a value that nothing wrote. */
export const UNWRITTEN = -2;

/** Says who wrote and who saw each value of a register. It holds one object at a time, and reuses its buffers. */
export class Accesses {
  /** The ID of the initial value. */
  readonly initial: number;
  /** The ID of the value that each operation writes, or NONE. */
  makes = new Int32Array(0);
  /**
   * The writer of the value that each operation must find: NONE if it need not find any, UNWRITTEN, or the size of the
   * history for the initial value.
   */
  source = new Int32Array(0);
  readonly #values: ValueTable;
  readonly #write: Uint8Array;
  readonly #cas: Uint8Array;
  /** Indexed by value. An entry may be left over from another object, so it counts only if `makes` agrees. */
  #writer = new Int32Array(0);

  constructor(
    model: Pick<Model<unknown>, 'init' | 'register'>,
    initial: unknown,
    names: readonly string[],
    values: ValueTable,
  ) {
    this.#values = values;
    this.initial = values.id(model.init(initial));
    this.#write = Uint8Array.from(names, (name) => Number(model.register?.[name] === 'write'));
    this.#cas = Uint8Array.from(names, (name) => Number(model.register?.[name] === 'cas'));
  }

  /** Returns false if values do not identify their writers, because one is written twice or is the initial one. */
  load(history: ObjectHistory): boolean {
    const { size } = history;
    const { length } = this.makes;
    if (length < size) {
      this.makes = new Int32Array(size + length);
      this.source = new Int32Array(size + length);
    }
    // A pair gets its ID only when it is first written.
    const room = this.#values.size + size;
    if (this.#writer.length < room) this.#writer = new Int32Array(room + this.#writer.length);
    if (!this.#findWriters(history)) return false;
    for (let op = 0; op < size; op++) this.source[op] = this.#sourceOf(this.needs(history, op), size);
    return true;
  }

  /** The ID of the value that an operation must find, or NONE. */
  needs(history: ObjectHistory, op: number): number {
    const f = history.f[op] as number;
    if (this.#cas[f] === 1) return history.argument[op] as number;
    return this.#write[f] === 1 || history.ret[op] === PENDING ? NONE : resultId(history, op);
  }

  #findWriters(history: ObjectHistory): boolean {
    const { size } = history;
    for (let op = 0; op < size; op++) {
      const value = this.#written(history, op);
      this.makes[op] = value;
      if (value === NONE) continue;
      if (value === this.initial || this.#writerOf(value, op) !== UNWRITTEN) return false;
      this.#writer[value] = op;
    }
    return true;
  }

  /** The ID of the value that an operation writes, or NONE. */
  #written(history: ObjectHistory, op: number): number {
    const f = history.f[op] as number;
    if (this.#write[f] === 1) return argumentId(history, op);
    return this.#cas[f] === 1 ? (history.argument2[op] as number) : NONE;
  }

  #sourceOf(value: number, size: number): number {
    if (value === NONE) return NONE;
    return value === this.initial ? size : this.#writerOf(value, size);
  }

  #writerOf(value: number, before: number): number {
    const op = this.#writer[value] ?? before;
    return op < before && this.makes[op] === value ? op : UNWRITTEN;
  }
}
