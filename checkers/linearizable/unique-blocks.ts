/** The blocks that unique.ts finds in a register's history, and the violations that it reports. */
import { doubled } from '../../src/internal.js';

/**
 * A violation in a history with unique values, as operation indexes and value IDs. Any indeterminate operation in it
 * must have happened, because its value was seen.
 */
export type UniqueFault =
  /** A value was seen that no operation can have written. */
  | { readonly kind: 'never-written'; readonly seen: number; readonly value: number }
  /** Two cas operations replaced a value that `writer` wrote once (-1 for the initial value). */
  | {
      readonly kind: 'consumed-twice';
      readonly first: number;
      readonly second: number;
      readonly value: number;
      readonly writer: number;
    }
  /** Cas operations that depend on each other's values in a cycle. */
  | { readonly kind: 'cas-cycle'; readonly cas: readonly number[] }
  /**
   * `later` depends on a value that exists only after `earlier`, but ended before `earlier` began. `chain` links the
   * two.
   */
  | { readonly kind: 'too-early'; readonly earlier: number; readonly later: number; readonly chain: readonly number[] }
  /** Each of two blocks must entirely precede the other. */
  | { readonly kind: 'crossed'; readonly a: BlockEnds; readonly b: BlockEnds };

/** The operations that decide where a block lies: the one that ended first, and the one that began last. */
export interface BlockEnds {
  /** -1 for the initial value, which precedes everything. */
  readonly firstEnd: number;
  readonly lastBegin: number;
  /** The values that these two saw or wrote. */
  readonly firstValue: number;
  readonly lastValue: number;
  /** The mutators that link the two in block order, including the writer of the earlier one's value. */
  readonly chain: readonly number[];
}

/**
 * Blocks as columns. Each has a starting write (-1 for the initial value), an earliest completion f, a latest
 * invocation s, and the operations that f and s belong to.
 */
export class Blocks {
  size = 0;
  /** The total number of operations in all blocks. */
  visited = 0;
  head = new Int32Array(64);
  f = new Int32Array(64);
  s = new Int32Array(64);
  firstEnd = new Int32Array(64);
  lastBegin = new Int32Array(64);

  clear(): void {
    this.size = this.visited = 0;
  }

  add(head: number, f: number, s: number, firstEnd: number, lastBegin: number, members: number): void {
    const at = this.size++;
    if (at === this.head.length) this.#grow();
    this.head[at] = head;
    this.f[at] = f;
    this.s[at] = s;
    this.firstEnd[at] = firstEnd;
    this.lastBegin[at] = lastBegin;
    this.visited += members;
  }

  #grow(): void {
    this.head = doubled(this.head);
    this.f = doubled(this.f);
    this.s = doubled(this.s);
    this.firstEnd = doubled(this.firstEnd);
    this.lastBegin = doubled(this.lastBegin);
  }
}
