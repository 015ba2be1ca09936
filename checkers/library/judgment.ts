/** Takes a history that was given to the library through the judgment of `faultline check`. */
import {
  canonical,
  capitalized,
  FaultlineError,
  searchTies,
  Ties,
  type CheckResult,
  type Deadline,
  type Operation,
  type OpTable,
  type TieOutcome,
} from '../../src/internal.js';
import { questioned, type Inquiry } from '../judgment/questions.js';
import { weighed } from '../judgment/weighing.js';
import type { CheckOptions } from '../linearizable/judge.js';
import type { AnyModel } from '../linearizable/model.js';
import { isTransactionModel, modelOf } from '../linearizable/models/index.js';
import { builtInName } from '../meaning/index.js';
import type { Guess } from '../misreading/guesses.js';
import { withUnknownResults } from '../own-model/missing-results.js';
import { NO_VERDICT } from '../shared/no-verdict.js';
import { awaited, type Stages } from '../shared/stages.js';
import type { Accepted } from './given-history.js';
import type { Result } from './results.js';

/** A generated program of at most this many operations may lack a read by chance. */
const SHORT_PROGRAM = 50;

/** The limits of one call. */
export type CallLimits = CheckOptions & { readonly deadline: Deadline; readonly asRecorded?: boolean };

/** What a function of the library checks, and how. */
export interface Checking {
  readonly input: Accepted;
  readonly model: AnyModel;
  /** Set if the keys are checked one by one. */
  readonly hasSeparateKeys: boolean;
  tableOf(operations: readonly Operation[], initial: unknown): OpTable;
  check(table: OpTable, model: AnyModel, options: CheckOptions): CheckResult | Promise<CheckResult>;
}

/** The judgment as the library returns it, and what each function needs for its own fields. */
export interface Judgment {
  readonly result: Result;
  readonly details: CheckResult['details'];
  readonly table: OpTable;
}

export function* judgment(checking: Checking, limits: CallLimits): Stages<Judgment> {
  const { input, model } = checking;
  const { initial } = limits;
  const table = withUnknownResults(tableFor(checking, input.operations, initial), model, initial);
  const leavesOutFailed = !isTransactionModel(builtInName(model));
  const mayLackReads = input.isRecorded === true && table.size <= SHORT_PROGRAM;
  const subject = { table, models: [model], initial, leavesOutFailed, mayLackReads };
  const first = yield* weighed(subject, limits.deadline, () => checking.check(table, model, limits));
  const { plan, remark } = first.result.valid === true ? yield* tieOutcome(checking, limits) : {};
  if (plan !== undefined && input.tied !== undefined) {
    const reordered = { ...input.tied.reordered(new Ties(plan)), tied: undefined };
    return withRemark(yield* judgment({ ...checking, input: reordered }, limits), remark);
  }
  const { result, question } = yield* questioned(first.result, inquiryOf(checking, table, limits), limits);

  const { valid, summary, anomalies, reason, details } = result;
  const located = anomalies.map((anomaly) => ({ ...anomaly, at: input.at(anomaly.ops) }));
  const unknowns = input.operations.filter(({ completion }) => (completion?.type ?? 'info') === 'info');
  const words = { ...(question && { question: question.text }), ...(reason?.advice && { advice: reason.advice }) };
  const whole = { valid, summary, anomalies: located, unknownOutcomes: unknowns.length, ...words };
  return withRemark({ result: whole, details, table }, remark);
}

/** Checks a valid history in other orders of its equal times. */
function* tieOutcome(checking: Checking, limits: CallLimits): Stages<TieOutcome> {
  const { input, model } = checking;
  if (input.tied === undefined) return {};
  const search = searchTies(input.tied.ties, input.operations.length);
  let next = search.next();
  while (next.done !== true) {
    const { operations } = input.tied.reordered(next.value);
    const table = withUnknownResults(tableFor(checking, operations, limits.initial), model, limits.initial);
    const { valid } = yield* awaited(checking.check(table, model, { ...limits, explain: false }));
    next = search.next(valid === 'unknown' ? undefined : valid);
  }
  return next.value;
}

function withRemark(judged: Judgment, remark: string | undefined): Judgment {
  if (remark === undefined) return judged;
  return { ...judged, result: { ...judged.result, summary: `${judged.result.summary}; ${remark}` } };
}

/** Returns a result that has a verdict. Otherwise throws FaultlineError `no-verdict`, unless that is allowed. */
export function concluded<R extends Result>(result: R, { allowUnknown }: { readonly allowUnknown?: boolean }): R {
  if (result.valid !== 'unknown' || allowUnknown === true) return result;
  const { summary, question, advice } = result;
  const message = `there is no verdict: ${summary}${question === undefined ? '' : `. ${question}`}`;
  const hint = `${question === undefined ? (advice ?? '') : ''} To get 'unknown' instead, pass { allowUnknown: true }.`;
  throw new FaultlineError(NO_VERDICT, message, { hint: hint.trim() });
}

function tableFor(checking: Checking, operations: readonly Operation[], initial: unknown): OpTable {
  const { hasTime = true, hasProcesses, passedOver = [] } = checking.input;
  const strays = hasProcesses ? 0 : operations.length;
  return Object.assign(checking.tableOf(operations, initial), { hasTime, strays, passedOver });
}

function inquiryOf(checking: Checking, table: OpTable, limits: CallLimits): Inquiry {
  const { input, model, hasSeparateKeys } = checking;
  const isOwnModel = builtInName(model) === '';
  return {
    table,
    model: model.name,
    init: limits.initial === undefined ? undefined : { value: limits.initial },
    asRecorded: limits.asRecorded === true,
    ownModel: isOwnModel ? model : undefined,
    hasSeparateKeys: hasSeparateKeys && !isOwnModel,
    hasFixedValues: builtInName(model) === 'list-append',
    operationAt: (row) => table.operation(row),
    check: (guess, operations, trialLimits) => {
      const initial = guess.init === undefined ? limits.initial : guess.init.value;
      const other = operations === undefined ? table : tableFor(checking, operations, initial);
      const options = { ...trialLimits, initial, explain: false };
      return checking.check(other, guess.model === undefined ? model : modelOf(guess.model), options);
    },
    words: {
      event: (index) => `${input.noun} ${input.at([index])[0]}`,
      remedy: remedyFor,
      initial: 'pass { initial: null }',
      asRecorded: 'pass { asRecorded: true }',
    },
  };
}

function remedyFor({ edit, model, keyed, init }: Guess): string {
  const steps: string[] = [];
  if (edit !== undefined) steps.push(edit);
  if (model !== undefined) steps.push(`use the model ${model}`);
  if (keyed) steps.push('give each operation its key as `key`');
  if (init !== undefined)
    steps.push(init.value === undefined ? 'leave out `initial`' : `pass { initial: ${canonical(init.value)} }`);
  return `${capitalized(steps.join(', and '))}.`;
}
