/** The blocks that unique.ts finds in a register's history, and the faults that it reports in terms of them. */

/**
 * What makes a history of unique values impossible; operations as numbers, values as ids. An indeterminate operation
 * among them must have happened, as its value was seen.
 */
export type UniqueFault =
  /** A value was seen that nobody can have written. */
  | { readonly kind: 'never-written'; readonly seen: number; readonly value: number }
  /** Two cas succeeded on one value that was written once, by `writer` (-1: the initial value). */
  | {
      readonly kind: 'consumed-twice';
      readonly first: number;
      readonly second: number;
      readonly value: number;
      readonly writer: number;
    }
  /** Cas that each need the value of another one of them. */
  | { readonly kind: 'cas-cycle'; readonly cas: readonly number[] }
  /**
   * `later` builds on a value that can only be there after `earlier`, but had ended before `earlier` began. `chain`
   * leads from one to the other.
   */
  | { readonly kind: 'too-early'; readonly earlier: number; readonly later: number; readonly chain: readonly number[] }
  /** Each of two blocks would have to be wholly before the other. */
  | { readonly kind: 'crossed'; readonly a: BlockEnds; readonly b: BlockEnds };

/** The operations that decide where a block lies: the one that ended first, and the one that began last. */
export interface BlockEnds {
  /** -1: the initial value, there before everything. */
  readonly firstEnd: number;
  readonly lastBegin: number;
  /** The values that these two saw or wrote. */
  readonly firstValue: number;
  readonly lastValue: number;
  /**
   * The mutators that lead from the earlier of the two in the block's order to the later, where the block begins
   * included.
   */
  readonly chain: readonly number[];
}

/**
 * Blocks as columns: the write they begin with (-1: the initial value), their first end f and last beginning s, and the
 * operations that these are of.
 */
export class Blocks {
  size = 0;
  /** Operations in them. */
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
    const wider = (old: Int32Array): Int32Array<ArrayBuffer> => {
      const made = new Int32Array(2 * old.length);
      made.set(old);
      return made;
    };
    this.head = wider(this.head);
    this.f = wider(this.f);
    this.s = wider(this.s);
    this.firstEnd = wider(this.firstEnd);
    this.lastBegin = wider(this.lastBegin);
  }
}
