import { canonical, parseJson } from '../../../src/internal.js';
import { onElements } from '../bearing.js';
import type { Model } from '../model.js';
import { leastFirst } from '../quick/disciplines.js';
import { replayEqual } from '../quick/equal-elements.js';
import { priorityOf, quickPriorityQueue } from '../quick/priority-queue.js';

/** The canonical texts of the elements in the queue, sorted. */
type Content = readonly string[];

/**
 * A priority queue that returns the smallest priority first and breaks ties arbitrarily. An element is either a number,
 * which is its own priority, or a pair [priority, value]. The initial state is a list of elements.
 *
 * An extract-min with an unknown result may take any of the tied elements. To keep the specification deterministic, the
 * state lists all possible contents, and a result is possible if any of them allows it.
 */
export const priorityQueue: Model<readonly Content[]> = {
  name: 'priority-queue',
  description: 'A priority queue: the element with the smallest priority comes out first.',
  operations: {
    insert: 'a number, which is its own priority, or [priority, value] -> anything',
    'extract-min': 'null -> an element with the smallest priority; null if the queue is empty',
  },
  init: (initial) => [(Array.isArray(initial) ? initial.map(canonical) : []).sort()],
  complaint: (op) => {
    if (op.f !== 'insert' || priorityOf(op.argument) !== undefined) return undefined;
    return 'an element of a priority queue must be a number or [number, value], with at most 15 digits in a fraction';
  },
  step: (state, op) => {
    if (op.f === 'insert') return distinct(state.map((content) => [...content, canonical(op.argument)].sort()));
    const next = distinct(state.flatMap((content) => extract(content, op.result)));
    return next.length > 0 ? next : undefined;
  },
  key: canonical,
  observes: (op) => op.f === 'extract-min' && op.result === null,
  blind: (op) => op.f === 'insert',
  silent: ['insert'],
  bearing: onElements('insert'),
  prefersUnique: true,
  quick: quickPriorityQueue,
  thorough: (history, initial, budget) =>
    replayEqual(
      history,
      initial,
      {
        insert: 'insert',
        discipline: leastFirst,
        unique: quickPriorityQueue,
        takes: 'oldest',
        priorityOf: (element) => priorityOf(element) ?? Infinity,
      },
      budget,
    ),
};

/** Returns the possible contents after an extraction. An undefined `result` matches any element. */
function extract(content: Content, result: unknown): readonly Content[] {
  if (content.length === 0) return result === undefined || result === null ? [content] : [];
  if (result === null) return [];
  const least = content.map(priority).reduce((a, b) => (b < a ? b : a));
  const firsts = content.filter((element, i) => priority(element) === least && element !== content[i - 1]);
  return firsts
    .filter((element) => result === undefined || element === canonical(result))
    .map((element) => content.toSpliced(content.indexOf(element), 1));
}

function priority(element: string): number | bigint {
  return priorityOf(parseJson(element)) ?? Infinity;
}

function distinct(contents: readonly Content[]): readonly Content[] {
  if (contents.length < 2) return contents;
  return [...new Map(contents.map((content): [string, Content] => [canonical(content), content])).values()].sort(
    (a, b) => (canonical(a) < canonical(b) ? -1 : 1),
  );
}
