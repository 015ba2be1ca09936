import { firstPosition } from './operation-list.js';

/** A stretch of times or of event indices. Both ends belong to it. */
export type Span = readonly [from: number, to: number];

/** Finds the items whose spans touch a given one, without visiting the others. A night's run has 16,000 faults. */
export class SpanIndex<Item> {
  readonly #items: readonly Item[];
  /** The positions of the items in order of their starts. The other arrays follow this order. */
  readonly #order: readonly number[];
  readonly #starts: Float64Array;
  /** The latest end of an item and of all before it. */
  readonly #reach: Float64Array;
  /** A binary tree of the latest ends. Its root is at 1, and its second half has a leaf for each item. */
  readonly #tree: Float64Array;
  /** In the original order: the latest start of an item and all before it, and the earliest end of it and all after. */
  readonly #latestStarts: Float64Array;
  readonly #earliestEnds: Float64Array;
  /** The last result of `#startedBy`. Callers mostly ask in order of time. */
  #started = 0;

  constructor(items: readonly Item[], spanOf: (item: Item) => Span) {
    const spans = items.map((item) => spanOf(item));
    const startOf = (position: number): number => (spans[position] as Span)[0];
    // The difference of two infinite starts is NaN, which counts as a tie.
    const order = [...spans.keys()].sort((a, b) => startOf(a) - startOf(b));
    const ends = Float64Array.from(order, (position) => (spans[position] as Span)[1]);
    this.#items = items;
    this.#order = order;
    this.#starts = Float64Array.from(order, startOf);
    this.#reach = running(ends, Math.max);
    this.#tree = treeOfMaxima(ends);
    const startsInOrder = Float64Array.from(spans, ([from]) => from);
    const endsInOrder = Float64Array.from(spans, ([, to]) => to);
    this.#latestStarts = running(startsInOrder, Math.max);
    this.#earliestEnds = running(endsInOrder.reverse(), Math.min).reverse();
  }

  /** Whether any span touches the one given. Without `to`, whether any contains `from`. */
  any(from: number, to = from): boolean {
    const count = this.#startedBy(to);
    return count > 0 && (this.#reach[count - 1] as number) >= from;
  }

  /** The items whose spans touch the one given, in their original order. Without `to`, those that contain `from`. */
  touching(from: number, to = from): Item[] {
    const found: number[] = [];
    this.#search(from, to, (position) => {
      found.push(position);
      return false;
    });
    return found.sort((a, b) => a - b).map((position) => this.#items[position] as Item);
  }

  /** Whether an item whose span touches the one given passes a test. It stops at the first that does. */
  some(from: number, to: number, test: (item: Item) => boolean): boolean {
    return this.#search(from, to, (position) => test(this.#items[position] as Item));
  }

  /** The first item that starts after a point. */
  firstAfter(point: number): Item | undefined {
    const items = this.#items;
    return items[firstPosition(items.length, (position) => (this.#latestStarts[position] as number) > point)];
  }

  /** The last item that ends before a point. */
  lastBefore(point: number): Item | undefined {
    const items = this.#items;
    return items[firstPosition(items.length, (position) => (this.#earliestEnds[position] as number) >= point) - 1];
  }

  /** Passes the positions of the items that touch a span to a function, until that returns true. */
  #search(from: number, to: number, isDone: (position: number) => boolean): boolean {
    const count = this.#startedBy(to);
    const visit = (node: number, first: number, width: number): boolean => {
      if (first >= count || (this.#tree[node] as number) < from) return false;
      if (width === 1) return isDone(this.#order[first] as number);
      return visit(2 * node, first, width / 2) || visit(2 * node + 1, first + width / 2, width / 2);
    };
    return visit(1, 0, this.#tree.length / 2);
  }

  /** How many spans start at this point or before it. */
  #startedBy(point: number): number {
    const starts = this.#starts;
    const count = this.#started;
    const isAfterLast = count === 0 || (starts[count - 1] as number) <= point;
    const isBeforeNext = count === starts.length || (starts[count] as number) > point;
    if (!isAfterLast || !isBeforeNext) {
      this.#started = firstPosition(starts.length, (position) => (starts[position] as number) > point);
    }
    return this.#started;
  }
}

/** For each value, the one that `choose` prefers among it and all before it. */
function running(values: Float64Array, choose: (a: number, b: number) => number): Float64Array {
  let chosen = values[0] as number;
  return values.map((value) => (chosen = choose(chosen, value)));
}

function treeOfMaxima(values: Float64Array): Float64Array {
  let leaves = 1;
  while (leaves < values.length) leaves *= 2;
  const tree = new Float64Array(2 * leaves).fill(-Infinity);
  tree.set(values, leaves);
  for (let node = leaves - 1; node > 0; node--) {
    tree[node] = Math.max(tree[2 * node] as number, tree[2 * node + 1] as number);
  }
  return tree;
}
