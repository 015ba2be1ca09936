import { coverOf } from './covering.js';
import type { Bounds } from './lifetimes.js';

/** Greater than any position. */
const NEVER = 2 ** 30 - 1;

/**
 * Checks whether the elements can enter and leave in stack order. Returns undefined if so, and otherwise a set of
 * elements that are impossible together.
 *
 * An element that is on the stack from p to q is an interval. A history is linearizable if instants can be chosen
 * within the bounds so that any two intervals are disjoint or nested. Elements are eliminated one by one without
 * changing the answer ("decrease and conquer" as in Lee and Mathur, OOPSLA 2025, but with our own choice of elements).
 * Removing an element clearly cannot break a linearization. The converse takes three steps:
 *
 * 1. If goesFrom < cameBy, p and q can be adjacent at one instant between the two, so the element can be eliminated.
 *    Every other element is definitely present throughout its non-empty zone, from cameBy to goesFrom.
 * 2. If no zone covers an instant t, each element can lie on one side of it: cameBy > t or goesFrom < t. Take a
 *    linearization of each side, and move any instants that lie beyond t to t, in the same order. They stay within
 *    their bounds (on the left, goesFrom < t and comesFrom < cameBy < t). So the two sides can be checked separately,
 *    and in the combined order the stack is empty at t, for all such t simultaneously.
 * 3. Suppose the zones of a piece cover everything from B, its least cameBy, to C, its greatest goesFrom, so that the
 *    stack is never empty in between. The bottom element after B entered before B, because the element with cameBy = B
 *    was already present at B, and it stays until after C. So some element must have comesFrom < B and goneBy > C, or
 *    else the piece is impossible. Such an element can be eliminated. Given a linearization of the others, push it just
 *    after its comesFrom, and move anything earlier to just after that push. The bounds allow this, since comesFrom < B
 *    <= every cameBy, and goesFrom > B. The other end is symmetric.
 *
 * Eliminating elements splits pieces, raises B and lowers C. Each element therefore passes "comesFrom < B" once and
 * "goneBy > C" once, and is eliminated when it has passed both. The result is a chain of zones that covers an
 * impossible piece, and is impossible by itself for the same reason. A tree over the elements, ordered by cameBy,
 * yields those that pass. Another tree counts the zones covering each gap between zone ends, and yields the gaps that
 * become uncovered. Each entry leaves its tree once, so the total time is O(n log n).
 */
export function impossibleNesting(bounds: Bounds): readonly number[] | undefined {
  const { comesFrom, cameBy, goneBy } = bounds;
  const { ends, elementAt, gapAfter } = zonesOf(bounds);
  const gaps = ends.length - 1;
  if (gaps < 1) return undefined;
  const early = new MinTree(valuesAt(elementAt, comesFrom, 1));
  const late = new MinTree(valuesAt(elementAt, goneBy, -1));
  const covers = new MinTree(coverage(elementAt, gapAfter));
  const passed = new Uint8Array(cameBy.length);
  const pieces: (readonly [number, number])[] = [];
  covers.focus(0, gaps - 1);
  split(covers, 0, gaps - 1, pieces);
  for (let piece = pieces.pop(); piece !== undefined; piece = pieces.pop()) {
    const [from, to] = piece;
    const out: number[] = [];
    early.focus(from, to);
    late.focus(from, to);
    covers.focus(from, to);
    early.takeBelow(ends[from] as number, from, to, out);
    late.takeBelow(-(ends[to + 1] as number), from, to, out);
    let removed = false;
    for (const at of out) {
      const element = elementAt[at] as number;
      passed[element] = (passed[element] as number) + 1;
      if (passed[element] !== 2) continue;
      removed = true;
      elementAt[at] = -1;
      covers.add(at, (gapAfter[element] as number) - 1, -1);
    }
    if (!removed) {
      return coverOf(
        bounds,
        elementAt.subarray(from, to + 1).filter((element) => element >= 0),
        ends[from] as number,
        ends[to + 1] as number,
      );
    }
    split(covers, from, to, pieces);
  }
  return undefined;
}

interface Zones {
  /** Positions at which zones begin or end, ascending. Gap g is between ends g and g + 1. */
  readonly ends: Int32Array;
  /** For each gap, the element whose zone begins there, or -1. */
  readonly elementAt: Int32Array;
  /** For each element, the first gap after its zone. */
  readonly gapAfter: Int32Array;
}

function zonesOf({ cameBy, goesFrom }: Bounds): Zones {
  let last = 0;
  for (let element = 0; element < goesFrom.length; element++) last = Math.max(last, goesFrom[element] as number);
  const index = new Int32Array(last + 1).fill(-1);
  for (let element = 0; element < cameBy.length; element++) {
    const from = cameBy[element] as number;
    const to = goesFrom[element] as number;
    if (from < to) index[from] = index[to] = 0;
  }
  let count = 0;
  for (let position = 0; position <= last; position++) if (index[position] === 0) index[position] = count++;
  const ends = new Int32Array(count);
  for (let position = 0; position <= last; position++)
    if ((index[position] as number) >= 0) ends[index[position] as number] = position;
  const elementAt = new Int32Array(Math.max(0, count - 1)).fill(-1);
  const gapAfter = new Int32Array(cameBy.length);
  for (let element = 0; element < cameBy.length; element++) {
    const from = cameBy[element] as number;
    const to = goesFrom[element] as number;
    if (from >= to) continue;
    elementAt[index[from] as number] = element;
    gapAfter[element] = index[to] as number;
  }
  return { ends, elementAt, gapAfter };
}

function valuesAt(elementAt: Int32Array, column: Int32Array, sign: number): Int32Array {
  const values = new Int32Array(elementAt.length);
  for (let gap = 0; gap < values.length; gap++) {
    const element = elementAt[gap] as number;
    values[gap] = element < 0 ? NEVER : sign * (column[element] as number);
  }
  return values;
}

/** Counts the zones that cover each gap. */
function coverage(elementAt: Int32Array, gapAfter: Int32Array): Int32Array {
  const covers = new Int32Array(elementAt.length + 1);
  for (let gap = 0; gap < elementAt.length; gap++) {
    const element = elementAt[gap] as number;
    if (element < 0) continue;
    covers[gap] = (covers[gap] as number) + 1;
    const after = gapAfter[element] as number;
    covers[after] = (covers[after] as number) - 1;
  }
  for (let gap = 1; gap < covers.length; gap++) covers[gap] = (covers[gap] as number) + (covers[gap - 1] as number);
  return covers.subarray(0, elementAt.length);
}

/** Removes the uncovered gaps in from..to, and adds the ranges between them to `pieces`. */
function split(covers: MinTree, from: number, to: number, pieces: (readonly [number, number])[]): void {
  const bare: number[] = [];
  covers.takeBelow(1, from, to, bare);
  let begin = from;
  for (const gap of bare) {
    if (begin < gap) pieces.push([begin, gap - 1]);
    begin = gap + 1;
  }
  if (begin <= to) pieces.push([begin, to]);
}

/** Marks a removed key. It is greater than any real value. */
const TAKEN = 2 ** 30;

/** An array of integers below 2^30 that supports adding to a range and removing small values, each in O(log n). */
class MinTree {
  readonly #leaves: number;
  /** The minimum of each subtree, excluding the additions pending in its ancestors. */
  readonly #least: Int32Array;
  /** The addition pending for each subtree. The node's own `least` already includes it. */
  readonly #plus: Int32Array;
  /** The subtree in focus: its root, its keys, and the additions pending above it. */
  #root = 1;
  #low = 0;
  #high = 0;
  #above = 0;

  constructor(values: Int32Array) {
    const leaves = (this.#leaves = 1 << Math.ceil(Math.log2(Math.max(1, values.length))));
    const least = (this.#least = new Int32Array(2 * leaves).fill(TAKEN));
    this.#plus = new Int32Array(leaves);
    least.set(values, leaves);
    for (let node = leaves - 1; node > 0; node--)
      least[node] = Math.min(least[2 * node] as number, least[2 * node + 1] as number);
  }

  /**
   * Confines the next calls to the smallest subtree with these keys, which saves most of the descent for a short range.
   * Its ancestors are not updated, so each later range must lie within this one or outside it.
   */
  focus(from: number, to: number): void {
    const height = 32 - Math.clz32(from ^ to);
    this.#root = (this.#leaves + from) >> height;
    this.#low = (from >> height) << height;
    this.#high = this.#low + (1 << height) - 1;
    this.#above = 0;
    for (let node = this.#root >> 1; node > 0; node >>= 1) this.#above += this.#plus[node] as number;
  }

  /** Adds to the values of the keys from `from` to `to`, both included. */
  add(from: number, to: number, delta: number): void {
    this.#add(this.#root, this.#low, this.#high, from, to, delta);
  }

  /** Removes the keys in from..to whose values are below the limit, and appends them to `out` in ascending order. */
  takeBelow(limit: number, from: number, to: number, out: number[]): void {
    this.#take(this.#root, this.#low, this.#high, from, to, limit - this.#above, out);
  }

  #add(node: number, low: number, high: number, from: number, to: number, delta: number): void {
    if (to < low || high < from) return;
    const inner = node < this.#leaves;
    if (from <= low && high <= to) {
      this.#least[node] = (this.#least[node] as number) + delta;
      if (inner) this.#plus[node] = (this.#plus[node] as number) + delta;
      return;
    }
    const middle = (low + high) >> 1;
    this.#add(2 * node, low, middle, from, to, delta);
    this.#add(2 * node + 1, middle + 1, high, from, to, delta);
    this.#update(node);
  }

  /** The ancestors' pending additions have already been subtracted from `limit`. */
  #take(node: number, low: number, high: number, from: number, to: number, limit: number, out: number[]): void {
    if (to < low || high < from || (this.#least[node] as number) >= limit) return;
    if (node >= this.#leaves) {
      this.#least[node] = TAKEN;
      out.push(low);
      return;
    }
    const middle = (low + high) >> 1;
    const rest = limit - (this.#plus[node] as number);
    this.#take(2 * node, low, middle, from, to, rest, out);
    this.#take(2 * node + 1, middle + 1, high, from, to, rest, out);
    this.#update(node);
  }

  #update(node: number): void {
    this.#least[node] =
      Math.min(this.#least[2 * node] as number, this.#least[2 * node + 1] as number) + (this.#plus[node] as number);
  }
}
