/** Decides whether a round has failed. The trial, the load and the final check all ask here. */
import { isDeepStrictEqual } from 'node:util';
import { clip, defined, formatDuration, orList, plural } from '../../runner/index.js';
import { jsonOf } from '../../src/history/json.js';
import type { Operation } from '../../src/history/op.js';
import type { AppRule } from '../../src/plugin/app-tests.js';
import { hide, hideInData } from '../../src/secrets/hide.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { wordsOf, type Complaint } from './assertion.js';
import { sourceOf } from './code/source.js';
import { overlaid, showDiffering, withoutFields } from '../proof/differences.js';
import { READ, type Test } from '../file.js';
import { misfitIn, type Misfit } from './model.js';
import {
  endOf,
  isAction,
  isAnswered,
  isServerError,
  mayHaveMetConflict,
  overlapping,
  readsOf,
  requestsOf,
  sizeOf,
  statusOf,
  upTo,
} from '../round.js';
import { breachOf, type Breach, type RuleName } from './rules.js';
import { withoutTornReads } from './torn-reads.js';
import { showResult } from '../proof/steps.js';

const VALUE_LENGTH = 200;
const BRIEF_LENGTH = 28;
const MAX_SHOWN_ANSWERS = 4;

/** A wrong answer. */
export interface Failure {
  /** `read` stands for a round that can no longer be read, and `serial` for one that fits no serial order. */
  readonly broken: Exclude<RuleName, 'sometimes'> | 'model' | 'noErrors' | 'read' | 'serial';
  readonly wrong: Operation;
  /** The calls that can have led to the wrong answer, including its own. */
  readonly calls: readonly Operation[];
  /** Completes "stock: ", as in `read returned {"sold":4}, which breaks always: (product) => product.sold <= 3`. */
  readonly text: string;
  /** The same with shorter values, and without the source of the rule. */
  readonly brief: string;
  /** The values with which a reader compares the wrong answer. If it is clipped, its differences from them stay. */
  readonly contrasts?: readonly unknown[];
  /** Set if the rule has neither asserted nor returned anything. */
  readonly isSilent?: true;
}

/** Applies `always` and the model. Throws a usage error for a mistake in either. */
export function failureIn(test: Test, calls: readonly Operation[], limitMs: number): Failure | 'undecided' | undefined {
  const round = withoutTornReads(calls).filter((call) => isAction(call) || !mayHaveMetConflict(call, calls));
  for (const read of readsOf(round)) {
    const breach = breachOf(test, 'always', read, round);
    if (breach !== undefined) return brokenRule(test, 'always', breach, read, round);
  }
  const misfit = misfitIn(test, round, limitMs);
  return typeof misfit === 'object' ? brokenModel(misfit, round) : misfit;
}

/** Applies `eventually` to the latest read. That is a failure only once the application has had its time. */
export function unsettledIn(test: Test, round: readonly Operation[]): Failure | undefined {
  const reads = readsOf(round);
  const read = reads.at(-1);
  const breach = read && breachOf(test, 'eventually', read, round);
  if (read === undefined || breach === undefined) return undefined;
  const others = round.filter((call) => call === read || !reads.includes(call));
  return brokenRule(test, 'eventually', breach, read, others);
}

/** Applies `noErrors` to the calls that no fault has met. */
export function serverErrorIn(
  test: Test,
  round: readonly Operation[],
  isCalm: (call: Operation) => boolean,
): Failure | undefined {
  if (test.noErrors !== true) return undefined;
  const erring = round.filter((call) => requestsOf(call).some(isServerError) && isCalm(call));
  const [wrong] = erring.sort((a, b) => endOf(a) - endOf(b));
  if (wrong === undefined) return undefined;
  const text = `${wrong.invoke.f} got ${errorOf(wrong)} without any fault, which breaks noErrors`;
  return { broken: 'noErrors', wrong, calls: leadingTo(wrong, round), text, brief: text };
}

/** The failure of a round whose last reads all got these errors. */
export function unreadable(errors: readonly [Operation, ...Operation[]], round: readonly Operation[]): Failure {
  const [first] = errors;
  // Once the data is broken, many actions fail too, and would only lengthen the proof.
  const causes = round.filter((call) => call.invoke.index < endOf(first) || isAnswered(call));
  const lastAnswer = Math.max(...causes.filter(isAnswered).map(endOf));
  const wrong = errors.find(({ invoke }) => invoke.index > lastAnswer) ?? first;
  const calls = leadingTo(
    wrong,
    round.filter((call) => call === wrong || causes.includes(call)),
  );
  const lastingMs = ((errors.at(-1) ?? first).invoke.time - first.invoke.time) / NS_PER_MS;
  const lasting = formatDuration(1000 * Math.ceil(lastingMs / 1000));
  const brief = `a round cannot be read any more: read keeps getting ${errorOf(wrong)}`;
  const text = `${brief} (${plural(errors.length, 'attempt')} in ${lasting}), while other rounds are answered`;
  return { broken: 'read', wrong, calls, text, brief };
}

function errorOf(call: Operation): string {
  const { status, hasErrors } = requestsOf(call).find(isServerError) ?? {};
  if (status === undefined) return 'an exception';
  if (hasErrors === true) return "GraphQL's errors";
  return status >= 500 ? `status ${status}` : `an error with status ${status}`;
}

export function sizeOfFailure({ calls }: Failure): number {
  return sizeOf(overlapping(calls));
}

function brokenRule(
  test: Test,
  broken: 'always' | 'eventually',
  { complaint, isSilent }: Breach,
  wrong: Operation,
  round: readonly Operation[],
): Failure {
  const source = sourceOf(test[broken] as AppRule);
  const contrasts = contrastsForRule(wrong, round, source, complaint);
  const common = { broken, wrong, calls: leadingTo(wrong, round), contrasts, ...defined({ isSilent }) };
  const words = (length: number): string => `${answerOf(wrong, contrasts, length)}, which breaks ${broken}`;
  if (complaint === undefined) {
    const text = `${words(VALUE_LENGTH)}: ${clip(hide(source), VALUE_LENGTH)}`;
    return { ...common, text, brief: words(2 * BRIEF_LENGTH) };
  }
  const place = complaint.place === undefined ? '' : ` at ${complaint.place}`;
  const text = `${words(VALUE_LENGTH)}${place}: ${wordsOf(complaint, VALUE_LENGTH)}`;
  return { ...common, text, brief: `read breaks ${broken}: ${wordsOf(complaint, BRIEF_LENGTH)}` };
}

/** What an assertion has expected of the whole answer, or else the previous read and the fields that the rule names. */
function contrastsForRule(wrong: Operation, round: readonly Operation[], source: string, complaint?: Complaint) {
  const value = wrong.completion?.value;
  const { comparison } = complaint ?? {};
  if (comparison !== undefined && isDeepStrictEqual(comparison.actual, value) && comparison.expected !== undefined)
    return [comparison.expected];
  const previous = readsOf(round).findLast((read) => read.invoke.index < wrong.invoke.index);
  const unnamed = withoutFields(value, new Set(source.match(/[\p{ID_Continue}$]+/gu)));
  return previous === undefined ? [unnamed] : [previous.completion?.value, unnamed];
}

function brokenModel({ call, expected }: Misfit, round: readonly Operation[]): Failure {
  const actual = call.completion?.value;
  const answers = expected.map(hideInData);
  // The model says nothing about the further fields of an answer, so they do not differ.
  const contrasts = answers.map((answer) => overlaid(actual, answer));
  const show = (answer: unknown, length: number): string =>
    jsonOf(answer).length <= length ? jsonOf(answer) : showDiffering(overlaid(actual, answer), [actual], length);
  const words = (length: number, count: number): string => {
    const shown = answers.slice(0, count).map((answer) => show(answer, length));
    const allowed = orList(answers.length > count ? [...shown, 'the like'] : shown) || 'another answer';
    return `${answerOf(call, contrasts.slice(0, count), length)}, but the model expects ${allowed}`;
  };
  const text = words(VALUE_LENGTH, MAX_SHOWN_ANSWERS);
  const calls = leadingTo(call, round);
  return { broken: 'model', wrong: call, calls, text, brief: words(BRIEF_LENGTH, 1), contrasts };
}

/** Leaves out the calls that had no effect, and the reads that began later or were not answered. */
function leadingTo(wrong: Operation, round: readonly Operation[]): readonly Operation[] {
  const isTellingRead = (read: Operation): boolean => isAnswered(read) && read.invoke.index <= wrong.invoke.index;
  const matters = (call: Operation): boolean =>
    call.invoke.f === READ ? isTellingRead(call) : call.completion?.type !== 'fail';
  return upTo(wrong, round).filter((call) => call === wrong || matters(call));
}

function answerOf(call: Operation, contrasts: readonly unknown[], length: number): string {
  const status = statusOf(call) ?? 0;
  const value = showResult(call.completion?.value, contrasts, length);
  return `${call.invoke.f} returned ${value}${status >= 300 ? ` with status ${status}` : ''}`;
}
