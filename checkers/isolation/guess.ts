import { positionsIn } from './chains.js';
import type { LevelGraph } from './level-graph.js';
import type { Pair } from './links.js';
import { NONE, nones } from './steps.js';

/** Up to this many chains of a key are sorted by insertion. They are nearly in order already. */
const FEW_CHAINS = 128;

/** A total order of each key's states, which follows the ranks of a level's graph. */
export class Guess {
  /** The keys that have open chains. */
  readonly keys: number[] = [];
  /** The open chains. Those of key k lie from `firstOpen[k]` to `firstOpen[k + 1] - 1`, in their guessed order. */
  readonly order: Int32Array;
  /** After `link`, for each chain: the number of states before it, and the chains before and after it, or NONE. */
  readonly #offset: Int32Array;
  #preceding: Int32Array = new Int32Array(0);
  #following: Int32Array = new Int32Array(0);
  #position: Int32Array = new Int32Array(0);
  readonly #level: LevelGraph;
  /** For each open chain, the node at which it opens. */
  readonly #opening: Int32Array;

  constructor(level: LevelGraph) {
    const { first, firstOpen } = level.chains;
    const { length } = first;
    this.#level = level;
    this.order = new Int32Array(length);
    this.#opening = new Int32Array(length);
    this.#offset = new Int32Array(length);
    for (let key = 0; key < level.history.keys; key++) if (firstOpen[key] !== firstOpen[key + 1]) this.keys.push(key);
    for (let chain = level.history.keys; chain < length; chain++) {
      this.order[chain] = chain;
      this.#opening[chain] = level.opening(chain);
    }
  }

  /** Sorts the open chains of a key by the ranks of their first states. */
  sort(key: number): void {
    const { order } = this;
    const { graph, chains } = this.#level;
    const { rank } = graph;
    const opening = this.#opening;
    const from = chains.firstOpen[key]!;
    const to = chains.firstOpen[key + 1]!;
    if (to - from > FEW_CHAINS) return this.#sortMany(order.subarray(from, to));
    for (let i = from + 1; i < to; i++) {
      const chain = order[i]!;
      const ownRank = rank[opening[chain]!]!;
      let at = i;
      for (; at > from && rank[opening[order[at - 1]!]!]! > ownRank; at--) order[at] = order[at - 1]!;
      order[at] = chain;
    }
  }

  /** The sort of plain arrays profits from an order that is nearly right. That of typed arrays does not. */
  #sortMany(chains: Int32Array): void {
    const { rank } = this.#level.graph;
    const opening = this.#opening;
    chains.set(Array.from(chains).sort((a, b) => rank[opening[a]!]! - rank[opening[b]!]!));
  }

  /** Notes the neighbors of each chain. The methods below speak of the order at that time. */
  link(): void {
    const { chains } = this.#level;
    const { firstOpen, length } = chains;
    if (this.#position.length === 0) this.#position = positionsIn(chains);
    this.#preceding = nones(length.length);
    this.#following = nones(length.length);
    for (const key of this.keys) {
      let earlier = key;
      for (let i = firstOpen[key]!; i < firstOpen[key + 1]!; i++) {
        const later = this.order[i]!;
        this.#offset[later] = this.#offset[earlier]! + length[earlier]!;
        this.#preceding[later] = earlier;
        this.#following[earlier] = later;
        earlier = later;
      }
    }
  }

  /** The open chain that begins with this state, paired with the chain before it. */
  pairBefore(state: number): Pair {
    const later = this.#level.chains.chainOf[state]!;
    return { earlier: this.#preceding[later]!, later };
  }

  /** The next state of the same key, or NONE. */
  stateAfter(state: number): number {
    const { next, chainOf, first } = this.#level.chains;
    if (next[state] !== NONE) return next[state]!;
    const nextChain = this.#following[chainOf[state]!]!;
    return nextChain === NONE ? NONE : first[nextChain]!;
  }

  /** Whether a state comes after another state of its key. */
  isLater(state: number, other: number): boolean {
    return this.#placeOf(state) > this.#placeOf(other);
  }

  #placeOf(state: number): number {
    return this.#offset[this.#level.chains.chainOf[state]!]! + this.#position[state]!;
  }
}
