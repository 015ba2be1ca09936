import { listOf } from '../../shared/words.js';
import type { ObjectHistory, Quick } from '../object-history.js';
import { filledFirst } from './filled-first.js';
import { elementsOf, EMPTY, STAYS, UNKNOWN, type Elements } from './queue-elements.js';
import { outOfOrder, tooManyGone } from './queue-order.js';
import { argumentOf, foundNothing, invalid, NONE, showElement, showOp, startsFilled } from './shared.js';

/**
 * Decides a FIFO queue with unique elements in O(n log n). It uses the bad patterns of Henzinger, Sezgin & Vafeiadis
 * (CONCUR 2013), extended to operations with unknown outcomes. An element enters within [inFrom, inTo] and leaves
 * within [outFrom, outTo]. Its enqueue and its dequeue, if known, tighten each other's bounds.
 *
 * *Order.* Write a <in b if inTo(a) < inFrom(b), and a <out b if outTo(a) < outFrom(b). A linearization orders the
 * elements in a way that extends both relations. Without empty dequeues, such an order is sufficient. Follow it,
 * enqueuing at the latest inFrom so far and dequeuing at the latest outFrom so far. Neither instant is past the
 * operation's own end, or else an earlier element would have to come later. Since inFrom <= outFrom, each element
 * enters before it leaves.
 *
 * Such an order exists unless some pair has a <in b and b <out a. To see this, take a shortest cycle in the two
 * relations. Both are transitive, so they alternate along it. Suppose a <in b <out c <in d are distinct steps. Because
 * <in is an interval order, either a <in d, which shortens the cycle, or c <in b, which forms a cycle of two with b
 * <out c.
 *
 * *Indeterminate dequeues.* Each may have taken an element that no dequeue returned, or may never have happened. If
 * such an element was enqueued before a dequeued element b, it must have left before b's dequeue ended. That is its
 * deadline, and it needs its own dequeue that began by then. The sorted deadlines are matched with the sorted
 * invocations, which succeeds if any matching does. This bounds each element's outFrom by the invocation of its
 * dequeue, so all pairs are in order.
 *
 * *Empty dequeues.* Each moment at which the queue must be empty is another deadline for all elements that entered
 * before it (see sweep). An element that entered after a moment g has its order deadline after g, because b
 * entered later still. So the elements due by g are those that entered before g. The elements due by an order deadline
 * d form, in order of entry, the longer of two prefixes: those due by order, and those due by the last empty moment
 * before d. By Hall's theorem, a complete matching exists if each deadline by itself leaves enough dequeues. Between
 * two empty moments lie the elements whose inTo is between them. Clipping their intervals there adds nothing to <in or
 * <out among them, and no element of an earlier stretch has to follow one of a later stretch. These conditions are
 * therefore individually necessary and jointly sufficient.
 */
export function fifoQuick(history: ObjectHistory, initial: unknown): Quick {
  return judge(history, initial, true);
}

/**
 * Decides a bag with unique elements in linear time, like fifoQuick but without the order conditions. Each element's
 * enqueue and dequeue go on the same side of every point at which the bag may have been empty. Nothing else relates two
 * elements.
 */
export function bagQuick(history: ObjectHistory, initial: unknown): Quick {
  return judge(history, initial, false);
}

function judge(history: ObjectHistory, initial: unknown, fifo: boolean): Quick {
  if (startsFilled(initial)) return filledFirst(history, initial, 'enqueue', (longer) => judge(longer, [], fifo));
  const elements = elementsOf(history);
  if ('kind' in elements) return elements;
  const { overtaken, overtaker, empty } = sweep(history, elements, fifo);
  if (overtaker !== NONE) return outOfOrder(history, elements, overtaken, overtaker);
  const lost = fifo ? tooManyGone(history, elements) : undefined;
  return lost ?? (empty === NONE ? { kind: 'valid' } : falseEmpty(history, elements, empty));
}

/** The violations that one pass finds, or NONE. */
interface Swept {
  readonly overtaken: number;
  readonly overtaker: number;
  readonly empty: number;
}

/**
 * Makes one chronological pass. Among the returned elements whose enqueue has ended, it tracks the one whose dequeue
 * begins last. No element enqueued from then on may leave before that. (If a dequeue ends before the enqueue of its
 * element, the element is gone by inTo and constrains nothing later.)
 *
 * The pass also finds the first dequeue that returned "empty" although the queue cannot have been empty at any time
 * during it. The queue can be empty at a moment g only if both of these hold:
 *
 * - No element with a known dequeue is definitely present (inTo < g < outFrom).
 * - At least as many indeterminate dequeues began before g as there are other elements with inTo < g.
 *
 * This is also sufficient, for any number of such moments at once. Put each element with inTo < g entirely before g
 * (its outFrom is also before g if its dequeue began before g), and all others entirely after. This respects any
 * required order of elements. If a goes after g and b before, then inFrom(b) <= inTo(b) < g < inTo(a) <= outTo(a) and
 * outFrom(b) < g < outTo(a), so a need neither enter nor leave first. The splits at different moments agree, because
 * all depend only on inTo. Finally, counting dequeues at each moment is enough by Hall's theorem, because the elements
 * due by an earlier moment are a subset of those due by a later one, and so are the dequeues that can take them.
 */
function sweep({ events, positions, inv, ret }: ObjectHistory, { part }: Elements, fifo: boolean): Swept {
  // The tracked element, and the position at which its dequeue begins.
  let staysLongest = NONE;
  let filledUntil = 0;
  // How many elements still need an indeterminate dequeue, and the last position after which the queue may be empty.
  let owed = 0;
  let lastFree = NONE;
  let empty = NONE;
  for (let position = 0; position < positions; position++) {
    const event = events[position] as number;
    const op = event >> 1;
    const role = part[op] as number;
    // The part of such an enqueue is the dequeue of its element.
    const isReturnedEnqueue = role >= 0;
    if ((event & 1) === 0) {
      const overtakes = fifo && isReturnedEnqueue && (ret[role] as number) < filledUntil;
      if (overtakes) return { overtaken: staysLongest, overtaker: op, empty };
      if (role === UNKNOWN) owed--;
    } else if (isReturnedEnqueue) {
      if ((inv[role] as number) > filledUntil) {
        staysLongest = op;
        filledUntil = inv[role] as number;
      }
    } else if (role === STAYS) {
      owed++;
    } else if (role === EMPTY) {
      const wasNeverEmpty = lastFree < (inv[op] as number);
      const isFirstSoFar = empty === NONE || op < empty;
      if (wasNeverEmpty && isFirstSoFar) empty = op;
    }
    const mayBeEmpty = filledUntil <= position && owed <= 0;
    if (mayBeEmpty) lastFree = position;
  }
  return { overtaken: NONE, overtaker: NONE, empty };
}

function falseEmpty(history: ObjectHistory, elements: Elements, empty: number): Quick {
  const { part, unknown } = elements;
  const { staying, returned } = elementsThroughout(history, elements, empty);
  const named = [...staying, ...returned];
  const names = listOf(named.map((element) => showElement(history, element)));
  const takers = staying.length > 1 ? '. The dequeues with an unknown outcome cannot have taken them all' : '';
  const operations = named.flatMap((element) => [element, part[element] as number]);
  return invalid(
    'false-empty',
    foundNothing(history, empty, named.length, argumentOf(history, operations[0] as number)),
    `${showOp(history, empty)} found nothing, but the queue was never empty while it ran. It held ${names}${takers}.`,
    [...operations, ...unknown.slice(0, Math.max(0, staying.length - 1)), empty],
  );
}

/**
 * Picks a few elements that keep the queue non-empty throughout an operation. For each moment, it picks either the
 * definitely present element that stays longest, or more elements than can have been taken.
 */
function elementsThroughout(
  { events, inv, ret }: ObjectHistory,
  { part }: Elements,
  empty: number,
): { readonly staying: readonly number[]; readonly returned: readonly number[] } {
  // The elements that have entered and are never returned, and how many of them are picked.
  const staying: number[] = [];
  let picked = 0;
  let unknownDequeues = 0;
  // As in `sweep`. The returned elements that are picked keep the queue filled up to `coveredUntil`.
  let staysLongest = NONE;
  let filledUntil = 0;
  const returned: number[] = [];
  let coveredUntil = NONE;
  for (let moment = 0; moment < (ret[empty] as number); moment++) {
    const event = events[moment] as number;
    const op = event >> 1;
    const role = part[op] as number;
    if (role === UNKNOWN) {
      unknownDequeues++;
    } else if ((event & 1) === 1) {
      if (role === STAYS) staying.push(op);
      const leavesLater = role >= 0 && (inv[role] as number) > filledUntil;
      if (leavesLater) {
        staysLongest = op;
        filledUntil = inv[role] as number;
      }
    }
    const isCovered = coveredUntil > moment || picked > unknownDequeues;
    if (moment < (inv[empty] as number) || isCovered) continue;
    const oneStayingIsEnough = staying.length > 0 && unknownDequeues === 0;
    if (filledUntil > moment && !oneStayingIsEnough) {
      returned.push(staysLongest);
      coveredUntil = filledUntil;
    } else {
      picked = unknownDequeues + 1;
    }
  }
  return { staying: staying.slice(0, picked), returned };
}
