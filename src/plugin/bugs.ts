import type { RunMatter } from '../control/machine.js';

/** A bug that can be switched on in a bundled system, as listed by `faultline bugs`. */
export interface BugInfo {
  readonly name: string;
  /** One sentence that says what the code does wrong. */
  readonly meaning: string;
  /** The affected part of the protocol, such as `phase 1`, `sessions` or `reads`. */
  readonly part: string;
  /** The nemeses that trigger the bug. */
  readonly faults: readonly string[];
  /** The workloads that reveal the bug. */
  readonly workloads: readonly string[];
  readonly symptom: string;
  /** Whether the bug breaks a guarantee (`safety`) or prevents progress (`liveness`). */
  readonly kind: 'safety' | 'liveness';
  /** System options to use with this bug, because the defaults would hide it. The user can override them. */
  readonly setting?: Readonly<Record<string, unknown>>;
  /** The theme for simulated runs that search for this bug, if unfocused runs rarely find it. */
  readonly about?: RunMatter;
  /**
   * If set, explains why the bug cannot be observed from outside. The bug then serves as a control, and is expected to
   * survive every run. In that case `faults` and `workloads` record where it was searched for, `kind` is the property
   * that it threatens, and `symptom` describes its cost.
   */
  readonly survives?: string;
}

/**
 * A control that runs a real bug under conditions that hide it. The bug must survive runs with only these nemeses, and
 * any failure is a false alarm. In a simulation there must be no other disturbance: the world is calm, and the runner
 * does not isolate a quorum. For bugs that no conditions reveal, see `BugInfo.survives`.
 */
export interface ControlInfo {
  readonly name: string;
  /** The name of the bug to switch on. */
  readonly bug: string;
  /** The nemeses that may run. If empty, there are no faults. */
  readonly faults: readonly string[];
  /** Why the bug cannot be observed under these conditions. */
  readonly survives: string;
}
