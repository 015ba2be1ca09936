/**
 * Turns a user's model into one that the search can use, with at most one next state for each step. Where the model
 * allows several, the search gets their set as one state (the powerset construction).
 */
import { hasExactKey, isMarked, reasonsIn, statesIn } from '../../src/internal.js';
import type { AnyModel, ModelOp } from '../linearizable/model.js';
import { models } from '../linearizable/models/index.js';
import { StateIds } from '../linearizable/state-ids.js';
import { assertExact, assertExactState, ExactInputs, explainedError } from './exact.js';
import { answersOf, withStep } from './watch.js';

/** Two or more states that the object may be in, ordered by their keys. */
export class Several {
  readonly states: readonly unknown[];
  readonly key: string;

  constructor(keyed: readonly { readonly state: unknown; readonly key: string }[]) {
    const sorted = keyed.toSorted((a, b) => Number(a.key > b.key) - Number(a.key < b.key));
    this.states = sorted.map(({ state }) => state);
    this.key = sorted.map(({ key }) => `\0${key.length}:${key}`).join('');
  }
}

const STATES_SHOWN = 8;

/** `used` is the model as it was `written`, or a copy with a `step` that watches or corrects it. */
export function searchable(written: AnyModel, used = written): AnyModel {
  const builtIns = Object.values(models);
  if (builtIns.some((other) => other.step === written.step)) return used;
  const { name } = used;
  const inputs = new ExactInputs();
  const keyIsHash = !hasExactKey(written) && !builtIns.some((other) => other.key === written.key);
  const keyed = { key, keyIsHash };

  function key(state: unknown): string {
    if (state instanceof Several) return state.key;
    // A model that was not made by defineModel may return a number.
    const text = String((used as { key(state: unknown): unknown }).key(state));
    assertExactState(name, state, text);
    return text;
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
    if (!(state instanceof Several)) return asOne(ask(state, op), keyed);
    const nexts = state.states.flatMap((one) => statesIn(ask(one, op)));
    const isSame = nexts.length === state.states.length && nexts.every((next, i) => next === state.states[i]);
    return isSame ? state : unionOf(nexts, keyed);
  }

  return {
    ...withStep(used, step),
    ...keyed,
    ...hintsOf(used, inputs),
    isOwn: true,
    init: (initial) => asOne(used.init(inputs.value(initial)), keyed),
    reasons: (state, op) => membersOf(state).flatMap((one) => reasonsIn(ask(one, op))),
    show: (state) => shown(membersOf(state), used),
  };
}

function asOne(next: unknown, keyed: Pick<AnyModel, 'key' | 'keyIsHash'>): unknown {
  return isMarked(next) ? unionOf(statesIn(next), keyed) : next;
}

function unionOf(states: readonly unknown[], keyed: Pick<AnyModel, 'key' | 'keyIsHash'>): unknown {
  if (states.length <= 1) return states[0];
  const ids = new StateIds(keyed);
  const different = states.flatMap((state) => {
    const fresh = ids.states.length;
    return ids.id(state) === fresh ? [{ state, key: ids.lastKey }] : [];
  });
  return different.length === 1 ? states[0] : new Several(different);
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
