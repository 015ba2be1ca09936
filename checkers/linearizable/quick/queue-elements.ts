import { showValue } from '../../shared/words.js';
import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { about, argumentId, invalid, LocalIds, nameOf, NONE, notApplicable, resultId, showOp } from './shared.js';

/** The relevant elements of a queue or bag, each enqueued once, with bounds on when they entered and left. */
export interface Elements {
  /** The operations on each element. `dequeue` is NONE if no dequeue returned it. */
  readonly enqueue: Int32Array;
  readonly dequeue: Int32Array;
  /** It entered between these positions, and no later than its dequeue's completion. */
  readonly inFrom: Int32Array;
  readonly inTo: Int32Array;
  /** It left between these positions, and no earlier than its enqueue's invocation. PENDING if never known to leave. */
  readonly outFrom: Int32Array;
  readonly outTo: Int32Array;
  readonly size: number;
  /** The empty dequeues and the indeterminate ones, in order of invocation. */
  readonly empties: readonly number[];
  readonly unknown: readonly number[];
}

/**
 * Pairs enqueues with dequeues. An indeterminate enqueue whose element was never returned is dropped, because a
 * linearization stays legal without it and the unknown dequeue that took its element. Returns a violation if an element
 * was dequeued twice, too early, or without being enqueued. Does not apply if one was enqueued twice.
 */
export function elementsOf(history: ObjectHistory): Elements | Quick {
  const { size, values, ret, inv, f } = history;
  const enqueues = nameOf(history, 'enqueue');
  const ids = new LocalIds(history);
  const put: number[] = [];
  const taken: number[] = [];
  for (let op = 0; op < size; op++) {
    if (f[op] !== enqueues) continue;
    const id = ids.of(argumentId(history, op));
    if (id < put.length)
      return notApplicable(`${showValue(values.value(argumentId(history, op)))} is enqueued more than once`);
    put.push(op);
    taken.push(NONE);
  }
  const empties: number[] = [];
  const unknown: number[] = [];
  const nothing = values.find(null);
  for (let op = 0; op < size; op++) {
    if (f[op] === enqueues) continue;
    const value = resultId(history, op);
    if (value === NONE && ret[op] !== PENDING) return notApplicable('a dequeue succeeded, but its result is unknown');
    if (value === NONE || value === nothing) {
      (value === NONE ? unknown : empties).push(op);
      continue;
    }
    const id = ids.find(value);
    const name = showValue(values.value(value));
    if (id === NONE)
      return invalid(
        'never-added',
        about(history, op, '{node} {did}, although it was never successfully enqueued.'),
        `${showOp(history, op)} returned ${name}, which was never enqueued.`,
        [op],
      );
    const [enqueue, other] = [put[id] as number, taken[id] as number];
    if (other !== NONE)
      return invalid(
        'duplicate-delivery',
        about(history, op, '{node} returned {result} {from key} a second time, although it was enqueued only once.'),
        `${name} was enqueued once (${showOp(history, enqueue)}) and came out twice: ` +
          `${showOp(history, other)} and ${showOp(history, op)}.`,
        [enqueue, other, op],
      );
    if ((ret[op] as number) < (inv[enqueue] as number))
      return invalid(
        'too-early',
        about(history, op, '{node} {did} before it was enqueued.'),
        `${name} was dequeued too early: ${showOp(history, op)} had ended before ${showOp(history, enqueue)} began.`,
        [enqueue, op],
      );
    taken[id] = op;
  }
  return { ...bounds(history, put, taken), empties, unknown };
}

function bounds(
  { inv, ret }: ObjectHistory,
  put: readonly number[],
  taken: readonly number[],
): Omit<Elements, 'empties' | 'unknown'> {
  const kept = put.flatMap((op, id) => (ret[op] === PENDING && taken[id] === NONE ? [] : [id]));
  const enqueue = Int32Array.from(kept, (id) => put[id] as number);
  const dequeue = Int32Array.from(kept, (id) => taken[id] as number);
  const out = (times: Int32Array, element: number): number =>
    dequeue[element] === NONE ? PENDING : (times[dequeue[element] as number] as number);
  const inFrom = enqueue.map((op) => inv[op] as number);
  const outTo = enqueue.map((_, element) => out(ret, element));
  return {
    enqueue,
    dequeue,
    inFrom,
    outTo,
    inTo: enqueue.map((op, element) => Math.min(ret[op] as number, outTo[element] as number)),
    outFrom: enqueue.map((_, element) => Math.max(out(inv, element), inFrom[element] as number)),
    size: kept.length,
  };
}
