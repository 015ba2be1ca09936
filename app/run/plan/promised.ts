import { usageError } from '../../../src/options/option-spec.js';
import { checkerOf, models, PROMISES } from '../../registry/built-ins.js';
import type { Checker } from '../../../src/plugin/checker.js';
import type { CheckerRef, Workload } from '../../../src/plugin/workload.js';
import { lookUp } from '../../shared/suggest.js';

/**
 * Returns a workload's checkers. If the system makes a weaker promise, that is checked instead of linearizability.
 * Throws a usage error if the workload does not support weaker promises.
 */
export function promisedCheckers(workload: Workload, promise: string | undefined): readonly Checker[] {
  return workload.checkers.map((ref) => checkerOf(promise === undefined ? ref : weaker(ref, workload, promise)));
}

/** Whether a workload can be checked against promises weaker than linearizability. */
export function canPromiseLess({ checkers }: Workload): boolean {
  return checkers.every((ref) => modelOf(ref).model !== undefined);
}

function weaker(ref: CheckerRef, workload: Workload, promise: string): CheckerRef {
  lookUp('promise', promise, PROMISES);
  const { model, init } = modelOf(ref);
  if (model === undefined) {
    throw usageError(
      `--workload ${workload.name}: with these options the system promises only ${promise} consistency, which ` +
        'can be checked only for registers',
      'Use --workload register, or choose options with a stronger guarantee.',
    );
  }
  return { checker: 'consistency', options: { level: promise, ...(init === undefined ? {} : { init }) } };
}

/** Returns a checker's register model and initial state, or an empty object if it does not check registers. */
function modelOf(ref: CheckerRef): { readonly model?: string; readonly init?: unknown } {
  const { model, init } = 'checker' in ref && ref.checker === 'linearizable' ? (ref.options ?? {}) : {};
  return typeof model !== 'string' || models[model]?.register === undefined ? {} : { model, init };
}
