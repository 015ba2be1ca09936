import { canonical } from '../../../src/internal.js';
import { onElements } from '../bearing.js';
import type { Model, ModelOp } from '../model.js';
import { firstInFirstOut, leastFirst } from '../quick/disciplines.js';
import { replayEqual } from '../quick/equal-elements.js';
import { bagQuick, fifoQuick } from '../quick/queue.js';

const OPERATIONS = {
  enqueue: 'a value other than null -> anything',
  dequeue: 'null -> the element taken; null if the queue is empty',
};

/** A first-in, first-out queue. The state holds the elements as canonical text, and the initial state is a list. */
export const fifoQueue: Model<readonly string[]> = {
  name: 'fifo-queue',
  description: 'A queue: elements come out in the order in which they went in.',
  operations: OPERATIONS,
  init: (initial) => elementsOf(initial),
  complaint,
  step: (queue, op) => {
    if (op.f === 'enqueue') return [...queue, canonical(op.argument)];
    if (op.result === undefined) return queue.slice(1);
    if (op.result === null) return queue.length === 0 ? queue : undefined;
    return queue[0] === canonical(op.result) ? queue.slice(1) : undefined;
  },
  key: (queue) => `[${queue.join(',')}]`,
  observes: isEmpty,
  blind: (op) => op.f === 'enqueue',
  silent: ['enqueue'],
  bearing: onElements('enqueue'),
  prefersUnique: true,
  quick: fifoQuick,
  thorough: (history, initial, budget) =>
    replayEqual(
      history,
      initial,
      { insert: 'enqueue', discipline: firstInFirstOut, unique: fifoQuick, takes: 'oldest' },
      budget,
    ),
};

/**
 * A bag, stored as sorted groups of canonical texts. Each boundary between groups is a dequeue with an unknown result,
 * which took some element of an earlier group. The choice is deferred, because only an empty dequeue needs elements to
 * be gone. At that point, each remaining element must be matched with a later unknown dequeue. If several groups hold
 * equal elements, a known dequeue takes the latest, since earlier ones are easier to match.
 */
export type Bag = readonly (readonly string[])[];

/** A bag, whose elements come out in any order. The initial state is a list. */
export const unorderedQueue: Model<Bag> = {
  name: 'unordered-queue',
  description: 'A bag: every element comes out once, in any order.',
  operations: OPERATIONS,
  init: (initial) => [[...elementsOf(initial)].sort()],
  complaint,
  step: (bag, op) => {
    if (op.f === 'enqueue') return [...bag.slice(0, -1), [...(bag.at(-1) ?? []), canonical(op.argument)].sort()];
    // An unknown dequeue from an empty bag cannot account for any element.
    if (op.result === undefined) return bag.every((group) => group.length === 0) ? bag : [...bag, []];
    if (op.result === null) return allTaken(bag) ? [[]] : undefined;
    return without(bag, canonical(op.result));
  },
  key: (bag) => bag.map((group) => `[${group.join(',')}]`).join('?'),
  observes: () => false,
  blind: (op) => op.f === 'enqueue',
  silent: ['enqueue'],
  bearing: onElements('enqueue'),
  prefersUnique: true,
  quick: bagQuick,
  thorough: (history, initial, budget) =>
    replayEqual(
      history,
      initial,
      { insert: 'enqueue', discipline: leastFirst, unique: bagQuick, takes: 'oldest' },
      budget,
    ),
};

/**
 * Whether the unknown dequeues could have taken all remaining elements. Counting from the end, the elements must never
 * outnumber the dequeues after them.
 */
function allTaken(bag: Bag): boolean {
  let spare = 0;
  for (let group = bag.length - 1; group >= 0; group--) {
    spare -= bag[group]?.length ?? 0;
    if (spare < 0) return false;
    spare++;
  }
  return true;
}

function without(bag: Bag, element: string): Bag | undefined {
  const group = bag.findLastIndex((elements) => elements.includes(element));
  if (group < 0) return undefined;
  const at = bag[group]?.indexOf(element);
  const left = bag.map((elements, i) => (i === group ? elements.filter((_, j) => j !== at) : elements));
  return left.every((elements) => elements.length === 0) ? [[]] : left;
}

function elementsOf(initial: unknown): readonly string[] {
  return Array.isArray(initial) ? initial.map(canonical) : [];
}

function complaint(op: ModelOp): string | undefined {
  return op.f === 'enqueue' && (op.argument ?? null) === null
    ? 'null cannot be enqueued, because it stands for an empty queue'
    : undefined;
}

function isEmpty(op: ModelOp): boolean {
  return op.f === 'dequeue' && op.known && op.result === null;
}
