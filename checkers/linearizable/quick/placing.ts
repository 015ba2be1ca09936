import type { Digraph } from '../../shared/digraph.js';
import type { Block, Bounds } from './register-blocks.js';
import { NONE } from './shared.js';

/** The attempt is abandoned after swaps have visited this many nodes. */
const MAX_EFFORT = 20_000_000;

/**
 * Whether register transactions have an order that satisfies the graph and never overlaps two blocks of one register.
 * Returns undefined if deciding takes too long. The node with the earliest deadline is placed first. At a dead end, two
 * blocks of one register are swapped. If that fails too, their original order is forced.
 */
export function hasOrder(
  graph: Digraph,
  registers: readonly (readonly Block[])[],
  { before }: Bounds,
): boolean | undefined {
  return new Placing(graph, registers, before).succeeds();
}

/** A block with its register. */
interface Owned extends Block {
  readonly register: number;
}

/** Two blocks of one register, in the order chosen for them. */
interface Pair {
  readonly first: Owned;
  readonly second: Owned;
  /** Whether the order is a guess, rather than implied by the earlier pairs. */
  readonly guessed: boolean;
}

class Placing {
  /** The successors and predecessors of each node. More are added as blocks are ordered. */
  readonly #after: readonly number[][];
  readonly #prior: readonly number[][];
  readonly #deadline: Int32Array;
  /** Each node's number of unplaced predecessors, and its position or NONE. */
  readonly #waits: Int32Array;
  readonly #place: Int32Array;
  readonly #placed: number[] = [];
  /** The blocks that each node begins, and the block that it ends. */
  readonly #begins = new Map<number, Owned[]>();
  readonly #ends = new Map<number, Owned>();
  /** The open block of each register. */
  readonly #there: (Owned | undefined)[] = [];
  readonly #ready: number[] = [];
  /** Starts of blocks that wait only for their registers to become free. */
  readonly #open = new Set<number>();
  readonly #pairs: Pair[] = [];
  #effort = 0;

  constructor(graph: Digraph, registers: readonly (readonly Block[])[], deadline: Int32Array) {
    this.#after = Array.from({ length: graph.nodes }, () => []);
    this.#prior = Array.from({ length: graph.nodes }, () => []);
    this.#deadline = deadline;
    this.#waits = new Int32Array(graph.nodes);
    this.#place = new Int32Array(graph.nodes).fill(NONE);
    for (const [register, blocks] of registers.entries()) for (const block of blocks) this.#own({ ...block, register });
    for (let edge = 0; edge < graph.edges; edge++) this.#demand(graph.from(edge), graph.to(edge));
    for (let node = 0; node < graph.nodes; node++) if (this.#waits[node] === 0) this.#offer(node);
  }

  succeeds(): boolean | undefined {
    while (this.#effort < MAX_EFFORT) {
      for (let node = this.#ready.pop(); node !== undefined; node = this.#ready.pop()) this.#put(node);
      if (this.#placed.length === this.#waits.length) return true;
      const next = this.#mostUrgent();
      if (next !== undefined) {
        this.#open.delete(next);
        this.#put(next);
        continue;
      }
      const pair = this.#nextPair() ?? this.#opposite();
      if (pair === undefined) return false;
      this.#exchange(pair);
    }
    return undefined;
  }

  #own(block: Owned): void {
    if (block.head === NONE) return;
    this.#ends.set(block.end, block);
    const begun = this.#begins.get(block.head);
    if (begun === undefined) this.#begins.set(block.head, [block]);
    else begun.push(block);
  }

  #demand(from: number, to: number): void {
    this.#after[from]?.push(to);
    this.#prior[to]?.push(from);
    if (this.#place[from] === NONE) this.#waits[to]!++;
  }

  #mostUrgent(): number | undefined {
    let best: number | undefined;
    for (const node of this.#open) {
      if (best !== undefined && (this.#deadline[node] as number) >= (this.#deadline[best] as number)) continue;
      if (this.#begins.get(node)?.every(({ register }) => this.#there[register] === undefined) === true) best = node;
    }
    return best;
  }

  /**
   * Picks a waiting block to move ahead of its register's open block. The move is forced if the open block cannot end
   * without it, and is a guess otherwise. Returns undefined if nothing waits for a register, which means that the
   * constraints form a cycle.
   */
  #nextPair(): Pair | undefined {
    let guess: Pair | undefined;
    const needs = new Map<Owned, ReadonlySet<number>>();
    for (const node of this.#open) {
      for (const first of this.#begins.get(node) ?? []) {
        const second = this.#there[first.register];
        if (second === undefined) continue;
        const needed = needs.get(second) ?? this.#unplacedBefore(second.end);
        needs.set(second, needed);
        if (needed.has(node)) return { first, second, guessed: false };
        if (guess === undefined || (this.#place[second.head] as number) > (this.#place[guess.second.head] as number))
          guess = { first, second, guessed: true };
      }
    }
    return guess;
  }

  /** Undoes the last guess and its consequences, and returns the opposite order. Undefined if no guess is left. */
  #opposite(): Pair | undefined {
    for (let pair = this.#pairs.pop(); pair !== undefined; pair = this.#pairs.pop()) {
      const { first, second, guessed } = pair;
      this.#after[first.end]?.pop();
      this.#prior[second.head]?.pop();
      if (this.#place[first.end] === NONE && --this.#waits[second.head]! === 0) this.#offer(second.head);
      if (guessed) return { first: second, second: first, guessed: false };
    }
    return undefined;
  }

  #unplacedBefore(node: number): ReadonlySet<number> {
    const found = new Set([node]);
    for (const at of found)
      for (const prior of this.#prior[at] as readonly number[]) if (this.#place[prior] === NONE) found.add(prior);
    this.#effort += found.size;
    return found;
  }

  #exchange(pair: Pair): void {
    const { first, second } = pair;
    const place = this.#place[second.head] as number;
    const taken = place === NONE ? [] : this.#placed.splice(place);
    this.#effort += 1 + taken.length;
    for (const node of taken.toReversed()) this.#takeBack(node);
    this.#pairs.push(pair);
    this.#demand(first.end, second.head);
    if (this.#waits[second.head] !== 0) this.#open.delete(second.head);
    for (const node of taken) if (this.#waits[node] === 0) this.#offer(node);
  }

  #put(node: number): void {
    this.#place[node] = this.#placed.push(node) - 1;
    for (const block of this.#begins.get(node) ?? []) this.#there[block.register] = block;
    const ended = this.#ends.get(node);
    if (ended !== undefined) this.#there[ended.register] = undefined;
    for (const next of this.#after[node] as readonly number[]) if (--this.#waits[next]! === 0) this.#offer(next);
  }

  #takeBack(node: number): void {
    this.#place[node] = NONE;
    for (const next of this.#after[node] as readonly number[]) if (this.#waits[next]!++ === 0) this.#open.delete(next);
    for (const { register } of this.#begins.get(node) ?? []) this.#there[register] = undefined;
    const ended = this.#ends.get(node);
    if (ended !== undefined) this.#there[ended.register] = ended;
  }

  #offer(node: number): void {
    if (this.#begins.has(node)) this.#open.add(node);
    else this.#ready.push(node);
  }
}
