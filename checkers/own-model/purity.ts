/** Keeps a model that modifies its input from spoiling the states and operations that a search goes back to. */
import { copyOf, FaultlineError, isSameValue, notData, type ModelByAnswers, type Seen } from '../../src/internal.js';
import type { AnyModel, ModelOp } from '../linearizable/model.js';
import { structureOf } from './structure.js';
import { attempt, withStep } from './watch.js';

/** The first `PROBES` calls of each operation are examined, and then one in every `SAMPLE`. */
const PROBES = 300;
const SAMPLE = 64;

type Input = Pick<ModelOp, 'f' | 'argument'>;
type Transition<O, R> = (state: unknown, op: O, seen?: Seen) => R;

/**
 * Once the model is seen to modify plain data, it gets only copies. Its functions throw a usage error if that comes too
 * late, or if the state cannot be copied.
 */
export function madePure(model: AnyModel): AnyModel {
  const calls = new Map<string, { count: number }>();
  let modifies = false;

  function examine<O extends Input>(transition: Transition<O, unknown>, state: unknown, op: O): void {
    const tally = calls.get(op.f) ?? calls.getOrInsert(op.f, { count: 0 });
    const count = ++tally.count;
    if (count > PROBES && count % SAMPLE !== 0) return;
    if (notData(state) !== undefined) return requireUnchanged(model, transition, state, op);
    modifies = modifiesCopies(transition, state, op);
    if (modifies && count > PROBES) throw impure(model, op.f);
  }

  function guarded<O extends Input, R>(transition: Transition<O, R>): Transition<O, R> {
    return (state, op, seen) => {
      if (!modifies) examine(transition, state, op);
      return modifies ? transition(copyOf(state), withCopiedArgument(op), seen) : transition(state, op, seen);
    };
  }

  const stepping = withStep(model, guarded(model.step.bind(model)));
  const apply = (model as Partial<ModelByAnswers<unknown>>).apply?.bind(model);
  return apply === undefined ? stepping : Object.assign(stepping, { apply: guarded(apply) });
}

function withCopiedArgument<O extends Input>(op: O): O {
  return { ...op, argument: copyOf(op.argument) };
}

function modifiesCopies<O extends Input>(transition: Transition<O, unknown>, state: unknown, op: O): boolean {
  if (typeof state !== 'object' && typeof op.argument !== 'object') return false;
  const copiedState = copyOf(state);
  const copiedOp = withCopiedArgument(op);
  attempt(() => transition(copiedState, copiedOp));
  return !isSameValue(copiedState, state) || !isSameValue(copiedOp.argument, op.argument);
}

function requireUnchanged<O extends Input>(model: AnyModel, transition: Transition<O, unknown>, state: unknown, op: O) {
  const textOf = (): string => model.key(state) + structureOf(state);
  const before = textOf();
  attempt(() => transition(state, op));
  if (textOf() !== before) throw impure(model, op.f);
}

function impure({ name }: AnyModel, f: string): FaultlineError {
  return new FaultlineError('bad-model', `the model ${name} modifies its state or its argument in ${f}`, {
    kind: 'usage',
    hint: 'The search goes back to earlier states. Change a copy instead, such as new Set(state) or [...state].',
  });
}
