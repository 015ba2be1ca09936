import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { STAYS, type Elements } from './queue-elements.js';
import { about, argumentOf, invalid, NONE, showElement, showOp } from './shared.js';

/** An element that no dequeue returned, but that must have left before another element's dequeue ended. */
interface Deadline {
  readonly element: number;
  /** Among the elements enqueued after it, the one whose dequeue ends first. */
  readonly by: number;
  /** The position at which that dequeue ends. */
  readonly due: number;
}

/** Reports two elements that definitely left in the wrong order: inTo(a) < inFrom(b), but outTo(b) < outFrom(a). */
export function outOfOrder(history: ObjectHistory, { part }: Elements, a: number, b: number): Quick {
  const takenA = part[a] as number;
  const takenB = part[b] as number;
  return invalid(
    'out-of-order',
    about(
      history,
      takenB,
      '{node} {did}, although {0} was enqueued first and was still waiting.',
      argumentOf(history, a),
    ),
    `${showElement(history, b)} overtook ${showElement(history, a)} in the queue: ` +
      `${showOp(history, a)} ended before ${showOp(history, b)} began, but ` +
      `${showOp(history, takenB)} had ended before ${showOp(history, takenA)} began.`,
    [a, b, takenB, takenA],
  );
}

/** Finds the elements that were never returned although a later one was, going back to the first that stays. */
function deadlines({ events, positions, inv, ret }: ObjectHistory, { part }: Elements): Deadline[] {
  const found: Deadline[] = [];
  const first = inv[part.indexOf(STAYS)] ?? positions;
  let by = NONE;
  let due = PENDING;
  for (let position = positions - 1; position > first; position--) {
    const event = events[position] as number;
    const dequeue = part[event >> 1] as number;
    if ((event & 1) === 1) {
      if (dequeue === STAYS && by !== NONE) found.push({ element: event >> 1, by, due });
    } else if (dequeue >= 0 && (ret[dequeue] as number) < due) {
      by = event >> 1;
      due = ret[dequeue] as number;
    }
  }
  return found;
}

/** Detects when more elements must have left than the indeterminate dequeues can have taken by then. */
export function tooManyGone(history: ObjectHistory, elements: Elements): Quick | undefined {
  const { part, unknown } = elements;
  const sorted = deadlines(history, elements).sort((a, b) => a.due - b.due);
  const missing = sorted.findIndex(
    ({ due }, i) => unknown[i] === undefined || (history.inv[unknown[i]] as number) > due,
  );
  const lost = sorted[missing];
  if (lost === undefined) return undefined;
  const { element: put, by: later } = lost;
  const taken = part[later] as number;
  const others = sorted.slice(0, missing);
  const skipped = missing === 0 ? '{0}' : '{0} or another element';
  const spare =
    missing === 0
      ? 'No dequeue can have taken the earlier one'
      : 'The dequeues with an unknown outcome are too few to account for all missing elements';
  return invalid(
    'lost-element',
    about(
      history,
      taken,
      `{node} {did} and skipped ${skipped}, which was enqueued first and is lost.`,
      argumentOf(history, put),
    ),
    `${showElement(history, put)} is lost: ${showOp(history, put)} had ended before ` +
      `${showOp(history, later)} began, and ${showOp(history, taken)} returned the later element. ${spare}.`,
    [
      put,
      later,
      taken,
      ...others.flatMap(({ element, by }) => [element, by, part[by] as number]),
      ...unknown.slice(0, missing),
    ],
  );
}
