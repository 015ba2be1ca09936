/** Tells whether an `apply` that gives no result means "any answer is right", or means that nothing was found. */
import { canonical } from '../../src/internal.js';
import type { ModelOp } from '../linearizable/model.js';
import { isSameState } from '../linearizable/state-ids.js';
import { replyOf } from '../meaning/replies.js';
import { listOf } from '../shared/words.js';
import { attempt, isRefusal, THROWN, type Applied, type Loophole, type Watch } from './watch.js';

/** What one call does in the states of the sample. */
interface Behavior {
  readonly givesResult: boolean;
  readonly changesState: boolean;
  /** Whether it has the field `result`, even if that is undefined. */
  readonly hasField: boolean;
}

const OK = /^ok$/i;

/** The names of the operations whose answers the model has let pass, although it seems meant to check them. */
export function doubtfulNames(watch: Watch): readonly string[] {
  const isDoubtful = (op: ModelOp): boolean => {
    const { givesResult, changesState, hasField } = behaviorOf(op, watch);
    // An operation that neither changes nor returns anything is a read whose look-up has missed.
    return givesResult || (hasField && !changesState && !OK.test(String(op.result)));
  };
  return [...watch.unchecked].filter(([f, calls]) => watch.answered.has(f) || calls.some(isDoubtful)).map(([f]) => f);
}

export function resultLoophole(watch: Watch, names: readonly string[]): Loophole | undefined {
  if (names.length === 0) return undefined;
  const { model } = watch;
  const behaviors = new Map<string, Behavior>();
  // Reads and writes may share one name.
  const isPlainChange = (op: ModelOp): boolean => {
    const call = canonical([op.f, op.argument]);
    const behavior = behaviors.get(call) ?? behaviorOf(op, watch);
    behaviors.set(call, behavior);
    return behavior.changesState && !behavior.givesResult;
  };
  return {
    step: (state, op) => {
      const next = model.step(state, op);
      if (isRefusal(next) || (op.result ?? null) === null || !names.includes(op.f)) return next;
      const applied = watch.apply(state, op);
      if (applied === undefined || applied.result !== undefined) return next;
      const isAcknowledged = !('result' in applied) && changes(watch, state, applied) && acknowledges(op);
      return isAcknowledged || isPlainChange(op) ? next : undefined;
    },
    cause:
      `the function apply of the model ${model.name} gave undefined as the result of ${listOf(names)}, ` +
      'which lets any answer pass',
    advice:
      'Give a result in every state, as in `result: list[0] ?? null`. To check no answer of an operation, always ' +
      'leave out the field result. To allow several answers, define step instead of apply.',
  };
}

function behaviorOf(op: ModelOp, watch: Watch): Behavior {
  const applyTo = (state: unknown): readonly (readonly [unknown, Applied])[] => {
    const applied = attempt(() => watch.apply(state, op));
    return applied === undefined || applied === THROWN ? [] : [[state, applied]];
  };
  const once = watch.states.flatMap(applyTo);
  // A call that returns the previous value gives a result when it is repeated.
  const all = [...once, ...once.flatMap(([, { state }]) => applyTo(state))];
  return {
    givesResult: all.some(([, { result }]) => result !== undefined),
    changesState: once.some(([state, applied]) => changes(watch, state, applied)),
    hasField: once.some(([, applied]) => Object.hasOwn(applied, 'result')),
  };
}

function changes({ model }: Watch, state: unknown, applied: Applied): boolean {
  return attempt(() => isSameState({ key: (one) => model.key(one), keyIsHash: true }, applied.state, state)) === false;
}

function acknowledges({ f, argument, result }: ModelOp): boolean {
  return replyOf(f, result) === 'done' || canonical(result) === canonical(argument);
}
