import { canonical } from '../../../src/internal.js';
import { onElements } from '../bearing.js';
import type { Model } from '../model.js';
import { replayEqual } from '../quick/equal-elements.js';
import { lastInFirstOut } from '../quick/last-in-first-out.js';
import { quickStack } from '../quick/stack.js';

/**
 * A last-in, first-out stack. The state, including the initial state, is a list with the top at the end. A pop with an
 * unknown result takes the top element. Elements may repeat, but `quick` applies only if they do not.
 */
export const stack: Model<readonly unknown[]> = {
  name: 'stack',
  description: 'A stack: elements are pushed, and popped in the reverse order.',
  operations: {
    push: 'any value but null -> anything',
    pop: 'null -> the top element; null if the stack is empty',
  },
  init: (initial) => (Array.isArray(initial) ? (initial as readonly unknown[]) : []),
  complaint: (op) =>
    op.f === 'push' && (op.argument === null || op.argument === undefined)
      ? 'null cannot be pushed, because it stands for an empty stack'
      : undefined,
  step: (state, op) => {
    if (op.f === 'push') return [...state, op.argument];
    if (op.result === undefined) return state.slice(0, -1);
    if (op.result === null) return state.length === 0 ? state : undefined;
    return state.length > 0 && canonical(state.at(-1)) === canonical(op.result) ? state.slice(0, -1) : undefined;
  },
  key: canonical,
  observes: (op) => op.f === 'pop' && op.result === null,
  blind: (op) => op.f === 'push',
  silent: ['push'],
  bearing: onElements('push'),
  prefersUnique: true,
  quick: quickStack,
  thorough: (history, initial, budget) =>
    replayEqual(
      history,
      initial,
      { insert: 'push', discipline: lastInFirstOut, unique: quickStack, takes: 'newest', confirmBy: stack },
      budget,
    ),
};
