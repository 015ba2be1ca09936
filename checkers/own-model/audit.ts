/**
 * Keeps a slip in a user's model from causing a wrong verdict. A model that never refuses anything passes no history.
 * Some values are also ambiguous: a result that is undefined, and a next state that is false, null or a wrapper. If the
 * model seems to mean something else by them, the history is checked again with that meaning, and both must agree.
 */
import { FaultlineError, isUsageError, OutOfTime, type CheckResult } from '../../src/internal.js';
import type { AnyModel } from '../linearizable/model.js';
import { builtInName } from '../meaning/index.js';
import { listOf } from '../shared/words.js';
import { ExactInputs } from './exact.js';
import { withRemark } from './hints.js';
import { madePure } from './purity.js';
import { acceptsAnything, refusalLoophole } from './refusals.js';
import { doubtfulNames, resultLoophole } from './results.js';
import { searchable } from './searchable.js';
import { Watch, withStep, type Loophole } from './watch.js';
import { HOW_TO_STEP, wrapperOf } from './wrappers.js';

type Check<R> = (model: AnyModel) => R;

export function audited(model: AnyModel, initial: unknown, check: Check<CheckResult>): CheckResult {
  if (builtInName(model) !== '') return check(model);
  const watch = watchOf(model, initial);
  let audit: Audit;
  try {
    audit = auditOf(check(searchable(model, watch.watched())), watch);
  } catch (error) {
    audit = auditOfCrash(error, watch);
  }
  return 'loophole' in audit ? audit.settle(check(closing(audit.loophole, model))) : audit;
}

export async function auditedAsync(
  model: AnyModel,
  initial: unknown,
  check: Check<CheckResult | Promise<CheckResult>>,
): Promise<CheckResult> {
  if (builtInName(model) !== '') return check(model);
  const watch = watchOf(model, initial);
  let audit: Audit;
  try {
    audit = auditOf(await check(searchable(model, watch.watched())), watch);
  } catch (error) {
    audit = auditOfCrash(error, watch);
  }
  return 'loophole' in audit ? audit.settle(await check(closing(audit.loophole, model))) : audit;
}

function watchOf(model: AnyModel, initial: unknown): Watch {
  return new Watch(madePure(model), new ExactInputs().value(initial));
}

function closing({ step }: Loophole, model: AnyModel): AnyModel {
  return searchable(model, withStep(model, step));
}

/** A final result, or how to get one from a check without the loophole. */
type Audit = CheckResult | { readonly loophole: Loophole; readonly settle: (strict: CheckResult) => CheckResult };

function auditOf(result: CheckResult, watch: Watch): Audit {
  if (result.valid === 'unknown') return result;
  const wrapper = wrapperOf(watch);
  if (!result.valid) {
    // The other loopholes only add possible orders, so they cannot cause a violation.
    if (wrapper === undefined) return result;
    return { loophole: wrapper, settle: ({ valid }) => (valid === true ? withheld(wrapper, AMBIGUOUS) : result) };
  }
  const doubtful = doubtfulNames(watch);
  const neverChecked = [...watch.unchecked.keys()].filter((name) => !doubtful.includes(name));
  const remark = `the model does not check the results of ${listOf(neverChecked)}`;
  const valid = neverChecked.length === 0 ? result : withRemark(result, remark);
  const refusal = refusalLoophole(watch);
  if (refusal === undefined && acceptsAnything(watch)) return neverRefused(watch.model, wrapper);
  if (wrapper?.isCertain === true) return withheld(wrapper, AMBIGUOUS);
  const loophole = refusal ?? resultLoophole(watch, doubtful);
  if (loophole === undefined) return valid;
  return { loophole, settle: (strict) => (strict.valid === true ? valid : unlessUnknown(strict, loophole)) };
}

function neverRefused({ name }: AnyModel, wrapper: Loophole | undefined): CheckResult {
  const cause = `the model ${name} refused no operation, even when it was given wrong results`;
  const causes = wrapper === undefined ? cause : `${cause}: ${wrapper.cause}`;
  return withheld(
    { cause: causes, advice: HOW_TO_STEP },
    'The model accepts every result, so it would pass any history.',
  );
}

/** A model that gets its own refusal or wrapper as a state often throws. Any other error is thrown again. */
function auditOfCrash(error: unknown, watch: Watch): Audit {
  if (error instanceof OutOfTime) throw error;
  const wrapper = wrapperOf(watch);
  // The advice to define a key for such a state would lead the user astray.
  const isNotData = error instanceof FaultlineError && error.code === 'model-state';
  if (wrapper !== undefined && (wrapper.isCertain || isNotData)) return withheld(wrapper, AMBIGUOUS);
  const loophole = isUsageError(error) ? undefined : refusalLoophole(watch);
  if (loophole === undefined) throw error;
  return { loophole, settle: (strict) => (strict.valid === true ? strict : unlessUnknown(strict, loophole)) };
}

const LENIENT = 'The model lets answers pass that it seems meant to refuse, and the verdict depends on them.';
const AMBIGUOUS = 'The model seems to wrap its next states, and the verdict depends on that.';

function unlessUnknown(strict: CheckResult, loophole: Loophole): CheckResult {
  return strict.valid === false ? withheld(loophole, LENIENT) : strict;
}

function withheld({ cause, advice }: Omit<Loophole, 'step'>, brief: string): CheckResult {
  const reason = { kind: 'too-little-evidence', brief, message: `${cause}.`, advice } as const;
  return { valid: 'unknown', summary: `${cause}. ${advice}`, anomalies: [], reason };
}
