import type { Key } from '../history/op.js';

/** An operation as a model sees it. */
export interface ModelOp {
  readonly f: string;
  /** The object that it is addressed to. Only a user's model gets it. See `spansKeys`. */
  readonly key?: Key | undefined;
  readonly argument: unknown;
  /**
   * Whether the operation definitely took effect, with `result`. If false, it may take effect at any time after its
   * invocation, or never.
   */
  readonly known: boolean;
  /** The operation's result, or undefined if it is unknown or should not be checked. */
  readonly result: unknown;
}

/**
 * A sequential specification, which defines the results that an object may return when operations run one at a time.
 * `step` must be a pure function. The optional hints speed up the check without changing the verdict.
 */
export interface SequentialModel<S> {
  readonly name: string;
  readonly description: string;
  /** The supported operations, each with a description of its argument and result. */
  readonly operations: Readonly<Record<string, string>>;
  /**
   * For a model that reads the `key` of operations: true if one state holds all keys, which are then checked together,
   * and false if each key has a state of its own. Without it, there is a verdict only if both ways agree.
   */
  readonly spansKeys?: boolean;
  /** Returns the initial state. If `initial` is undefined, the model uses its own default. */
  init(initial?: unknown): S;
  /** Returns a message if the operation is malformed. That counts as a usage error, not as a violation. */
  complaint?(op: ModelOp): string | undefined;
  /** Returns the next state, or undefined if the operation cannot have this result in this state. */
  step(state: S, op: ModelOp): S | undefined;
  /** Returns a key such that two states are equal if and only if their keys are. */
  key(state: S): string;
  /** Formats a state for display. Defaults to its key. */
  show?(state: S): string;
  /** Whether the operation never changes the state. */
  observes?(op: ModelOp): boolean;
  /** Whether the operation is possible in every state and leads to the same state from all of them. */
  overwrites?(op: ModelOp): boolean;
  /**
   * A hint for objects that only grow. It may return false only if the operation, with its result, is impossible in
   * this state and in every state that can follow it before one that `overwrites`.
   */
  leadsTo?(state: S, op: ModelOp): boolean;
  /** Operations whose `ok` value is a result in some systems and an echo of the argument in others. */
  readonly echoes?: readonly string[];
  /** Operations whose `ok` value carries no information, so that `step` treats all results alike. */
  readonly silent?: readonly string[];
  /**
   * Whether the operation can have this result in every state, as a write can. A history with only such operations
   * proves nothing. Defaults to false. The result is undefined if it is not checked.
   */
  blind?(op: ModelOp): boolean;
  /**
   * Given the operations in a section of a history, returns a set of states such that these operations cannot
   * distinguish any other state from one in the set. Returns undefined if the set would be too large. This lets the
   * checker find and prove a violation within a short section of a long history.
   */
  representatives?(ops: readonly ModelOp[], initial?: unknown): readonly S[] | undefined;
}
