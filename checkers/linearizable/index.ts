import type { Checker } from '../../src/internal.js';
import { checkHistory } from '../check-history.js';
import type { AnyModel } from './model.js';
import { usersModelOf } from './models/index.js';

export { checkOperations, checkTable } from './check.js';
export type { KeyFinding } from './judge.js';
export type { AnyModel } from './model.js';
export { type ObjectHistory, type Quick } from './object-history.js';
export { modelOf, usersModelOf, models } from './models/index.js';

/** Options of the checker `linearizable`. */
export interface LinearizableOptions {
  /** A model's name, or a model. */
  readonly model: string | AnyModel;
  /** The state of a key that was never written. Defaults to the context's initial value, then the model's. */
  readonly init?: unknown;
}

/**
 * Checks that every key is linearizable (Herlihy & Wing, TOPLAS 12(3), 1990), meaning that each operation could have
 * taken effect at one instant between its invocation and its completion. Throws FaultlineError `unknown-model` (usage).
 */
export function linearizable({ model, init }: LinearizableOptions): Checker {
  const chosen = usersModelOf(model);
  return {
    name: 'linearizable',
    description:
      `Every key is a linearizable ${chosen.name}: each operation takes effect at one instant between its ` +
      'invocation and its completion.',
    judges: 'safety',
    // Later events cannot repair a prefix that is not linearizable.
    stands: () => true,
    independentKeys: chosen.spansKeys !== true,
    check: async (history, context) =>
      checkHistory(history.table, chosen, {
        initial: init === undefined ? context.initial : init,
        timeLimitMs: context.timeLimitMs,
        deadline: context.deadline,
        memoryLimitBytes: context.memoryLimitBytes,
        isRun: context.nodes.length > 0,
      }),
  };
}
