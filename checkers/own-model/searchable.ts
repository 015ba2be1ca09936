/**
 * Turns a user's model into one that the search can use, with at most one next state for each step. Where the model
 * allows several, the search gets their set as one state (the powerset construction).
 */
import { hasExactKey, isMarked, reasonsIn, statesIn } from '../../src/internal.js';
import type { AnyModel, ModelOp } from '../linearizable/model.js';
import { models } from '../linearizable/models/index.js';
import { StateIds } from '../linearizable/state-ids.js';
import { assertExact, assertExactState, ExactInputs, explainedError } from './exact.js';
import { Breadth, Several } from './several.js';
import { answersOf, withStep } from './watch.js';

type Sets = Pick<AnyModel, 'key' | 'keyIsHash' | 'assertState'> & { readonly breadth: Breadth };

const STATES_SHOWN = 8;

/** `used` is the model as it was `written`, or a copy with a `step` that watches or corrects it. */
export function searchable(written: AnyModel, used = written): AnyModel {
  const builtIns = Object.values(models);
  if (builtIns.some((other) => other.step === written.step)) return used;
  const { name } = used;
  const inputs = new ExactInputs();
  const keyIsHash = !hasExactKey(written) && !builtIns.some((other) => other.key === written.key);
  const sets = { key, keyIsHash, assertState, breadth: new Breadth() };

  function key(state: unknown): string {
    if (state instanceof Several) return state.key;
    // A model that was not made by defineModel may return a number.
    const given: unknown = used.key(state);
    return typeof given === 'string' ? given : String(given);
  }

  function assertState(state: unknown, text: string): void {
    if (!(state instanceof Several)) assertExactState(name, state, text);
  }

  function ask(state: unknown, given: ModelOp): unknown {
    const op = inputs.op(given);
    try {
      if (op.result !== given.result) assertExact(name, answersOf(written, state, op));
      return used.step(state, op);
    } catch (error) {
      throw explainedError(name, op.f, error);
    }
  }

  function step(state: unknown, op: ModelOp): unknown {
    if (!(state instanceof Several)) return asOne(ask(state, op), sets);
    const nexts = state.states.values().flatMap((one) => statesIn(ask(one, op)));
    return unionOf(nexts, sets, state);
  }

  return {
    ...withStep(used, step),
    ...sets,
    ...hintsOf(used, inputs),
    isOwn: true,
    init: (initial) => asOne(used.init(inputs.value(initial)), sets),
    reasons: (state, op) => membersOf(state).flatMap((one) => reasonsIn(ask(one, op))),
    show: (state) => shown(membersOf(state), used),
  };
}

function asOne(next: unknown, sets: Sets): unknown {
  return isMarked(next) ? unionOf(statesIn(next), sets) : next;
}

/** Returns `before` itself if it has just these states, as it does after most reads. */
function unionOf(states: Iterable<unknown>, sets: Sets, before?: Several): unknown {
  const ids = new StateIds(sets);
  const different: { readonly state: unknown; readonly key: string }[] = [];
  for (const state of states) {
    if (ids.id(state) < different.length) continue;
    if (!sets.breadth.admits(different.length)) break;
    different.push({ state, key: ids.lastKey });
  }
  if (different.length <= 1) return different[0]?.state;
  const isSame = different.length === before?.states.length && before.states.every((one, i) => one === ids.states[i]);
  return isSame ? before : new Several(different);
}

function membersOf(state: unknown): readonly unknown[] {
  return state instanceof Several ? state.states : [state];
}

function hintsOf(model: AnyModel, inputs: ExactInputs): Partial<AnyModel> {
  const leadsTo = (state: unknown, op: ModelOp): boolean => model.leadsTo?.(state, inputs.op(op)) !== false;
  return {
    ...(model.observes && { observes: (op) => model.observes?.(inputs.op(op)) === true }),
    ...(model.overwrites && { overwrites: (op) => model.overwrites?.(inputs.op(op)) === true }),
    ...(model.leadsTo && {
      leadsTo: (state, op) =>
        state instanceof Several ? state.states.some((one) => leadsTo(one, op)) : leadsTo(state, op),
    }),
  };
}

function shown(states: readonly unknown[], model: AnyModel): string {
  const texts = states.slice(0, STATES_SHOWN).map((state) => model.show?.(state) ?? model.key(state));
  return [...texts, ...(states.length > STATES_SHOWN ? [`${states.length - STATES_SHOWN} more`] : [])].join(' or ');
}
