import type { AnomalyEdge, ModelOp, SequentialModel } from '../../src/internal.js';
import type { Breadth } from '../own-model/several.js';
import type { Budget } from '../shared/budget.js';
import type { Bearing } from './bearing.js';
import type { ObjectHistory, Quick } from './object-history.js';

export type { ModelOp };

/**
 * The role of a register operation. A read returns the value, a write stores its argument, and a cas with the argument
 * [from, to] stores `to` if it finds `from`.
 */
export type RegisterRole = 'read' | 'write' | 'cas';

/** A model, extended with the optimization hooks that built-in models provide. */
export interface Model<S> extends SequentialModel<S> {
  /** Set for a user's model, whose hints may be wrong and whose results may mean anything. */
  readonly isOwn?: true;
  /** Whether different states may have the same key. See StateIds. */
  readonly keyIsHash?: boolean;
  /** Is called for each new state, and throws if it cannot be used. */
  readonly assertState?: (state: unknown, key: string) => void;
  /** Limits the sets of states, if the model may allow several next states. */
  readonly breadth?: Breadth;
  /** The reasons that the model gives for refusing an operation in a state. */
  reasons?(state: S, op: ModelOp): readonly string[];
  /** The role of each operation, if the model is a register. */
  readonly register?: Readonly<Record<string, RegisterRole>>;
  /**
   * Whether the operation is possible in every state and reveals nothing about it. If no observer sees its effect, it
   * can be placed just before an overwrite.
   */
  isBlind?(op: ModelOp): boolean;
  /**
   * Takes all observers of a history and returns a test for whether any of them may have seen an operation's effect. An
   * indeterminate operation that none has seen can be removed from any order.
   */
  witnesses?(observers: readonly ModelOp[]): (op: ModelOp) => boolean;
  /** Whether the object only grows under these operations, so that `leadsTo` applies. Defaults to true. */
  grows?(ops: readonly ModelOp[]): boolean;
  /** Set if histories are much easier to decide when no value is written twice. */
  readonly prefersUnique?: true;
  /** Decides some histories of the model faster than the search does. Most algorithms need no budget. */
  quick?(history: ObjectHistory, initial: unknown, budget?: Budget): Quick;
  /**
   * Returns a function that lists the operations that wrote the values an operation saw. An indeterminate operation
   * that is the source of no known result can be removed from any order. Omit this if that does not hold or the sources
   * cannot be determined.
   */
  sources?(history: ObjectHistory): (op: number) => readonly number[];
  /** Limits the operations that the explanation of a violation searches besides the suspects. Defaults to all. */
  readonly bearing?: Bearing;
  /** Explains why operations are impossible together by a cycle of edges. Returns none if it finds no such cycle. */
  cycle?(history: ObjectHistory, operations: readonly number[], initial: unknown): readonly AnomalyEdge[];
  /** A slower algorithm for histories that `quick` cannot decide. It gives up when the budget runs out. */
  thorough?(history: ObjectHistory, initial: unknown, budget: Budget): Quick;
}

/** A model of any kind of state; the search treats states as opaque. */
export type AnyModel = Model<unknown>;
