/**
 * Keeps a wrong hint of a user's model from changing a verdict. Each step of the search is compared with the hints. A
 * hint can also keep the search from taking the step that would contradict it, so a short search without hints follows.
 */
import type { CheckResult, OpTable } from '../../src/index.js';
import type { AnyModel, ModelOp } from '../linearizable/model.js';
import { isSameState } from '../linearizable/state-ids.js';
import { CHECK_EVERY, workClock } from '../shared/budget.js';
import { Several } from './several.js';
import { invalidParts, type Check, type Task } from './task.js';
import { attempt, THROWN } from './watch.js';

type Hint = 'observes' | 'overwrites' | 'leadsTo';

const HINTS: readonly Hint[] = ['observes', 'overwrites', 'leadsTo'];
/** A search without hints visits this many configurations, and a few more for each operation. */
const CONFIGURATIONS = { least: 8192, perOperation: 2 };
/** The longest valid history that is searched again. */
const MAX_VALID = 50;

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
  try {
    const result = check({ ...task, model: { ...model, step: comparingStep(model, task.options.initial) } });
    confirm(result, task, check);
    return result;
  } catch (error) {
    if (!(error instanceof Contradiction)) throw error;
    const result = withSoundHints({ ...task, model: without(model, error.hints) }, check);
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

/** Throws a Contradiction if a short search without hints comes to the opposite verdict. */
function confirm(result: CheckResult, { table, model, options }: Task, check: Check): void {
  for (const part of partsToConfirm(result, table, model)) {
    const timeLimitMs = (CONFIGURATIONS.least + CONFIGURATIONS.perOperation * part.size) / CHECK_EVERY;
    const brief = { ...options, timeLimitMs, explain: false };
    const { valid } = check({ table: part, model: without(model, HINTS), options: brief, clock: workClock() });
    if (valid !== 'unknown' && valid !== result.valid)
      throw new Contradiction(HINTS, 'a hint of the model is wrong, so none was used');
  }
}

function partsToConfirm(result: CheckResult, table: OpTable, model: AnyModel): readonly OpTable[] {
  if (result.valid === false) return invalidParts(result, table);
  // Only `overwrites` lets an operation pass without a step.
  return result.valid === true && model.overwrites !== undefined && table.size <= MAX_VALID ? [table] : [];
}

function without(model: AnyModel, hints: readonly Hint[]): AnyModel {
  return { ...model, ...Object.fromEntries(hints.map((hint) => [hint, undefined])) };
}

/** Adds a clause to what is said about a verdict. */
export function withRemark(result: CheckResult, remark: string): CheckResult {
  const remarks = [...(result.extent?.remarks ?? []), remark];
  return { ...result, summary: `${result.summary}; ${remark}`, extent: { unit: 'key', ...result.extent, remarks } };
}
