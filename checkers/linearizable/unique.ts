import { UNWRITTEN, type Accesses } from './accesses.js';
import { PENDING, type ObjectHistory } from './object-history.js';
import { NONE } from './quick/shared.js';
import { Blocks, type BlockEnds, type UniqueFault } from './unique-blocks.js';

/**
 * Decides linearizability of a register with unique written values in linear time, regardless of the number of clients
 * or indeterminate operations. Based on Gibbons & Korach ("Testing Shared Memories", SIAM J. Comput. 26(4), 1997) for
 * reads and writes and on Golab, Li & Shah (PODC 2011) for zones, and extended to compare-and-set.
 *
 * The algorithm is exact. A value is current for one interval only, so a write, its reads, the cas that replaces it,
 * the reads of the new value, and so on form a *block*. No other mutator can interrupt a block, and its internal order
 * is fixed except among reads of one value. A block is possible if no operation ended before one in an earlier layer
 * began.
 *
 * Block A must precede block B if an operation of A ended before one of B began, that is, if f(A) < s(B), where f is a
 * block's earliest completion and s its latest invocation. An order exists if these constraints are acyclic. In any
 * cycle, take the block M with the largest s. Every X in the cycle has f(X) < s(Y) <= s(M) for its successor Y, and so
 * must precede M. This includes M's own successor, which gives a cycle of two. It is therefore enough to look for
 * pairs, and a sweep over the zones between f and s finds them.
 *
 * An indeterminate mutator whose value no kept operation needs can be removed from any linearization, because only a
 * write can follow it, and a write has no precondition.
 *
 * zones.ts reaches the same verdict faster. This class names the operations at fault.
 */
export class UniqueChecker {
  readonly accesses: Accesses;
  #history: ObjectHistory | undefined;
  #size = 0;
  // These columns are indexed by operation. The first two describe its value, with the initial value at the end.
  #consumer = new Int32Array(0);
  #firstReader = new Int32Array(0);
  #nextReader = new Int32Array(0);
  #kept = new Uint8Array(0);
  #keptCount = 0;
  /** Maps an indeterminate operation to the one that proves it happened. */
  readonly #proof = new Map<number, number>();
  readonly #blocks = new Blocks();
  #inv: Int32Array = new Int32Array(0);
  #ret: Int32Array = new Int32Array(0);

  constructor(accesses: Accesses) {
    this.accesses = accesses;
  }

  /** Returns the operation that saw an indeterminate operation's value, which proves that it happened. */
  proofOf(op: number): number | undefined {
    return this.#proof.get(op);
  }

  /** Returns undefined if the history is linearizable. Its values must be unique. */
  faultOf(history: ObjectHistory): UniqueFault | undefined {
    const { size, inv, ret } = history;
    this.accesses.load(history);
    this.#history = history;
    this.#size = size;
    this.#inv = inv;
    this.#ret = ret;
    this.#keptCount = 0;
    this.#consumer = new Int32Array(size + 1).fill(NONE);
    this.#firstReader = new Int32Array(size + 1).fill(NONE);
    this.#nextReader = new Int32Array(size);
    this.#kept = new Uint8Array(size);
    this.#proof.clear();
    this.#blocks.clear();
    return this.#link() ?? this.#walkBlocks() ?? this.#sweep(history.positions);
  }

  /** Returns the kept operations in a legal order. Call this only after a valid verdict. */
  order(): readonly number[] {
    const { f, s, head, size } = this.#blocks;
    const start = (block: number): number => Math.min(f[block] as number, s[block] as number);
    const byStart = Array.from({ length: size }, (_, block) => block).sort((a, b) => start(a) - start(b));
    let ownerEnd = NONE;
    const placed = byStart.map((block) => {
      const first = f[block] as number;
      const last = s[block] as number;
      if (first < last) {
        ownerEnd = last;
        return { block, at: first, after: 0 };
      }
      const isInsideOwner = last < ownerEnd;
      return isInsideOwner ? { block, at: ownerEnd, after: 1 } : { block, at: last, after: 0 };
    });
    placed.sort((a, b) => a.at - b.at || a.after - b.after || (s[a.block] as number) - (s[b.block] as number));
    return placed.flatMap(({ block }) => this.#members(head[block] as number));
  }

  #needs(op: number): number {
    return this.accesses.needs(this.#history as ObjectHistory, op);
  }

  #isRead(op: number): boolean {
    return this.accesses.makes[op] === NONE;
  }

  /**
   * Keeps the successful operations and, transitively, the indeterminate ones whose values they need. Records the
   * readers and the consumer of each value.
   */
  #link(): UniqueFault | undefined {
    const pending: number[] = [];
    for (let i = 0; i < this.#size; i++) {
      if (this.#ret[i] === PENDING) continue;
      this.#keep(i);
      const fault = this.#need(i, pending);
      if (fault !== undefined) return fault;
    }
    for (let i = pending.pop(); i !== undefined; i = pending.pop()) {
      const fault = this.#need(i, pending);
      if (fault !== undefined) return fault;
    }
    return undefined;
  }

  #keep(op: number): void {
    this.#kept[op] = 1;
    this.#keptCount++;
  }

  #need(op: number, pending: number[]): UniqueFault | undefined {
    const from = this.accesses.source[op] as number;
    if (from === NONE) return undefined;
    if (from === UNWRITTEN) return { kind: 'never-written', seen: op, value: this.#needs(op) };
    const writer = from === this.#size ? NONE : from;
    if (writer !== NONE && this.#kept[writer] === 0 && this.#ret[writer] === PENDING) {
      this.#keep(writer);
      this.#proof.set(writer, op);
      pending.push(writer);
    }
    if (this.#isRead(op)) {
      this.#nextReader[op] = this.#firstReader[from] as number;
      this.#firstReader[from] = op;
      return undefined;
    }
    const rival = this.#consumer[from] as number;
    this.#consumer[from] = op;
    if (rival === NONE) return undefined;
    const first = Math.min(rival, op);
    const second = Math.max(rival, op);
    return { kind: 'consumed-twice', first, second, value: this.#needs(op), writer };
  }

  /**
   * Walks each block from its write along its cas chain, and reports an operation that ended too early for its layer.
   */
  #walkBlocks(): UniqueFault | undefined {
    const fault = this.#walk(NONE);
    if (fault !== undefined) return fault;
    for (let i = 0; i < this.#size; i++) {
      if (this.accesses.source[i] !== NONE || this.#kept[i] === 0) continue;
      const fault = this.#walk(i);
      if (fault !== undefined) return fault;
    }
    return this.#blocks.visited === this.#keptCount ? undefined : { kind: 'cas-cycle', cas: this.#cycle() };
  }

  #walk(head: number): UniqueFault | undefined {
    const inv = this.#inv;
    const ret = this.#ret;
    let f = head < 0 ? -1 : PENDING;
    let s = -1;
    let firstEnd = NONE;
    let lastBegin = NONE;
    let members = 0;
    let writer = head < 0 ? this.#size : head;
    for (let mutator = head; ;) {
      if (mutator >= 0) {
        const end = ret[mutator] as number;
        if (end < s) return this.#tooEarly(head, lastBegin, mutator);
        if (end < f) {
          f = end;
          firstEnd = mutator;
        }
        if ((inv[mutator] as number) > s) {
          s = inv[mutator] as number;
          lastBegin = mutator;
        }
        members++;
      }
      let latest = s;
      let latestReader = lastBegin;
      for (let r = this.#firstReader[writer] as number; r !== NONE; r = this.#nextReader[r] as number) {
        const end = ret[r] as number;
        if (end < s) return this.#tooEarly(head, lastBegin, r);
        if (end < f) {
          f = end;
          firstEnd = r;
        }
        if ((inv[r] as number) > latest) {
          latest = inv[r] as number;
          latestReader = r;
        }
        members++;
      }
      s = latest;
      lastBegin = latestReader;
      mutator = this.#consumer[writer] as number;
      if (mutator === NONE) break;
      writer = mutator;
    }
    if (members > 0) this.#blocks.add(head, f, s, firstEnd, lastBegin, members);
    return undefined;
  }

  /** Looks for two blocks that must each precede the other. */
  #sweep(positions: number): UniqueFault | undefined {
    const { f, s, size } = this.#blocks;
    const startsAt = new Int32Array(positions);
    let owner = NONE;
    let end = NONE;
    for (let block = 0; block < size; block++) {
      const start = Math.min(f[block] as number, s[block] as number);
      if (start >= 0) startsAt[start] = block + 1;
      else {
        // Only the block of the initial value starts before everything.
        owner = block;
        end = s[block] as number;
      }
    }
    for (let position = 0; position < positions; position++) {
      const block = (startsAt[position] as number) - 1;
      if (block < 0) continue;
      // Zones are visited by their start, so for either kind of zone, s is after the owner's f. It only remains to
      // compare f with the owner's s.
      if ((f[block] as number) < end) return { kind: 'crossed', a: this.#ends(owner), b: this.#ends(block) };
      if ((f[block] as number) < (s[block] as number)) {
        owner = block;
        end = s[block] as number;
      }
    }
    return undefined;
  }

  /** The kept operations of a block, in order. */
  #members(head: number): readonly number[] {
    const members: number[] = head < 0 ? [] : [head];
    let writer = head < 0 ? this.#size : head;
    for (;;) {
      const readers: number[] = [];
      for (let r = this.#firstReader[writer] as number; r !== NONE; r = this.#nextReader[r] as number) readers.push(r);
      for (const reader of readers.reverse()) members.push(reader);
      const mutator = this.#consumer[writer] as number;
      if (mutator === NONE) return members;
      members.push(mutator);
      writer = mutator;
    }
  }

  /** Builds the violation, with the chain of mutators that forces the order of the two operations. */
  #tooEarly(head: number, earlier: number, later: number): UniqueFault {
    const members = this.#members(head);
    const between = members.slice(members.indexOf(earlier), members.indexOf(later) + 1);
    return { kind: 'too-early', earlier, later, chain: between.filter((i) => i !== earlier && !this.#isRead(i)) };
  }

  /**
   * Every kept operation outside the blocks depends on a cas cycle. Walks backward from one until an operation repeats.
   */
  #cycle(): readonly number[] {
    const inBlocks = new Set(
      Array.from({ length: this.#blocks.size }, (_, block) => this.#members(this.#blocks.head[block] as number)).flat(),
    );
    let at = NONE;
    for (let i = 0; i < this.#size && at === NONE; i++) if (this.#kept[i] === 1 && !inBlocks.has(i)) at = i;
    const path: number[] = [];
    while (!path.includes(at)) {
      path.push(at);
      at = this.accesses.source[at] as number;
    }
    return path.slice(path.indexOf(at)).reverse();
  }

  /** The value that an operation leaves in the register, or the initial one for NONE. */
  #valueAfter(op: number): number {
    if (op === NONE) return this.accesses.initial;
    return this.#isRead(op) ? this.#needs(op) : (this.accesses.makes[op] as number);
  }

  #ends(block: number): BlockEnds {
    const firstEnd = this.#blocks.firstEnd[block] as number;
    const lastBegin = this.#blocks.lastBegin[block] as number;
    const members = this.#members(this.#blocks.head[block] as number);
    const [from = 0, to = 0] = [members.indexOf(firstEnd), members.indexOf(lastBegin)].sort((a, b) => a - b);
    const first = members[Math.max(from, 0)] ?? NONE;
    const isSource = (i: number): boolean => this.#isRead(first) && this.accesses.source[first] === i;
    return {
      firstEnd,
      lastBegin,
      firstValue: this.#valueAfter(firstEnd),
      lastValue: this.#valueAfter(lastBegin),
      chain: members.filter((i, at) => !this.#isRead(i) && at <= to && (at >= from || isSource(i))),
    };
  }
}
