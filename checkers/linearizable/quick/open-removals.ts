import { plural } from '../../../src/internal.js';
import { listOf } from '../../shared/words.js';
import type { ObjectHistory, Quick } from '../object-history.js';
import { nameElement, operationsOf, violation, type Lifetimes, type Refusal, type Words } from './lifetimes.js';
import { about, notApplicable } from './shared.js';

/** A container's rules for elements that no removal returned. */
export interface Container {
  readonly words: Words;
  /** Checks the lifetimes, ignoring indeterminate removals. On a violation, returns a function that explains it. */
  readonly judge: (lifetimes: Lifetimes) => (() => Refusal) | undefined;
  /**
   * Finds the deadline by which each element must have left, assuming that it was present from its insertion. A
   * deadline is another element (its removal), an empty removal encoded by emptyRemoval, or NOTHING. With `sure`, the
   * deadlines hold in every linearization. Otherwise they are guesses.
   */
  readonly before: (elements: readonly number[], sure: boolean) => Int32Array;
}

export const NOTHING = -1;

/** Encodes an empty removal as a number that cannot be an element index. */
function emptyRemoval(op: number): number {
  return -2 - op;
}

/**
 * Decides a history that may contain indeterminate removals. Each may have taken nothing or, after it began, any one
 * element that no removal returned.
 *
 * - If the history is valid without them, it is valid.
 * - If at some point more elements must be gone than such removals have begun, it is invalid.
 * - Assign each removal an element, which may then leave after the removal begins, or never. If this makes the history
 *   valid, it is valid. A removal that began earlier permits more, so it gets the element with the earlier deadline.
 *   Deadlines are not always clear, so two orders are tried.
 * - If the history is invalid even when all such elements may leave once the first removal has begun, it is invalid. In
 *   any linearization they either leave after that point or stay until the end.
 * - Otherwise the search decides.
 */
export function decide(history: ObjectHistory, lifetimes: Lifetimes, container: Container): Quick {
  const found = container.judge(lifetimes);
  if (found === undefined) return { kind: 'valid' };
  if (lifetimes.open.length === 0) return found();
  const left = [...lifetimes.remove.keys()].filter((element) => (lifetimes.remove[element] as number) < 0);
  for (const sure of [true, false]) {
    const assignment = assign(history, lifetimes, left, container.before(left, sure));
    if (sure && assignment.tooMany !== undefined)
      return tooMany(history, lifetimes, assignment.tooMany, container.words);
    if (container.judge(assignment.lifetimes) === undefined) return { kind: 'valid' };
  }
  const first = beganAt(history, lifetimes, 0);
  const goesFrom = Int32Array.from(lifetimes.goesFrom);
  for (const element of left) goesFrom[element] = Math.max(first, lifetimes.comesFrom[element] as number);
  return (
    container.judge({ ...lifetimes, goesFrom })?.() ??
    notApplicable(`a ${container.words.remove} of unknown outcome may have taken an element`)
  );
}

/** Creates a lookup table for `before` that holds the empty removals, keyed by invocation. */
export function deadlines({ inv, ret }: ObjectHistory, { start, end, empties }: Lifetimes): SuffixMin {
  const least = new SuffixMin(end + 1);
  for (const op of empties) least.put(start + (inv[op] as number), start + (ret[op] as number), emptyRemoval(op));
  return least;
}

interface TooMany {
  readonly elements: readonly number[];
  readonly before: readonly number[];
  readonly removals: readonly number[];
}

/**
 * Assigns the earliest removals to the elements with the earliest deadlines, breaking ties by latest insertion. Also
 * reports if too many elements must be gone by some point.
 */
function assign(
  history: ObjectHistory,
  lifetimes: Lifetimes,
  left: readonly number[],
  before: Int32Array,
): { readonly lifetimes: Lifetimes; readonly tooMany?: TooMany } {
  const { goneBy, cameBy, comesFrom, start, end, open } = lifetimes;
  const limit = (at: number): number => {
    const by = before[at] as number;
    if (by === NOTHING) return end + 1;
    const isElement = by >= 0;
    return isElement ? (goneBy[by] as number) : start + (history.ret[-2 - by] as number);
  };
  const limits = Int32Array.from(left, (_, at) => limit(at));
  const order = [...left.keys()].sort(
    (a, b) =>
      (limits[a] as number) - (limits[b] as number) ||
      (cameBy[left[b] as number] as number) - (cameBy[left[a] as number] as number),
  );
  const goesFrom = Int32Array.from(lifetimes.goesFrom);
  for (const [i, at] of order.entries()) {
    const element = left[at] as number;
    const began = i < open.length ? beganAt(history, lifetimes, i) : end;
    if (limits[at] !== end + 1 && began > (limits[at] as number)) {
      const those = order.slice(0, i + 1);
      return {
        lifetimes,
        tooMany: {
          elements: those.map((one) => left[one] as number),
          before: those.map((one) => before[one] as number),
          removals: open.slice(0, i),
        },
      };
    }
    goesFrom[element] = Math.max(began, comesFrom[element] as number);
  }
  return { lifetimes: { ...lifetimes, goesFrom } };
}

function beganAt({ inv }: ObjectHistory, { start, open }: Lifetimes, i: number): number {
  return start + (inv[open[i] as number] as number);
}

function tooMany(
  history: ObjectHistory,
  lifetimes: Lifetimes,
  { elements, before, removals }: TooMany,
  { remove, removed }: Words,
): Refusal {
  const without: Lifetimes = { ...lifetimes, open: [] };
  const lost = operationsOf(without, elements);
  const seen = [...new Set(before)].flatMap((by) => (by >= 0 ? operationsOf(without, [by]) : [-2 - by]));
  const operations = [...lost, ...seen, ...removals];
  const [name, value] = nameElement(history, lifetimes, elements.at(-1) as number);
  const gone = elements.length === 1 ? `${name} was gone` : `{1} elements, including ${name}, were gone`;
  const takers = removals.length === 0 ? 'it had not been' : 'at most {2} had been';
  const brief = about(
    history,
    seen.at(-1) as number,
    `{node} answered as if ${gone} {from key}, but ${takers} ${removed}.`,
    value,
    elements.length,
    removals.length,
  );
  return violation(history, 'lost-element', brief, operations, (texts) => {
    const parts = [
      texts.slice(0, lost.length),
      texts.slice(lost.length, lost.length + seen.length),
      texts.slice(lost.length + seen.length),
    ].map((part) => listOf(part));
    const subject = elements.length === 1 ? 'An element was' : `${elements.length} elements were`;
    const unknown = `${remove} of unknown outcome`;
    const begun =
      removals.length === 0
        ? `No ${unknown} had begun by then`
        : `Only ${plural(removals.length, unknown, `${remove} operations of unknown outcome`)} ` +
          `had begun by then: ${parts[2]}`;
    const evidence = `${parts[0]}. The loss shows in ${parts[1]}`;
    return `${subject} lost without being ${removed}: ${evidence}. ${begun}.`;
  });
}

/** Stores values at integer keys and finds the minimum above a key, each in O(log n). */
class SuffixMin {
  readonly #keys: number;
  /** A Fenwick tree over the reversed keys. Each node holds the minimum value and its owner. */
  readonly #value: Int32Array;
  readonly #who: Int32Array;

  /** Keys are from 0 to `keys` - 1. */
  constructor(keys: number) {
    this.#keys = keys;
    this.#value = new Int32Array(keys + 1).fill(2 ** 31 - 1);
    this.#who = new Int32Array(keys + 1);
  }

  put(key: number, value: number, who: number): void {
    for (let node = this.#keys - key; node <= this.#keys; node += node & -node) {
      if ((this.#value[node] as number) <= value) continue;
      this.#value[node] = value;
      this.#who[node] = who;
    }
  }

  /** Returns the owner of the smallest value at a key above `key`, or `otherwise` if there is none. */
  leastAbove(key: number, otherwise: number): number {
    let value = 2 ** 31 - 1;
    let who = otherwise;
    for (let node = this.#keys - key - 1; node > 0; node -= node & -node) {
      if ((this.#value[node] as number) >= value) continue;
      value = this.#value[node] as number;
      who = this.#who[node] as number;
    }
    return who;
  }
}
