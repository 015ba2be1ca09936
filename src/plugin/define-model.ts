import { FaultlineError } from '../errors.js';
import { canonical, isCanonical } from '../history/canonical.js';
import { notData } from '../history/data.js';
import { isSameValue } from '../history/same-value.js';
import type { ModelOp, SequentialModel } from './model.js';
import { anyOf, isMarked, reasonsIn, statesIn, wrong, type AnyOf, type NextState } from './next-states.js';

/** Marks a key function that gives different states different keys. */
const EXACT = Symbol.for('faultline.exactKey');

/** The fields that all custom models have. */
interface ModelParts<S> extends Pick<SequentialModel<S>, 'spansKeys' | 'observes' | 'overwrites' | 'leadsTo'> {
  readonly name: string;
  /** Defaults to the name. */
  readonly description?: string;
  /** The supported operations, each with a description of its argument and result. */
  readonly operations: Readonly<Record<string, string>>;
  /** Returns the initial state. `initial` is the check's option of that name, if it was set. */
  init(initial?: unknown): S | AnyOf<S>;
  /**
   * Returns a hash of a state that is not plain data. Equal states must have the same one, and states that share one
   * are compared. Defaults to the state as JSON.
   */
  key?(state: S): string;
  /** Formats a state for display. Defaults to its key. */
  show?(state: S): string;
}

/** What an operation does in one state. */
export interface Answer<S> {
  readonly state: S;
  readonly result?: unknown;
}

/** The `step` that is made from `apply` takes this as a third argument, and passes it what `apply` has returned. */
export type Seen = (answer: NextState<Answer<unknown>>) => void;

/** A model written like a sequential implementation, where each operation has one possible result in each state. */
export interface ModelByAnswers<S> extends ModelParts<S> {
  /**
   * Returns the next state and the operation's result, or `anyOf` several such answers. If the operation is impossible
   * in this state, returns `wrong(reason)` or undefined. It must be a pure function and must not modify `state`. Leave
   * out `result` for an operation whose result is never checked. Otherwise give one in every state, with null for
   * "nothing".
   */
  apply(state: S, op: Pick<ModelOp, 'f' | 'key' | 'argument'>): NextState<Answer<S>>;
}

/** A model for operations with several possible results. See SequentialModel. */
export interface ModelBySteps<S>
  extends ModelParts<S>, Partial<Omit<SequentialModel<S>, keyof ModelParts<S> | 'step'>> {
  /**
   * Returns the next state, or `anyOf` several. If the operation cannot have this result in this state, returns
   * `wrong(reason)` or undefined. It must be a pure function.
   */
  step(state: S, op: ModelOp): NextState<S>;
}

/**
 * Defines a custom model with either `apply`, which computes results, or `step`, which accepts or rejects them. An
 * operation with an unknown outcome may have had any result. A `step` function must allow for that itself, and receives
 * `result: undefined` in that case.
 *
 * @example
 * const account = defineModel({
 *   name: 'account',
 *   operations: { deposit: 'a number -> null', balance: 'null -> a number' },
 *   init: () => 0,
 *   apply: (cents, { f, argument }) =>
 *     f === 'deposit' ? { state: cents + argument } : { state: cents, result: cents },
 * });
 */
export function defineModel<S>(parts: ModelByAnswers<S> | ModelBySteps<S>): SequentialModel<S> {
  const { name } = parts;
  const key = (state: S): string => keyOf(parts, state);
  const model = {
    ...parts,
    description: parts.description ?? name,
    key: Object.assign(key, { [EXACT]: parts.key === undefined || hasExactKey(parts) }),
    ...('apply' in parts && { step: (state: S, op: ModelOp, seen?: Seen) => stepBy(parts, state, op, seen) }),
  };
  // The checker resolves `anyOf` and `wrong` before it searches.
  return assertModel(model as SequentialModel<S>);
}

/** Whether a model has the default key, which is the whole state. */
export function hasExactKey(model: { readonly key?: unknown }): boolean {
  return Reflect.get(Object(model.key) as object, EXACT) === true;
}

function stepBy<S>(parts: ModelByAnswers<S>, state: S, op: ModelOp, seen?: Seen): NextState<S> {
  const answer = parts.apply(state, { f: op.f, key: op.key, argument: op.argument }) ?? undefined;
  seen?.(answer);
  if (!isMarked(answer)) return answer === undefined ? undefined : stateAfter(parts.name, answer, op);
  const states = statesIn(answer).map((one) => stateAfter(parts.name, one, op));
  return anyOf([...states, ...reasonsIn(answer).map(wrong)]);
}

/** Returns undefined if the answer has another result than the operation. */
function stateAfter<S>(name: string, answer: Answer<S>, { f, result }: ModelOp): S | undefined {
  const flaw = flawOf(answer);
  if (flaw !== undefined)
    throw slip(
      `the model ${name} returned ${flaw} for ${f}`,
      'apply must return { state, result } at once, also if the state stays the same. For several possible answers, ' +
        'return anyOf(answers). If the operation is impossible, return wrong(reason) or undefined.',
    );
  if (answer.result === undefined || result === undefined) return answer.state;
  if (!hidesContents(answer.result)) return isSameValue(answer.result, result) ? answer.state : undefined;
  throw slip(
    `the model ${name} gave ${kindOf(answer.result)} as the result of ${f}`,
    'Give the result as the history has it, as in [...set] or Object.fromEntries(map). Use anyOf and wrong in place ' +
      'of the whole answer.',
  );
}

/** An answer of another shape would pass for a refusal, or for one whose result is not checked. */
function flawOf(answer: unknown): string | undefined {
  if (typeof answer !== 'object' || answer === null) return answer === null ? 'null' : `a ${typeof answer}`;
  if (!('state' in answer)) return answer instanceof Promise ? 'a promise' : 'no field "state"';
  for (const field in answer) if (field !== 'state' && field !== 'result') return `the unknown field "${field}"`;
  return undefined;
}

function kindOf(value: object): string {
  return isMarked(value) ? 'anyOf or wrong' : `a ${value.constructor.name}`;
}

/** Such a value has no fields, so it would equal every empty object and nothing else. */
function hidesContents(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  const isCollection = value instanceof Map || value instanceof Set;
  return isCollection || value instanceof Date || value instanceof Promise || isMarked(value);
}

function keyOf<S>(parts: ModelParts<S>, state: S): string {
  if (parts.key === undefined) return keyOfData(state, parts.name);
  const key = parts.key(state) as string | number | undefined;
  if (key !== undefined) return String(key);
  throw slip(
    `the function key of the model ${parts.name} returned nothing`,
    'Return a string that equal states share.',
  );
}

function slip(message: string, hint: string): FaultlineError {
  return new FaultlineError('bad-model', message, { kind: 'usage', hint });
}

function keyOfData(state: unknown, name: string): string {
  if (typeof state !== 'number' && isCanonical(state)) return JSON.stringify(state);
  const reason = notData(state);
  if (reason === undefined) return canonical(state);
  throw new FaultlineError(
    'model-state',
    `the model ${name}: its state contains a value that cannot be compared: ${reason}`,
    {
      kind: 'usage',
      hint:
        'Use plain data for the state, or add a key(state) function that returns the same string for equal states. ' +
        'For a Set, that may be JSON.stringify([...state].sort()).',
    },
  );
}

/** Returns the model if it is complete. Otherwise throws FaultlineError `bad-model` (usage). */
export function assertModel<M extends Pick<SequentialModel<unknown>, 'name' | 'operations'>>(model: M): M {
  const { name, operations } = model as Partial<SequentialModel<unknown>>;
  if (typeof name !== 'string' || name === '') throw modelError('a model needs a name');
  if (operations === null || typeof operations !== 'object' || Array.isArray(operations))
    throw modelError(`the model ${name} needs its operations as an object, keyed by name`);
  for (const part of ['init', 'step', 'key'] as const) {
    if (typeof (model as Partial<SequentialModel<unknown>>)[part] !== 'function')
      throw modelError(`the model ${name} needs the function ${part}()`);
  }
  return model;
}

function modelError(message: string): FaultlineError {
  return slip(
    message,
    'Create a model with defineModel({ name, operations, init, apply }), or pass a built-in model, ' +
      'such as registerModel, or its name, such as "register".',
  );
}
