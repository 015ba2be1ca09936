import type { ModelOp, SequentialModel } from '../../src/index.js';
import type { Budget } from '../shared/budget.js';
import type { ObjectHistory, Quick } from './object-history.js';

export type { ModelOp };

/**
 * What an operation does with a register: a read gives its result, a write puts its argument, a cas with the argument
 * [from, to] puts `to` if it finds `from`.
 */
export type RegisterRole = 'read' | 'write' | 'cas';

/** A model with what the checkers know of the built-in ones. */
export interface Model<S> extends SequentialModel<S> {
  /** If the model is a register: what its operations do with it. */
  readonly register?: Readonly<Record<string, RegisterRole>>;
  /**
   * Whether the operation is possible in every state and says nothing of it. If no observer sees what it did, it can
   * stand just before one that overwrites that.
   */
  isBlind?(op: ModelOp): boolean;
  /**
   * Given all observers of a history, tells whether one of them can have seen that the operation took effect. If none
   * has, an operation in doubt can be taken out of every order.
   */
  witnesses?(observers: readonly ModelOp[]): (op: ModelOp) => boolean;
  /** Whether the object only grows, so that `leadsTo` holds, given all operations of a history. Default: it does. */
  grows?(ops: readonly ModelOp[]): boolean;
  /** Algorithms that decide some histories of the model faster than a search. */
  quick?(history: ObjectHistory, initial: unknown): Quick;
  /**
   * Of a history: which operations made what an operation saw. One that is in doubt and made nothing that is known to
   * have been seen can be taken out of every order. Undefined: that is not so, or cannot be told.
   */
  sources?(history: ObjectHistory): (op: number) => readonly number[];
  /** An algorithm for what `quick` does not decide, which may take long: it gives up at the limits of a budget. */
  thorough?(history: ObjectHistory, initial: unknown, budget: Budget): Quick;
}
