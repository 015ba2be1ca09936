/** Decides whether a round has failed. The trial, the load and the final check all ask here. */
import type { Operation } from '../../../src/history/op.js';
import { hide, hideInData } from '../../../src/secrets/hide.js';
import { clip, orList, showValue } from '../../shared/text.js';
import { READ, type Test } from './file.js';
import { misfitIn, type Misfit } from './model.js';
import { isAnswered, overlapping, readsOf, sizeOf, statusOf, upTo } from './round.js';
import { holds, type RuleName } from './rules.js';

const VALUE_LENGTH = 200;
const BRIEF_LENGTH = 28;
const MAX_SHOWN_ANSWERS = 4;

/** A wrong answer. */
export interface Failure {
  readonly broken: Exclude<RuleName, 'sometimes'> | 'model';
  readonly wrong: Operation;
  /** The calls that can have led to the wrong answer, including its own. */
  readonly calls: readonly Operation[];
  /** Completes "stock: ", as in `read returned {"sold":4}, which breaks always: (product) => product.sold <= 3`. */
  readonly text: string;
  /** The same with shorter values, and without the source of the rule. */
  readonly brief: string;
}

/** Applies `always` and the model. Throws a usage error for a mistake in either. */
export function failureIn(test: Test, round: readonly Operation[], limitMs: number): Failure | 'undecided' | undefined {
  const read = readsOf(round).find((one) => !holds(test, 'always', one, round));
  if (read !== undefined) return brokenRule(test, 'always', read, round);
  const misfit = misfitIn(test, round, limitMs);
  return typeof misfit === 'object' ? brokenModel(misfit, round) : misfit;
}

/** Applies `eventually` to the latest read. That is a failure only once the application has had its time. */
export function unsettledIn(test: Test, round: readonly Operation[]): Failure | undefined {
  const reads = readsOf(round);
  const read = reads.at(-1);
  if (read === undefined || holds(test, 'eventually', read, round)) return undefined;
  const others = round.filter((call) => call === read || !reads.includes(call));
  return brokenRule(test, 'eventually', read, others);
}

export function sizeOfFailure({ calls }: Failure): number {
  return sizeOf(overlapping(calls));
}

function brokenRule(test: Test, broken: 'always' | 'eventually', wrong: Operation, round: readonly Operation[]) {
  const source = clip(hide(sourceOf(test[broken])), VALUE_LENGTH);
  const words = (length: number): string => `${answerOf(wrong, length)}, which breaks ${broken}`;
  const text = `${words(VALUE_LENGTH)}: ${source}`;
  return { broken, wrong, calls: leadingTo(wrong, round), text, brief: words(2 * BRIEF_LENGTH) };
}

function brokenModel({ call, expected }: Misfit, round: readonly Operation[]): Failure {
  const words = (length: number, count: number): string => {
    const answers = expected.slice(0, count).map((answer) => showValue(hideInData(answer), length));
    const allowed = orList(expected.length > count ? [...answers, 'the like'] : answers) || 'another answer';
    return `${answerOf(call, length)}, but the model expects ${allowed}`;
  };
  const text = words(VALUE_LENGTH, MAX_SHOWN_ANSWERS);
  return { broken: 'model', wrong: call, calls: leadingTo(call, round), text, brief: words(BRIEF_LENGTH, 1) };
}

/** Leaves out the calls that had no effect, and the reads that began later or were not answered. */
function leadingTo(wrong: Operation, round: readonly Operation[]): readonly Operation[] {
  const isTellingRead = (read: Operation): boolean => isAnswered(read) && read.invoke.index <= wrong.invoke.index;
  return upTo(wrong, round).filter((call) =>
    call.invoke.f === READ ? isTellingRead(call) : call.completion?.type !== 'fail',
  );
}

/** The loader of the file has written 1000 as 1e3. */
function sourceOf(rule: unknown): string {
  return String(rule)
    .replace(/\s+/g, ' ')
    .replace(/\b\d+e\d\b/g, (number) => String(Number(number)));
}

function answerOf(call: Operation, length: number): string {
  const status = statusOf(call) ?? 0;
  const value = showValue(call.completion?.value, length);
  return `${call.invoke.f} returned ${value}${status >= 300 ? ` with status ${status}` : ''}`;
}
