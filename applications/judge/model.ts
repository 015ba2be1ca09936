/** Checks a round against the class in `model`, with the checker of linearizability. */
import { inspect } from 'node:util';
import { checkOperations } from '../../runner/index.js';
import { ExactNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';
import { isBigintError, USE_BIGINT } from '../../src/history/large-integer.js';
import type { Operation } from '../../src/history/op.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';
import type { SequentialModel } from '../../src/plugin/model.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { READ, SETUP, type Test } from '../file.js';
import { parseKeepingIntegers } from '../requests/large-integers.js';
import { withOriginals } from './originals.js';
import { asJson } from '../requests/outcome.js';
import {
  endOf,
  hasSucceeded,
  isAction,
  isAnswered,
  isDoubted,
  isPartlyDone,
  isUnclear,
  mayHaveMetConflict,
  upTo,
} from '../round.js';

const MEMORY_LIMIT_BYTES = 256 * 1024 ** 2;
const MAX_EXPECTED = 20;
/** A model is asked for its refusals by repeating a call this often, which uses up a small stock. */
const REPEATS = 20;
const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Infinity };

/** The first answer of a round that fits no order of its calls, and the answers that would. */
export interface Misfit {
  readonly call: Operation;
  readonly expected: readonly unknown[];
}

/** The calls that have taken effect, in order. A class cannot be copied, so each step plays them again. */
interface State {
  readonly applied: readonly Operation[];
  readonly key: string;
}

/** Returns undefined if the answers fit the model, and `undecided` if the time was too short to tell. */
export function misfitIn(
  test: Test,
  round: readonly Operation[],
  timeLimitMs: number,
): Misfit | 'undecided' | undefined {
  if (test.model === undefined) return undefined;
  const fits = (calls: readonly Operation[], onAnswer?: Listener) => fitsModel(test, calls, timeLimitMs, onAnswer);
  const calls = round
    .filter((call) => (isAction(call) ? call.completion?.type !== 'fail' : isAnsweredRead(call)))
    .filter((call) => !mayHaveMetConflict(call, round) || knowsAnswer(test, call, round))
    .map((call) => (isOpen(test, call, round) ? { invoke: call.invoke } : call));
  const verdict = fits(calls);
  if (verdict !== false) return verdict === true ? undefined : 'undecided';

  const answered = calls.filter(isAnswered).sort((a, b) => endOf(a) - endOf(b));
  const call = answered.find((last) => fits(asOf(last, calls)) === false);
  if (call === undefined) return 'undecided';
  const prefix = asOf(call, calls);
  const candidates = new Set<string>();
  fits(prefix, (answering, answer) => answering === call && candidates.add(asJson(answer)));
  const withAnswer = (value: unknown): readonly Operation[] =>
    prefix.map((one) => (one === call && one.completion ? { ...one, completion: { ...one.completion, value } } : one));
  const answers = [...candidates].slice(0, MAX_EXPECTED).map(parseKeepingIntegers);
  return { call, expected: answers.filter((answer) => fits(withAnswer(answer)) === true) };
}

/** Whether the model has an opinion on the answer to a call, if it comes after those that it may have followed. */
export function expectsAnswer(test: Test, call: Operation, round: readonly Operation[]): boolean {
  const others = upTo(call, round).filter((one) => one !== call && isAction(one) && hasSucceeded(one));
  return call.invoke.f !== SETUP && played(test, [...others, call]).answer !== undefined;
}

/** Whether the model ever gives the answer of this call. It takes one call at a time, so it knows no "busy". */
function knowsAnswer(test: Test, call: Operation, round: readonly Operation[]): boolean {
  const others = round.filter((one) => one !== call && isAction(one));
  const repeats = Array.from({ length: REPEATS }, () => call);
  const prefixes = [others, repeats].flatMap((calls) => calls.map((_, length) => calls.slice(0, length)));
  return [...prefixes, others].some((prefix) => {
    const { answer } = played(test, [...prefix, call]);
    return answer !== undefined && hasAnswer(call, answer);
  });
}

/** Whether a call may or may not count, despite its answer. A model that gives an answer knows what that means. */
function isOpen(test: Test, call: Operation, round: readonly Operation[]): boolean {
  return isPartlyDone(call) || (isUnclear(call) && !expectsAnswer(test, call, round));
}

function isAnsweredRead(call: Operation): boolean {
  return call.invoke.f === READ && isAnswered(call);
}

/** The round as it was when a call ended. The calls that were still open have no outcome. */
function asOf(last: Operation, calls: readonly Operation[]): readonly Operation[] {
  return upTo(last, calls).map((call) => (endOf(call) <= endOf(last) ? call : { invoke: call.invoke }));
}

/** Gets each answer that the model gives during the search. */
type Listener = (call: Operation, answer: unknown) => unknown;

function fitsModel(test: Test, calls: readonly Operation[], timeLimitMs: number, onAnswer?: Listener) {
  const model: SequentialModel<State> = {
    name: 'application',
    description: 'The model of a test.',
    operations: { call: 'The position of a call in its round.' },
    init: () => ({ applied: [], key: played(test, []).key }),
    key: ({ key }) => key,
    step: (state, { argument }) => next(test, state, calls[argument as number] as Operation, onAnswer),
  };
  // A call without a completion need not count. If a doubted one does, `next` still holds it to its answer.
  const numbered = calls.map((call, value) => ({
    invoke: { ...call.invoke, f: 'call', value },
    ...(call.completion && !isDoubted(call) && { completion: { ...call.completion, f: 'call', value } }),
  }));
  const limits = { timeLimitMs, memoryLimitBytes: MEMORY_LIMIT_BYTES };
  return checkOperations(numbered, model, { ...limits, explain: false, details: false }).valid;
}

function next(test: Test, state: State, call: Operation, onAnswer: Listener | undefined): State | undefined {
  const applied = [...state.applied, call];
  const { answer, key } = played(test, applied);
  const after = isAction(call) ? { applied, key } : state;
  if (!isAnswered(call)) return after;
  // A method that says nothing about the answer describes a success.
  if (answer === undefined) return hasSucceeded(call) || isDoubted(call) ? after : state;
  onAnswer?.(call, answer);
  return hasAnswer(call, answer) ? after : undefined;
}

function hasAnswer({ completion }: Operation, answer: unknown): boolean {
  const expected = parseKeepingIntegers(asJson(answer));
  return withOriginals({ value: completion?.value }, ({ value }) => matches(expected, value));
}

/** Makes the calls on a new instance. Returns the last answer and the state afterward. */
function played({ name, model: Model }: Test, calls: readonly Operation[]): { answer: unknown; key: string } {
  let answer: unknown;
  let instance: object | undefined;
  try {
    instance = Model && new Model();
    for (const { invoke } of calls) {
      const method: unknown = Reflect.get(instance ?? {}, invoke.f);
      answer = typeof method === 'function' ? Reflect.apply(method, instance, [invoke.value]) : undefined;
    }
  } catch (error) {
    throw mistake(
      `${name}: the model threw: ${messageWithPlace(error)}`,
      isBigintError(error)
        ? USE_BIGINT
        : 'Its methods must work in any order. If the application refuses a call, return that answer.',
    );
  }
  if (!(answer instanceof Promise)) return { answer, key: inspect(instance, WHOLE) };
  answer.catch(() => undefined);
  throw mistake(`${name}: a method of the model returned a promise`, 'Remove async.');
}

/** Whether an answer has everything that is expected. An object may have further fields, such as a timestamp. */
function matches(expected: unknown, actual: unknown): boolean {
  if (Array.isArray(expected))
    return (
      Array.isArray(actual) && actual.length === expected.length && expected.every((e, i) => matches(e, actual[i]))
    );
  // The JSON of a bigint is a string.
  if (actual instanceof ExactNumber) return expected === actual || expected === actual.text;
  if (!isRecord(expected)) return expected === actual;
  return isRecord(actual) && Object.entries(expected).every(([field, value]) => matches(value, actual[field]));
}
