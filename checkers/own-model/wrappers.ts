/** Notices a `step` that wraps its verdict as other checkers expect it: a list of next states, or `{ ok, state }`. */
import { anyOf, isRecord } from '../../src/index.js';
import { isMarked } from '../../src/internal.js';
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
  /** Whether the result of an operation decides if the wrapper is empty. A real state would not behave like that. */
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
  const shape = Array.isArray(first) ? 'a list' : `{ ${Object.keys(first).join(', ')} }`;
  return {
    isCertain: found.some((nexts) => new Set(nexts.map((next) => isRefusal(unwrapped(next, initial)))).size > 1),
    step: (state, op) => {
      const next = attempt(() => model.step(state, op));
      if (next === THROWN) return undefined;
      return wraps(next, initial) ? unwrapped(next, initial) : next;
    },
    cause: `the function step of the model ${model.name} returned ${shape}, which counts as the next state`,
    advice: HOW_TO_STEP,
  };
}

/** Whether a value has another shape than a state, and holds states or nothing. */
function wraps(next: unknown, like: unknown): next is object {
  if (isMarked(next)) return false;
  if (isRecord(next)) return stateFieldOf(next, like) !== undefined;
  if (!Array.isArray(next)) return false;
  return !Array.isArray(like) && (isPair(next, like) || next.every((state) => isLike(state, like)));
}

function unwrapped(next: object, like: unknown): unknown {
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
