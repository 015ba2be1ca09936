import type { Fingerprint } from './fingerprint.js';

/**
 * A state machine to explore exhaustively. States are immutable. They are compared only by `fingerprint`, so it must
 * cover everything that a later step or an invariant depends on.
 */
export interface Model<S> {
  /** Returns the initial states, in any order. */
  initial(): Iterable<S>;
  /**
   * Calls `emit` with the next state and a label for every possible step. Self-loops and duplicate steps count as
   * generated states.
   */
  successors(state: S, emit: Emit<S>): void;
  /** Adds everything that distinguishes this state to the fingerprint. */
  fingerprint(state: S, into: Fingerprint): void;
  /**
   * Returns one representative for all states that differ only by renaming, for example of interchangeable acceptors.
   * By default, every state represents itself.
   */
  canonical?(state: S): S;
  /** Describes the invariant that this state violates in one sentence, or returns undefined if all hold. */
  violation(state: S): string | undefined;
  /** Describes the changes of a step, one per line, for counterexamples. */
  changes(before: S, after: S): readonly string[];
}

/**
 * Receives a successor state and the step's label. Large models should reuse labels instead of building them per call.
 */
export type Emit<S> = (next: S, label: string) => void;
