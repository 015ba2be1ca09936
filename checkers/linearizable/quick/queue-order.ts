import { showValue } from '../../shared/words.js';
import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import type { Elements } from './queue-elements.js';
import { about, argumentId, argumentOf, invalid, NONE, showOp } from './shared.js';

const BEGINS = 0;
const ENDS = 1;

/** An element that no dequeue returned, but that must have left before another element's dequeue ended. */
interface Deadline {
  readonly element: number;
  /** Among the elements enqueued after it, the one whose dequeue ends first. */
  readonly by: number;
}

/**
 * Finds two dequeued elements that definitely left in the wrong order: inTo(a) < inFrom(b), but outTo(b) < outFrom(a).
 * Makes one chronological pass.
 */
export function outOfOrder(history: ObjectHistory, elements: Elements): Quick | undefined {
  const { inTo, outFrom, outTo, enqueue, dequeue } = elements;
  // The element that leaves last among those that have definitely entered.
  let latest = NONE;
  for (const entry of byTime(history, elements)) {
    const element = entry >> 1;
    if ((entry & 1) === ENDS) {
      if (outTo[element] !== PENDING && (latest === NONE || (outFrom[element] as number) > (outFrom[latest] as number)))
        latest = element;
      continue;
    }
    if (latest === NONE || (outTo[element] as number) >= (outFrom[latest] as number)) continue;
    const [a, b] = [latest, element];
    const [putA, putB, takenA, takenB] = [enqueue[a], enqueue[b], dequeue[a], dequeue[b]] as [
      number,
      number,
      number,
      number,
    ];
    const proof = inTo[a] === history.ret[putA] ? 'ended' : 'must have taken effect';
    return invalid(
      'out-of-order',
      about(
        history,
        takenB,
        '{node} {did}, although {0} was enqueued first and was still waiting.',
        argumentOf(history, putA),
      ),
      `${nameOf(history, putB)} overtook ${nameOf(history, putA)} in the queue: ` +
        `${showOp(history, putA)} ${proof} before ${showOp(history, putB)} began, but ` +
        `${showOp(history, takenB)} had ended before ${showOp(history, takenA)} began.`,
      [putA, putB, takenB, takenA],
    );
  }
  return undefined;
}

/** Finds the elements that were never returned although a later one was, in one backward pass. */
function deadlines(history: ObjectHistory, elements: Elements): Deadline[] {
  const { outTo } = elements;
  const found: Deadline[] = [];
  let by = NONE;
  for (const entry of byTime(history, elements).reverse()) {
    const element = entry >> 1;
    if ((entry & 1) === BEGINS) {
      if (outTo[element] !== PENDING && (by === NONE || (outTo[element] as number) < (outTo[by] as number)))
        by = element;
    } else if (outTo[element] === PENDING && by !== NONE) found.push({ element, by });
  }
  return found;
}

/** Detects when more elements must have left than the indeterminate dequeues can have taken by then. */
export function tooManyGone(history: ObjectHistory, elements: Elements): Quick | undefined {
  const { outTo, enqueue, dequeue, unknown } = elements;
  const sorted = deadlines(history, elements).sort((a, b) => (outTo[a.by] as number) - (outTo[b.by] as number));
  const missing = sorted.findIndex(
    ({ by }, i) => unknown[i] === undefined || (history.inv[unknown[i]] as number) > (outTo[by] as number),
  );
  const lost = sorted[missing];
  if (lost === undefined) return undefined;
  const { element, by } = lost;
  const [put, later, taken] = [enqueue[element], enqueue[by], dequeue[by]] as [number, number, number];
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
    `${nameOf(history, put)} is lost: ${showOp(history, put)} had ended before ${showOp(history, later)} began, ` +
      `and ${showOp(history, taken)} returned the later element. ${spare}.`,
    [
      put,
      later,
      taken,
      ...others.flatMap(
        (other) => [enqueue[other.element], enqueue[other.by], dequeue[other.by]] as [number, number, number],
      ),
      ...unknown.slice(0, missing),
    ],
  );
}

/** Lists the enqueue bounds chronologically, as 2 * element for inFrom and 2 * element + 1 for inTo. */
function byTime({ positions }: ObjectHistory, { inFrom, inTo, size }: Elements): Int32Array {
  const at = new Int32Array(positions).fill(NONE);
  for (let element = 0; element < size; element++) {
    at[inFrom[element] as number] = 2 * element + BEGINS;
    at[inTo[element] as number] = 2 * element + ENDS;
  }
  return at.filter((entry) => entry !== NONE);
}

function nameOf(history: ObjectHistory, enqueue: number): string {
  return showValue(history.values.value(argumentId(history, enqueue)));
}
