import { Fingerprint } from './fingerprint.js';
import type { Model } from './model.js';
import { NO_PARENT, type StateTable } from './state-table.js';

/** One step of a counterexample. */
export interface ExploreStep {
  /** A description of the step. */
  readonly label: string;
  /** The changes to the state, one per line. */
  readonly changes: readonly string[];
}

/** A path from an initial state to a state that violates an invariant. */
export interface Counterexample {
  /** The invariant, in one sentence. */
  readonly violated: string;
  readonly steps: readonly ExploreStep[];
}

/**
 * Reconstructs the path to a state, since only fingerprints were stored. From an initial state, it repeatedly follows
 * the successor with the next fingerprint on the path. With symmetry reduction, these states may be renamed versions of
 * the ones that were explored.
 */
export function counterexample<S>(model: Model<S>, table: StateTable, state: number, violated: string): Counterexample {
  const way: number[] = [];
  for (let number = state; number !== NO_PARENT; number = table.parentOf(number)) way.unshift(number);
  const hash = new Fingerprint();
  const isState = (found: S, number: number): boolean => {
    hash.begin();
    model.fingerprint(model.canonical === undefined ? found : model.canonical(found), hash);
    return table.is(number, hash.low, hash.high);
  };
  let current = [...model.initial()].find((initial) => isState(initial, way[0] as number));
  const steps: ExploreStep[] = [];
  for (const number of way.slice(1)) {
    const before = current;
    let step: { readonly next: S; readonly label: string } | undefined;
    if (before !== undefined)
      model.successors(before, (next, label) => {
        if (step === undefined && isState(next, number)) step = { next, label };
      });
    if (before === undefined || step === undefined)
      throw new Error(
        'the model returned different successors for the same state; its steps must depend only on the state',
      );
    steps.push({ label: step.label, changes: model.changes(before, step.next) });
    current = step.next;
  }
  return { violated: (current === undefined ? undefined : model.violation(current)) ?? violated, steps };
}
