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
  let latest = NONE;
  let filledUntil = 0;
  // How many elements still need an indeterminate dequeue, and the last position after which the queue may be empty.
  let owed = 0;
  let lastFree = NONE;
  let empty = NONE;
  for (let position = 0; position < positions; position++) {
    const event = events[position] as number;
    const op = event >> 1;
    const its = part[op] as number;
    if ((event & 1) === 0) {
      if (its === UNKNOWN) owed--;
      else if (fifo && its >= 0 && (ret[its] as number) < filledUntil)
        return { overtaken: latest, overtaker: op, empty };
    } else if (its >= 0) {
      if ((inv[its] as number) > filledUntil) {
        latest = op;
        filledUntil = inv[its] as number;
      }
    } else if (its === STAYS) owed++;
    else if (its === EMPTY && lastFree < (inv[op] as number) && (empty === NONE || op < empty)) empty = op;
    if (filledUntil <= position && owed <= 0) lastFree = position;
  }
  return { overtaken: NONE, overtaker: NONE, empty };
}

/**
 * Picks a few elements that keep the queue non-empty throughout an operation. For each moment, it picks either the
 * definitely present element that stays longest, or more elements than can have been taken.
 */
function falseEmpty(history: ObjectHistory, { part, unknown }: Elements, empty: number): Quick {
  const { events, inv, ret } = history;
  const left: number[] = [];
  const chosen: number[] = [];
  // The first `stays` elements of `left` are chosen. `begun` counts the indeterminate dequeues invoked so far.
  let [stays, begun] = [0, 0];
  let [best, until, covered] = [NONE, 0, NONE];
  for (let moment = 0; moment < (ret[empty] as number); moment++) {
    const event = events[moment] as number;
    const its = part[event >> 1] as number;
    if (its === UNKNOWN) begun++;
    else if ((event & 1) === 1 && its === STAYS) left.push(event >> 1);
    else if ((event & 1) === 1 && its >= 0 && (inv[its] as number) > until)
      [best, until] = [event >> 1, inv[its] as number];
    if (moment < (inv[empty] as number) || covered > moment || stays > begun) continue;
    if (until > moment && !(left.length > 0 && begun === 0)) {
      chosen.push(best);
      covered = until;
    } else stays = begun + 1;
  }
  const named = [...left.slice(0, stays), ...chosen];
  const names = listOf(named.map((element) => showElement(history, element)));
  const takers = stays > 1 ? '. The dequeues with an unknown outcome cannot have taken them all' : '';
  const operations = named.flatMap((element) => [element, part[element] as number]);
  return invalid(
    'false-empty',
    foundNothing(history, empty, named.length, argumentOf(history, operations[0] as number)),
    `${showOp(history, empty)} found nothing, but the queue was never empty while it ran. It held ${names}${takers}.`,
    [...operations, ...unknown.slice(0, Math.max(0, stays - 1)), empty],
  );
}
