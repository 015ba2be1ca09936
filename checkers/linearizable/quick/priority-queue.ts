import { isNumber, valueOf, wholeNumber } from '../../../src/internal.js';
import { countBelow } from '../../shared/sorted.js';
import { listOf } from '../../shared/words.js';
import type { ObjectHistory, Quick } from '../object-history.js';
import { Covering, coverOf } from './covering.js';
import {
  lifetimesOf,
  nameElement,
  notEmptyBrief,
  operationsOf,
  violation,
  type Lifetimes,
  type Refusal,
  type Words,
} from './lifetimes.js';
import { deadlines, decide, NOTHING } from './open-removals.js';
import { about, elementsIn, notApplicable } from './shared.js';

const WORDS: Words = { insert: 'insert', inserted: 'inserted', remove: 'extract-min', removed: 'extracted' };

/** Returns an element's priority, which is the number itself or the first item of a pair, or else undefined. */
export function priorityOf(element: unknown): number | bigint | undefined {
  const priority: unknown = Array.isArray(element) && element.length === 2 ? element[0] : element;
  return isNumber(priority) ? (wholeNumber(priority) ?? (Number.isFinite(priority) ? priority : undefined)) : undefined;
}

/**
 * Decides a priority queue with unique elements in O(n log n), except for some histories with indeterminate extractions
 * (see `decide`). Priorities may be equal.
 *
 * An element is definitely present in its zone, which runs from cameBy to goesFrom if that is later. An element v is
 * extracted at an instant t when nothing smaller is present, so the zones of the smaller elements must leave a gap
 * uncovered between v's goesFrom and goneBy. If they do so for every v, the history is linearizable.
 *
 * To prove this, add the elements to a linearization in order of priority. Let v be the greatest, and let t lie in such
 * a gap. Each smaller w either has cameBy > t and belongs to the right of t, or has goesFrom < t and belongs to the
 * left. Move the instants on the wrong side to t, preserving their order, with the left side first. The bounds allow
 * this, since comesFrom <= goesFrom < t on the left and t < cameBy <= goneBy on the right. Elements equal to v do not
 * move.
 *
 * Every extraction stays legal. An element moved to the left enters and leaves before t, and the elements on the left
 * now coexist with fewer others. The same holds on the right, where an element moved from the left of t enters later
 * than it did, and the extractions keep their order. Now nothing smaller than v is present at t. So v leaves at t and
 * enters earlier (just before t if necessary, since comesFrom <= goesFrom < t). As the greatest element, it blocks no
 * other extraction.
 *
 * An empty extraction is treated as extracting an element greater than all others, which enters and leaves at the same
 * instant.
 */
export function quickPriorityQueue(history: ObjectHistory, initial: unknown): Quick {
  const lifetimes = lifetimesOf(history, initial, WORDS);
  if ('kind' in lifetimes) return lifetimes;
  const priorities = prioritiesOf(history, lifetimes, elementsIn(initial));
  if (priorities === undefined) return notApplicable('an element has no priority');
  const order = ascending(priorities);
  return decide(history, lifetimes, {
    words: WORDS,
    judge: (some) => judge(history, some, priorities, order),
    before: (elements, sure) => smaller(history, lifetimes, priorities, order, elements, sure),
  });
}

/** Returns the priority of each element, or undefined if one has none. */
function prioritiesOf(
  { argument, argument2, values }: ObjectHistory,
  { count, insert }: Lifetimes,
  initialElements: readonly unknown[],
): Float64Array | undefined {
  const priorities = new Array<number | bigint>(count);
  for (let element = 0; element < count; element++) {
    const op = insert[element] as number;
    // The initial elements come first and are never omitted, so their indexes match.
    const priority = priorityOf(
      op < 0 ? initialElements[element] : valueOf(values, argument[op] as number, argument2[op] as number),
    );
    if (priority === undefined) return undefined;
    priorities[element] = priority;
  }
  return doublesOf(priorities);
}

/** Converts numbers to doubles that sort the same way, using ranks if any of them is a bigint. */
function doublesOf(numbers: readonly (number | bigint)[]): Float64Array {
  if (numbers.every((number) => typeof number === 'number')) return Float64Array.from(numbers);
  const distinct = [...new Set(numbers)].sort((a, b) => (a < b ? -1 : 1));
  const ranks = new Map(distinct.map((number, rank) => [number, rank]));
  return Float64Array.from(numbers, (number) => ranks.get(number) ?? NaN);
}

/** Sorts the elements by priority. Looking up ranks in the sorted priorities is twice as fast as using a comparator. */
function ascending(priorities: Float64Array): Uint32Array {
  const sorted = Float64Array.from(priorities).sort();
  const used = new Uint32Array(priorities.length);
  const order = new Uint32Array(priorities.length);
  for (let element = 0; element < priorities.length; element++) {
    const below = countBelow(sorted, priorities[element] as number);
    const rank = below + (used[below] as number);
    used[below] = (used[below] as number) + 1;
    order[rank] = element;
  }
  return order;
}

function judge(
  history: ObjectHistory,
  lifetimes: Lifetimes,
  priorities: Float64Array,
  order: Uint32Array,
): (() => Refusal) | undefined {
  const { count, cameBy, goesFrom, goneBy, start, end, empties } = lifetimes;
  const covering = new Covering(end + 1);
  let covered = 0;
  for (const element of order) {
    for (; priorities[order[covered] as number] !== priorities[element]; covered++) {
      const less = order[covered] as number;
      covering.cover(cameBy[less] as number, goesFrom[less] as number);
    }
    const from = goesFrom[element] as number;
    const to = goneBy[element] as number;
    if (covering.covered(from, to))
      return () => notLeast(history, lifetimes, element, coverOf(lifetimes, order.subarray(0, covered), from, to));
  }
  for (; covered < count; covered++)
    covering.cover(cameBy[order[covered] as number] as number, goesFrom[order[covered] as number] as number);
  for (const extraction of empties) {
    const from = start + (history.inv[extraction] as number);
    const to = start + (history.ret[extraction] as number);
    if (covering.covered(from, to))
      return () => notEmpty(history, lifetimes, extraction, coverOf(lifetimes, order, from, to));
  }
  return undefined;
}

/**
 * Finds each element's deadline. It must be gone before any greater element that is extracted after it entered, and the
 * earliest of these counts. Without `sure`, it is enough that its insertion had begun.
 */
function smaller(
  history: ObjectHistory,
  lifetimes: Lifetimes,
  priorities: Float64Array,
  order: Uint32Array,
  elements: readonly number[],
  sure: boolean,
): Int32Array {
  const { count, remove, comesFrom, cameBy, goesFrom, goneBy } = lifetimes;
  const places = new Int32Array(count);
  for (const [at, element] of elements.entries()) places[element] = at;
  const least = deadlines(history, lifetimes);
  const before = new Int32Array(elements.length);
  for (let i = count - 1, greater = count - 1; i >= 0; i--) {
    const element = order[i] as number;
    if ((remove[element] as number) >= 0) continue;
    for (; priorities[order[greater] as number] !== priorities[element]; greater--) {
      const other = order[greater] as number;
      if ((remove[other] as number) >= 0) least.put(goesFrom[other] as number, goneBy[other] as number, other);
    }
    before[places[element] as number] = least.leastAbove((sure ? cameBy : comesFrom)[element] as number, NOTHING);
  }
  return before;
}

function notLeast(history: ObjectHistory, lifetimes: Lifetimes, element: number, there: readonly number[]): Refusal {
  const insert = lifetimes.insert[element] as number;
  const remove = lifetimes.remove[element] as number;
  const lost = there.some((other) => (lifetimes.remove[other] as number) < 0);
  const [name, value] = nameElement(history, lifetimes, there[0] as number);
  const smaller =
    there.length === 1
      ? `${name} was smaller and still there`
      : `${name} or another smaller element was there all along`;
  const operations = [remove, ...operationsOf(lifetimes, there), insert];
  return violation(
    history,
    lost ? 'lost-element' : 'not-least',
    about(history, remove, `{node} {did}, although ${smaller}.`, value),
    operations,
    ([text, ...texts]) =>
      `${text} did not return the smallest element. A smaller one was present throughout: ` +
      `${listOf(texts.filter((other) => other !== ''))}.`,
  );
}

function notEmpty(history: ObjectHistory, lifetimes: Lifetimes, extraction: number, there: readonly number[]): Refusal {
  return violation(
    history,
    'not-empty',
    notEmptyBrief(history, lifetimes, extraction, there),
    [extraction, ...operationsOf(lifetimes, there)],
    ([text, ...texts]) => `${text} found nothing, but the queue was never empty while it ran: ${listOf(texts)}.`,
  );
}
