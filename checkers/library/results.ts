/** What the functions of the library return. */
import type { Anomaly, Verdict } from '../../src/internal.js';
import type { Coverage } from '../isolation/decision.js';
import type { MajorLevel } from '../isolation/levels.js';
import type { Explained } from '../linearizable/explanation.js';
import type { KeyFinding } from '../linearizable/judge.js';

/** A finding with its location in the input. */
export interface LocatedAnomaly extends Anomaly {
  /** The indexes of the conflicting events or operations in the input array. */
  readonly at: readonly number[];
}

/** The result of a check. */
export interface Result {
  /** `true` and `false` are proven. It is `unknown` only with the option `allowUnknown`. */
  readonly valid: Verdict;
  /** One line. */
  readonly summary: string;
  readonly anomalies: readonly LocatedAnomaly[];
  /** The number of operations that ended as `info`, or never. Missing if the check was interrupted. */
  readonly unknownOutcomes?: number;
  /** Suggests a change that would remove a violation, such as another initial value. */
  readonly question?: string;
  /** What would help to decide a history whose verdict is unknown. */
  readonly advice?: string;
}

/** The result of a linearizability check. */
export interface LinearizabilityResult extends Result {
  /** A structured explanation, suitable for drawing, of each key that is not linearizable, as far as time allowed. */
  readonly explained: readonly Explained[];
  /** The algorithm used, and any small counterexample, for each key that is undecided or not linearizable. */
  readonly findings: readonly KeyFinding[];
}

/** The result of a check of transactions. */
export interface IsolationResult extends Result {
  /** The verdict for each level. */
  readonly levels: Readonly<Record<MajorLevel, Verdict>>;
  /** The levels that hold and that no other level that holds implies. */
  readonly strongest: readonly MajorLevel[];
  /** How much the history shows. If `readsOfOthers` is 0, it shows very little. */
  readonly coverage: Coverage;
}
