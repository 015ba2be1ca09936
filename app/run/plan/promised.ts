import { usageError } from '../../../src/options/option-spec.js';
import { checkerOf, models, PROMISES } from '../../registry/built-ins.js';
import type { Checker } from '../../../src/plugin/checker.js';
import type { CheckerRef, Workload } from '../../../src/plugin/workload.js';
import { lookUp } from '../../shared/suggest.js';

/**
 * What judges a workload: its checkers, or, where the system promises less in the setting that was chosen, that promise
 * in the place of linearizability. Throws FaultlineError (usage) if it cannot be judged of what the workload reads and
 * writes.
 */
export function promisedCheckers(workload: Workload, promise: string | undefined): readonly Checker[] {
  return workload.checkers.map((ref) => checkerOf(promise === undefined ? ref : weaker(ref, workload, promise)));
}

/** Whether a promise less than linearizability can be judged of what a workload reads and writes. */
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

/**
 * The register that a checker judges: its model, and the state of a key that was never written. Nothing if it is
 * another object.
 */
function modelOf(ref: CheckerRef): { readonly model?: string; readonly init?: unknown } {
  const { model, init } = 'checker' in ref && ref.checker === 'linearizable' ? (ref.options ?? {}) : {};
  return typeof model !== 'string' || models[model]?.register === undefined ? {} : { model, init };
}
