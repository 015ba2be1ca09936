/**
 * A proof releases the operations outside it, by treating their outcomes as unknown. That covers what they really did
 * only if the model lets an unknown outcome do all that a known one does. A user's `step` need not: it may leave the
 * state alone if the ID that a call returned is unknown. This builds a model in which a released operation may also
 * have any result that the same call has in the history. Its states are sets of the user's states.
 */
import { groupBy, ValueTable } from '../../src/internal.js';
import type { Context } from './decide.js';
import { Kinds } from './kinds.js';
import type { AnyModel, Model, ModelOp } from './model.js';
import { models } from './models/index.js';
import { PENDING, type ObjectHistory } from './object-history.js';
import { partOf } from './part.js';
import { IMPOSSIBLE, States } from './states.js';

/** A history with the model to search it by. */
export interface Scene {
  readonly history: ObjectHistory;
  readonly context: Context;
}

/** The IDs of states, in ascending order. */
type StateSet = readonly number[];

/** A larger set is replaced by ANY_STATE, in which every operation is possible. */
const MAX_STATES = 256;
const ANY_STATE: StateSet = [];
const STATES_SHOWN = 4;

export function hasBuiltInRules(model: AnyModel): boolean {
  return Object.values(models).some((builtIn) => builtIn.step === model.step);
}

/** Whether an unknown outcome is certain to allow all that a known one does. `apply` never sees the result. */
export function unknownAllowsAll(model: AnyModel): boolean {
  return 'apply' in model || hasBuiltInRules(model);
}

/**
 * The same operations with the same indexes, for a model over sets of states. Each result is the operation's kind, and
 * each argument stands for the kinds that it may have once it is released.
 */
export class OtherOutcomes implements Scene {
  readonly history: ObjectHistory;
  readonly context: Context;
  /** False once a set of states has been too large. An order that was found may then not exist. */
  isExact = true;
  readonly #original: Context;
  readonly #start: number;
  readonly #choices: (readonly number[])[] = [];

  /** `start` is the ID of the first state. */
  constructor({ history, context }: Scene, start = context.states.id(context.model.init(context.initial))) {
    const { size, ret } = history;
    this.#original = context;
    this.#start = start;
    const ops = [...ret.keys()];
    const recorded = context.kinds.of(history);
    const unknown = context.kinds.of(partOf(history, ops, () => false));
    const values = new ValueTable();
    const argument = new Int32Array(size);
    // An operation whose outcome really is unknown has no other choice.
    for (const calls of groupBy(ops, (op) => `${unknown[op]} ${ret[op] === PENDING}`).values()) {
      const others = unknownAllowsAll(context.model) ? [] : calls.map((op) => recorded[op] as number);
      const index = this.#choices.push([...new Set([unknown[calls[0]] as number, ...others])]) - 1;
      for (const op of calls) argument[op] = values.id(index);
    }
    const result = recorded.map((kind, op) => (ret[op] === PENDING ? -1 : values.id(kind)));
    const none = new Int32Array(size).fill(-1);
    this.history = { ...history, values, argument, argument2: none, result, result2: none };
    const model = this.#model() as AnyModel;
    const kinds = new Kinds(model, values);
    this.context = { model, initial: undefined, kinds, states: new States(model, kinds) };
  }

  #model(): Model<StateSet> {
    const { model, kinds, states } = this.#original;
    // The look-ahead has to know of every operation that may overwrite the state.
    const hidesOverwrite = this.#choices.some(
      (choices) => choices.some((kind) => kinds.overwrites[kind] === 1) && !this.#overwrites(choices),
    );
    const leadsTo = (set: StateSet, op: ModelOp): boolean =>
      set === ANY_STATE || set.some((state) => this.#kindsOf(op).some((kind) => states.leadsTo(state, kind)));
    return {
      name: model.name,
      description: model.description,
      operations: model.operations,
      init: () => [this.#start],
      step: (set, op) => this.#step(set, op),
      key: (set) => set.join(),
      show: (set) => this.#show(set),
      observes: (op) => this.#kindsOf(op).every((kind) => kinds.observes[kind] === 1),
      overwrites: (op) => this.#overwrites(this.#kindsOf(op)),
      ...(states.grows && !hidesOverwrite && { leadsTo }),
    };
  }

  #kindsOf({ known, argument, result }: ModelOp): readonly number[] {
    return known ? [result as number] : (this.#choices[argument as number] as readonly number[]);
  }

  #overwrites(choices: readonly number[]): boolean {
    const { kinds, states } = this.#original;
    if (choices.some((kind) => kinds.overwrites[kind] === 0)) return false;
    return new Set(choices.map((kind) => states.step(this.#start, kind))).size === 1;
  }

  #step(set: StateSet, op: ModelOp): StateSet | undefined {
    const { states } = this.#original;
    const choices = this.#kindsOf(op);
    if (this.#overwrites(choices)) return [states.step(this.#start, choices[0] as number)];
    if (set === ANY_STATE) return set;
    const nexts = new Set<number>();
    for (const state of set) {
      for (const kind of choices) {
        const next = states.step(state, kind);
        // A released operation that changes nothing might as well not have happened.
        if (next !== IMPOSSIBLE && (op.known || next !== state)) nexts.add(next);
      }
      if (nexts.size > MAX_STATES) {
        this.isExact = false;
        return ANY_STATE;
      }
    }
    return nexts.size === 0 ? undefined : [...nexts].sort((a, b) => a - b);
  }

  #show(set: StateSet): string {
    const shown = set.slice(0, STATES_SHOWN).map((state) => this.#original.states.show(state));
    return [...shown, ...(set.length > STATES_SHOWN ? [`${set.length - STATES_SHOWN} more`] : [])].join(' or ');
  }
}
