import { UNWRITTEN, type Accesses } from './accesses.js';
import { PENDING, type ObjectHistory } from './object-history.js';
import { NONE } from './quick/shared.js';

/** Blocks are numbered from 1, in the order of their first completions. The first is that of the initial value. */
const INITIAL = 1;
/** Marks the operations whose block is being looked for. */
const SOUGHT = -1;

/**
 * Grows the blocks of unique.ts one completion at a time, so a single pass decides a register and finds its first
 * impossible event. As there, f is the earliest completion of a block and s its latest invocation.
 *
 * Two blocks with f(A) < f(B) must each precede the other if and only if f(B) < s(A) and f(A) < s(B). So whenever s(A)
 * passes f(B), it is enough to limit s(B) to f(A). Two blocks that both pass f(B) conflict with each other, so until
 * the first violation no block is passed twice, and the time is linear.
 */
export class Zones {
  readonly #accesses: Accesses;
  // Indexed by operation, with the initial value at the end. Both are 0 until they are known.
  #block = new Int32Array(0);
  /** The position at which a cas is known to have replaced the operation's value. */
  #replaced = new Int32Array(0);
  // Indexed by block.
  #f = new Int32Array(0);
  #s = new Int32Array(0);
  #limit = new Int32Array(0);
  /** The last block whose f it has passed, or itself. */
  #passed = new Int32Array(0);
  #blocks = 0;
  /** The blocks that are impossible by themselves. */
  #broken: number[] = [];

  /** Each method expects that `accesses` has loaded the history. */
  constructor(accesses: Accesses) {
    this.#accesses = accesses;
  }

  /** The position of the first completion that no order gets past, or NONE if the history is linearizable. */
  firstImpossible(history: ObjectHistory): number {
    const { events, positions, inv } = history;
    this.#clear(history.size);
    for (let position = 0; position < positions; position++) {
      const event = events[position] as number;
      if ((event & 1) === 0) continue;
      if (!this.#fits(this.#add(inv, event >> 1, position)) || this.#broken.length > 0) return position;
    }
    return NONE;
  }

  /**
   * The operations of all blocks that are impossible by themselves or may lie on a cycle of blocks that must precede
   * each other. A block with f < s occupies that span. Overlapping spans form a region, together with the blocks that
   * lie inside it. Real time puts the regions and all other blocks in a row, so no cycle leaves a region.
   *
   * With `intoWrites`, only the invocations of mutators order the blocks. At most the first `most` blocks are listed.
   */
  tangled(history: ObjectHistory, intoWrites = false, most = Infinity): readonly number[] {
    const { events, positions, inv, size } = history;
    this.#clear(size);
    for (let position = 0; position < positions; position++)
      if (((events[position] as number) & 1) === 1) this.#add(inv, (events[position] as number) >> 1, position);
    if (intoWrites) {
      this.#s.fill(NONE, 0, this.#blocks + 1);
      for (let op = 0; op < size; op++)
        if (this.#accesses.makes[op] !== NONE) this.#s[this.#block[op] as number] = inv[op] as number;
    }
    const tangled = new Set(this.#broken.slice(0, most));
    let [first, end] = [INITIAL, NONE];
    for (let block = INITIAL; block <= this.#blocks && tangled.size < most; block++) {
      const [f, s] = [this.#f[block] as number, this.#s[block] as number];
      if (f >= end) first = block;
      else if (s > (this.#f[first] as number)) tangled.add(first).add(block);
      end = Math.max(end, s);
    }
    const found: number[] = [];
    if (tangled.size > 0) for (let op = 0; op < size; op++) if (tangled.has(this.#block[op] as number)) found.push(op);
    return found;
  }

  #clear(size: number): void {
    const { length } = this.#block;
    if (length < size + 2) {
      const column = (): Int32Array<ArrayBuffer> => new Int32Array(size + 2 + length);
      [this.#block, this.#replaced, this.#f, this.#s] = [column(), column(), column(), column()];
      [this.#limit, this.#passed] = [column(), column()];
    }
    this.#block.fill(0, 0, size);
    this.#replaced.fill(0, 0, size + 1);
    this.#blocks = 0;
    if (this.#broken.length > 0) this.#broken = [];
    this.#block[size] = this.#open(NONE);
  }

  #open(f: number): number {
    const block = ++this.#blocks;
    this.#f[block] = f;
    this.#s[block] = NONE;
    this.#limit[block] = PENDING;
    return (this.#passed[block] = block);
  }

  /** Adds an operation that has just ended and the open ones whose values it needs to a block, and returns that. */
  #add(inv: Int32Array, op: number, now: number): number {
    const { source, makes } = this.#accesses;
    const blocks = this.#block;
    let isPossible = true;
    let latest = NONE;
    let at = op;
    while (at >= 0 && blocks[at] === 0) {
      blocks[at] = SOUGHT;
      const begun = inv[at] as number;
      const from = source[at] as number;
      if (begun > latest) latest = begun;
      if (from >= 0) {
        const replaced = this.#replaced[from] as number;
        if (replaced !== 0) isPossible &&= makes[at] === NONE && begun < replaced;
        else if (makes[at] !== NONE) this.#replaced[from] = now;
      }
      at = from;
    }
    const known = at < 0 ? 0 : (blocks[at] as number);
    const block = known > 0 ? known : this.#open(now);
    if (!isPossible || at === UNWRITTEN || known === SOUGHT || latest > now) this.#broken.push(block);
    for (at = op; at >= 0 && blocks[at] === SOUGHT; at = source[at] as number) blocks[at] = block;
    if (latest > (this.#s[block] as number)) this.#s[block] = latest;
    return block;
  }

  /** Whether a block that may have grown is still in conflict with no other. */
  #fits(block: number): boolean {
    const f = this.#f[block] as number;
    const s = this.#s[block] as number;
    let next = (this.#passed[block] as number) + 1;
    for (; next <= this.#blocks && (this.#f[next] as number) < s; next++) {
      if ((this.#s[next] as number) > f) return false;
      this.#limit[next] = f;
    }
    this.#passed[block] = next - 1;
    return s < (this.#limit[block] as number);
  }
}
