/**
 * Keeps a wrong hint of a user's model from changing a verdict. Each step of the search is compared with the hints. A
 * hint can also keep the search from taking the step that would contradict it, so `step` reviews each verdict.
 */
import type { CheckResult } from '../../src/internal.js';
import type { Review } from '../linearizable/judge.js';
import type { AnyModel, ModelOp } from '../linearizable/model.js';
import { isSameState } from '../linearizable/state-ids.js';
import { replays, retrial, withoutHints, HINTS, type Hint } from './retrial.js';
import { Several } from './several.js';
import type { Check, Task } from './task.js';
import { attempt, THROWN } from './watch.js';

/** The violations of this many keys are reviewed. */
const MAX_KEYS = 3;
const SOME_HINT = 'a hint of the model is wrong, so none was used';
const UNCONFIRMED = 'the proof relies on the hints of the model, because a search without them was too hard';

/** Ends a check whose hints do not hold. */
class Contradiction extends Error {
  constructor(
    readonly hints: readonly Hint[],
    /** Undefined if the model is not at fault. */
    readonly remark: string | undefined,
  ) {
    super(remark);
  }
}

/** Runs a check, and repeats it without the hints that prove wrong. */
export function withSoundHints(task: Task, check: Check): CheckResult {
  const { model } = task;
  if (model.isOwn !== true || HINTS.every((hint) => model[hint] === undefined)) return check(task);
  const review = new HintReview();
  try {
    const step = comparingStep(model, task.options.initial);
    const result = check({ ...task, model: { ...model, step }, options: { ...task.options, review } });
    return result.valid === false && review.isInDoubt ? withRemark(result, UNCONFIRMED) : result;
  } catch (error) {
    if (!(error instanceof Contradiction)) throw error;
    const result = withSoundHints({ ...task, model: withoutHints(model, error.hints) }, check);
    return error.remark === undefined ? result : withRemark(result, error.remark);
  }
}

function comparingStep(model: AnyModel, initial: unknown): AnyModel['step'] {
  const written = new WeakMap<ModelOp, unknown>();
  const start = model.init(initial);
  const isAsFromStart = (op: ModelOp, next: unknown): boolean => {
    const expected = written.getOrInsertComputed(op, () => attempt(() => model.step(start, op)));
    return expected !== undefined && expected !== THROWN && isSameState(model, expected, next);
  };
  return (state, op) => {
    const next = model.step(state, op);
    // What `leadsTo` says depends on which operations overwrite.
    if (model.overwrites?.(op) === true && (next === undefined || !isAsFromStart(op, next)))
      throw new Contradiction(['overwrites', 'leadsTo'], wrongFor('overwrites', op));
    if (next === undefined || next === state) return next;
    // An observer may leave each state as it is, and yet rule out some of several.
    if (model.observes?.(op) === true && !isSameState(model, state, next))
      throw new Contradiction(['observes'], state instanceof Several ? undefined : wrongFor('observes', op));
    return next;
  };
}

function wrongFor(hint: Hint, { f }: ModelOp): string {
  return `the hint ${hint} is wrong for ${f}, and was not used`;
}

/** Throws a Contradiction if `step` alone disagrees with a verdict. */
class HintReview implements Review {
  readonly #outcomes: ReturnType<typeof retrial>[] = [];

  /** Whether violations were found, but none could be proved without hints. */
  get isInDoubt(): boolean {
    return this.#outcomes.length > 0 && !this.#outcomes.includes('proved');
  }

  readonly order: Review['order'] = (decider, context) => {
    // Only `overwrites` lets an operation pass without a step.
    if (context.model.overwrites !== undefined && !replays(decider.order(), decider.history, context))
      throw new Contradiction(HINTS, SOME_HINT);
  };

  readonly violation: Review['violation'] = (stuck, history, context, budget) => {
    // A violation that was found with too few states is looked for again anyway. See withEnoughBreadth.
    if (this.#outcomes.length === MAX_KEYS || context.model.breadth?.isCut === true) return;
    const outcome = retrial(stuck, history, context, budget);
    if (outcome === 'overturned') throw new Contradiction(HINTS, SOME_HINT);
    this.#outcomes.push(outcome);
  };
}

/** Adds a clause to what is said about a verdict. */
export function withRemark(result: CheckResult, remark: string): CheckResult {
  const remarks = [...(result.extent?.remarks ?? []), remark];
  return { ...result, summary: `${result.summary}; ${remark}`, extent: { unit: 'key', ...result.extent, remarks } };
}
