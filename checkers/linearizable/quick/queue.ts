import { type ObjectHistory, type Quick, PENDING } from '../object-history.js';
import { elementsOf, type Elements } from './queue-elements.js';
import { outOfOrder, tooManyGone } from './queue-order.js';
import { argumentId, argumentOf, foundNothing, invalid, NONE, notApplicable, showOp, startsFilled } from './shared.js';
import { listOf, showValue } from '../../shared/words.js';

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
 * before it (see emptyWhileFilled). An element that entered after a moment g has its order deadline after g, because b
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
  if (startsFilled(initial)) return notApplicable('the queue is not empty initially');
  const elements = elementsOf(history);
  if ('kind' in elements) return elements;
  const order = fifo ? (outOfOrder(history, elements) ?? tooManyGone(history, elements)) : undefined;
  return order ?? emptyWhileFilled(history, elements) ?? { kind: 'valid' };
}

/**
 * Finds a dequeue that returned "empty" although the queue cannot have been empty at any time during it. The queue can
 * be empty at a moment g only if both of these hold:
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
function emptyWhileFilled(history: ObjectHistory, elements: Elements): Quick | undefined {
  if (elements.empties.length === 0) return undefined;
  const { positions, inv, ret } = history;
  const { inTo, outFrom, outTo, size, unknown } = elements;
  // Moment m lies between positions m and m + 1. These arrays hold the changes in how many elements are definitely
  // present, and in how many still need an indeterminate dequeue.
  const inside = new Int32Array(positions + 1);
  const owed = new Int32Array(positions + 1);
  for (let element = 0; element < size; element++) {
    const [from, to] = [inTo[element] as number, outFrom[element] as number];
    if (outTo[element] === PENDING) owed[from] = (owed[from] as number) + 1;
    else if (from < to) {
      inside[from] = (inside[from] as number) + 1;
      inside[to] = (inside[to] as number) - 1;
    }
  }
  for (const op of unknown) owed[inv[op] as number] = (owed[inv[op] as number] as number) - 1;
  const free = new Int32Array(positions + 1);
  for (let moment = 0, filled = 0, debt = 0; moment < positions; moment++) {
    filled += inside[moment] as number;
    debt += owed[moment] as number;
    free[moment + 1] = (free[moment] as number) + (filled === 0 && debt <= 0 ? 1 : 0);
  }
  const wrong = elements.empties.find((op) => free[ret[op] as number] === free[inv[op] as number]);
  return wrong === undefined ? undefined : explain(history, elements, wrong);
}

/**
 * Picks a few elements that keep the queue non-empty throughout an operation. For each moment, it picks either the
 * definitely present element that stays longest, or more elements than can have been taken.
 */
function explain(history: ObjectHistory, elements: Elements, empty: number): Quick {
  const { inTo, outFrom, outTo, enqueue, dequeue, unknown } = elements;
  const byStart = Array.from({ length: elements.size }, (_, element) => element).sort(
    (a, b) => (inTo[a] as number) - (inTo[b] as number),
  );
  const taken = byStart.filter((element) => outTo[element] !== PENDING);
  const left = byStart.filter((element) => outTo[element] === PENDING);
  const chosen: number[] = [];
  // The first `stays` elements of `left` are chosen. `begun` counts the indeterminate dequeues invoked so far.
  let [stays, begun] = [0, 0];
  let [next, best, covered] = [0, NONE, NONE];
  for (let moment = history.inv[empty] as number; moment < (history.ret[empty] as number); moment++) {
    while (begun < unknown.length && (history.inv[unknown[begun] as number] as number) <= moment) begun++;
    for (; next < taken.length && (inTo[taken[next] as number] as number) <= moment; next++) {
      const element = taken[next] as number;
      if (best === NONE || (outFrom[element] as number) > (outFrom[best] as number)) best = element;
    }
    if (covered > moment || stays > begun) continue;
    const more = left[begun];
    const enough = more !== undefined && (inTo[more] as number) <= moment;
    if (best !== NONE && (outFrom[best] as number) > moment && !(enough && begun === 0)) {
      chosen.push(best);
      covered = outFrom[best] as number;
    } else stays = begun + 1;
  }
  const named = [...left.slice(0, stays), ...chosen];
  const names = listOf(
    named.map((element) => showValue(history.values.value(argumentId(history, enqueue[element] as number)))),
  );
  const takers = stays > 1 ? '. The dequeues with an unknown outcome cannot have taken them all' : '';
  const operations = named.flatMap((element) => [enqueue[element] as number, dequeue[element] as number]);
  return invalid(
    'false-empty',
    foundNothing(history, empty, named.length, argumentOf(history, operations[0] as number)),
    `${showOp(history, empty)} found nothing, but the queue was never empty while it ran. It held ${names}${takers}.`,
    [...operations, ...unknown.slice(0, Math.max(0, stays - 1)), empty],
  );
}
