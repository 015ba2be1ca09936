/** Notices a `step` that wraps its verdict, as in a list, a set or a generator of next states, or `{ ok, state }`. */
import { anyOf, isMarked, isRecord } from '../../src/internal.js';
import type { ModelOp } from '../linearizable/model.js';
import { withNonsense } from './refusals.js';
import { findIn } from './structure.js';
import { attempt, isRefusal, THROWN, type Loophole, type Watch } from './watch.js';

type Fields = Readonly<Record<string, unknown>>;

export const HOW_TO_STEP =
  'Return only the next state from step, anyOf(states) if there are several, and wrong(reason) or undefined if the ' +
  'result is impossible.';

/** The other reading of a model that leads from its initial state to something of another shape. */
export interface Wrapper extends Loophole {
  /** Whether it cannot be a state, because of its type or because an operation's result decides if it is empty. */
  readonly isCertain: boolean;
}

export function wrapperOf(watch: Watch): Wrapper | undefined {
  const { model, initial, calls } = watch;
  if ('apply' in model || initial === null) return undefined;
  const wrappersFor = (call: ModelOp): readonly object[] =>
    [call, withNonsense(call), { ...call, known: false, result: undefined }].flatMap((op) => {
      const next = attempt(() => model.step(initial, op));
      // A register may store anything.
      return wraps(next, initial) && findIn(op, (part) => part === next) === undefined ? [next] : [];
    });
  const found = calls.map(wrappersFor);
  const [first] = found.flat();
  if (first === undefined) return undefined;
  const isSometimesEmpty = (nexts: readonly object[]): boolean =>
    new Set(nexts.map((next) => isRefusal(unwrapped(next, initial)))).size > 1;
  return {
    isCertain: nonStateOf(first) !== undefined || found.some(isSometimesEmpty),
    step: (state, op) => {
      const next = attempt(() => model.step(state, op));
      if (next === THROWN) return undefined;
      return wraps(next, initial) ? unwrapped(next, initial) : next;
    },
    cause: `the function step of the model ${model.name} returned ${shapeOf(first)}, which counts as the next state`,
    advice: HOW_TO_STEP,
  };
}

function shapeOf(wrapper: object): string {
  if (Array.isArray(wrapper)) return 'a list';
  if (wrapper instanceof Set) return 'a Set';
  return nonStateOf(wrapper) ?? `{ ${Object.keys(wrapper).join(', ')} }`;
}

/** Names a value that is never meant as a state. */
function nonStateOf(next: unknown): string | undefined {
  if (next instanceof Iterator) return 'an iterator';
  if (next instanceof Promise) return 'a promise';
  return next instanceof Error ? 'an error' : undefined;
}

/** Whether a value has another shape than a state, and holds states or nothing. */
function wraps(next: unknown, like: unknown): next is object {
  if (isMarked(next)) return false;
  if (nonStateOf(next) !== undefined) return true;
  if (next instanceof Set) return !(like instanceof Set) && [...next].every((state) => isLike(state, like));
  if (isRecord(next)) return stateFieldOf(next, like) !== undefined;
  if (!Array.isArray(next)) return false;
  return !Array.isArray(like) && (isPair(next, like) || next.every((state) => isLike(state, like)));
}

function unwrapped(next: object, like: unknown): unknown {
  if (next instanceof Set || next instanceof Iterator) return anyOf(next as Iterable<unknown>);
  if (nonStateOf(next) !== undefined) return undefined;
  if (!Array.isArray(next)) {
    const fields = next as Fields;
    const { [stateFieldOf(fields, like) as string]: state, ...flags } = fields;
    return Object.values(flags).includes(false) ? undefined : state;
  }
  if (!isPair(next, like)) return anyOf(next);
  return next[0] === true ? next[1] : undefined;
}

/** The field that holds the state, in an object that cannot be a state itself. */
function stateFieldOf(fields: Fields, like: unknown): string | undefined {
  if ('state' in fields) return isRecord(like) && 'state' in like ? undefined : 'state';
  const hasFlag = Object.values(fields).some((value) => typeof value === 'boolean');
  return hasFlag && !isRecord(like) ? Object.keys(fields).find((name) => isLike(fields[name], like)) : undefined;
}

/** Whether a list is `[ok, state]`. */
function isPair(list: readonly unknown[], like: unknown): boolean {
  return list.length === 2 && typeof list[0] === 'boolean' && typeof like !== 'boolean';
}

function isLike(state: unknown, like: unknown): boolean {
  return typeof state === typeof like && Array.isArray(state) === Array.isArray(like);
}
