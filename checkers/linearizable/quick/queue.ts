import { type ObjectHistory, type Quick, PENDING } from '../object-history.js';
import { elementsOf, type Elements } from './queue-elements.js';
import { outOfOrder, tooManyGone } from './queue-order.js';
import { argumentId, argumentOf, foundNothing, invalid, NONE, notApplicable, showOp, startsFilled } from './shared.js';
import { listOf, showValue } from '../../shared/words.js';

/**
 * A first-in-first-out queue whose elements are enqueued once each, in O(n log n): the bad patterns of Henzinger,
 * Sezgin & Vafeiadis (CONCUR 2013), with operations of unknown outcome. Element x goes in within [inFrom, inTo] and
 * comes out within [outFrom, outTo], where a known dequeue bounds its enqueue and the enqueue its dequeue.
 *
 * *Order.* a <in b if inTo(a) < inFrom(b), and a <out b if outTo(a) < outFrom(b): a linearization puts elements in an
 * order that extends both. Such an order suffices where nobody found the queue empty: along it, enqueue at the latest
 * inFrom so far and dequeue at the latest outFrom so far; neither is behind the operation's own end, since then an
 * earlier element would have to be a later one; and as inFrom <= outFrom, in comes before out. It exists if no a <in b
 * has b <out a. For take a shortest cycle of both relations: each is transitive, so they alternate in it; if a <in b
 * <out c <in d are different steps of it, then, as <in is an interval order, a <in d, which is shorter, or c <in b,
 * which closes a cycle of two with b <out c.
 *
 * *Dequeues of unknown result* may have taken an element that nobody is known to have taken, or never have happened.
 * One that is left after an element b that was enqueued later had been taken must have gone before b's dequeue ended:
 * that is its deadline. Each such element needs a dequeue of its own, begun by then. Sorted deadlines are matched with
 * sorted beginnings: if any matching exists, so does this one. It bounds outFrom of these elements by the beginning of
 * their dequeue, so that all pairs are in order.
 *
 * *Empty.* Each moment at which the queue is to have been empty is one more deadline, for all that went in before it:
 * see emptyWhileFilled. A deadline of order lies behind a moment g for elements that went in behind g, as b went in
 * behind them. So those with a deadline up to g are those that went in before g, and those with one up to a deadline of
 * order d are, in the order in which they went in, the longer of two prefixes: those of order, and those of the last
 * moment before d. By Hall's theorem a matching of all exists if each deadline alone leaves enough dequeues. Between
 * two moments stand the elements with inTo between them; cutting intervals off there adds nothing to <in or <out among
 * them, and no element of an earlier stretch must be behind one of a later one. So all these conditions, one by one
 * necessary, together suffice.
 */
export function fifoQuick(history: ObjectHistory, initial: unknown): Quick {
  return judge(history, initial, true);
}

/**
 * A bag whose elements are enqueued once each, in linear time: as fifoQuick, without the conditions on order. Every
 * element's enqueue and dequeue are put on the same side of each place where the bag can have been empty; nothing else
 * relates two elements.
 */
export function bagQuick(history: ObjectHistory, initial: unknown): Quick {
  return judge(history, initial, false);
}

function judge(history: ObjectHistory, initial: unknown, fifo: boolean): Quick {
  if (startsFilled(initial)) return notApplicable('it was filled at the start');
  const elements = elementsOf(history);
  if ('kind' in elements) return elements;
  const order = fifo ? (outOfOrder(history, elements) ?? tooManyGone(history, elements)) : undefined;
  return order ?? emptyWhileFilled(history, elements) ?? { kind: 'valid' };
}

/**
 * Finds a dequeue that answered "empty" though at no moment between its ends everything can have been out. At a moment
 * g
 *
 *   - no element that somebody is known to have taken may be in for certain: inTo < g < outFrom;
 *   - of the others, those with inTo < g must have been taken by dequeues of unknown result that began before g: there
 *     must be as many of these.
 *
 * That suffices, for any number of such moments at once. Put each element with inTo < g wholly before g (its outFrom is
 * before g as well, if its dequeue is one that began before g) and all others wholly behind. It agrees with any order
 * demanded of elements: if a is put behind g and b before, inFrom(b) <= inTo(b) < g < inTo(a) <= outTo(a) and
 * outFrom(b) < g < outTo(a), so that a need not go in first, nor come out first. As elements are split by one number,
 * inTo, splits at several moments agree. And at each moment as many dequeues as elements are enough, since those who
 * must be gone by an earlier moment are among those who must be gone by a later one, and the same holds of the dequeues
 * that can have taken them (Hall).
 */
function emptyWhileFilled(history: ObjectHistory, elements: Elements): Quick | undefined {
  if (elements.empties.length === 0) return undefined;
  const { positions, inv, ret } = history;
  const { inTo, outFrom, outTo, size, unknown } = elements;
  // Moment m lies between positions m and m + 1. Changes of how many are in for certain, and of how many need a dequeue
  // of unknown result.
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
 * Names few elements that keep it filled for the whole of an operation: at each moment one that is in for certain and
 * stays longest, or more than can have been taken.
 */
function explain(history: ObjectHistory, elements: Elements, empty: number): Quick {
  const { inTo, outFrom, outTo, enqueue, dequeue, unknown } = elements;
  const byStart = Array.from({ length: elements.size }, (_, element) => element).sort(
    (a, b) => (inTo[a] as number) - (inTo[b] as number),
  );
  const taken = byStart.filter((element) => outTo[element] !== PENDING);
  const left = byStart.filter((element) => outTo[element] === PENDING);
  const chosen: number[] = [];
  // Of those left, how many are chosen: the first ones; of the dequeues that can have taken them, how many had begun.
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
  const takers = stays > 1 ? ', more than dequeues of unknown result can have taken' : '';
  const operations = named.flatMap((element) => [enqueue[element] as number, dequeue[element] as number]);
  return invalid(
    'false-empty',
    foundNothing(history, empty, named.length, argumentOf(history, operations[0] as number)),
    `${showOp(history, empty)} found nothing, but at every moment of it something was in: ${names}${takers}.`,
    [...operations, ...unknown.slice(0, Math.max(0, stays - 1)), empty],
  );
}
