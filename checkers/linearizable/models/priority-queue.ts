import { canonical, parseJson } from '../../../src/index.js';
import type { Model } from '../model.js';
import { leastFirst } from '../quick/disciplines.js';
import { replayEqual } from '../quick/equal-elements.js';
import { priorityOf, quickPriorityQueue } from '../quick/priority-queue.js';

/** The elements that are there, as canonical texts, sorted. */
type Content = readonly string[];

/**
 * A priority queue: the element with the least number comes first; among equal priorities any may. An element is its
 * own priority, or a pair [priority, value]. `initial`: a list of elements.
 *
 * An extract-min whose answer is not known may take any of the first elements. The state therefore is the list of all
 * contents that are possible, which makes one sequential specification of a choice: an answer is possible if it is
 * possible in one of them.
 */
export const priorityQueue: Model<readonly Content[]> = {
  name: 'priority-queue',
  description: 'A priority queue: elements are inserted, and the least is taken.',
  operations: {
    insert: 'a number, which is its own priority, or [priority, value] -> anything',
    'extract-min': 'null -> an element with the least priority of those that are there; null if there are none',
  },
  init: (initial) => [(Array.isArray(initial) ? initial.map(canonical) : []).sort()],
  complaint: (op) => {
    if (op.f !== 'insert' || priorityOf(op.argument) !== undefined) return undefined;
    return 'an element of a priority queue is a number or [number, value], where a fraction has at most 15 digits';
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
  quick: quickPriorityQueue,
  thorough: (history, initial, budget) =>
    replayEqual(
      history,
      initial,
      { insert: 'insert', discipline: leastFirst, priorityOf: (element) => priorityOf(element) ?? Infinity },
      budget,
    ),
};

/** The contents after an extraction; `result` undefined: with any answer. */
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
