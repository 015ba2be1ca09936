import type { CoreConfig } from '../types.js';

/** A catalog entry. It has the same shape as the controller's BugInfo. */
export interface CoreBug<Name extends string = string> {
  readonly name: Name;
  /** One sentence that describes the mistake in the code. */
  readonly meaning: string;
  /** The part of the protocol it belongs to. */
  readonly part: string;
  /** The nemeses that trigger it. */
  readonly faults: readonly string[];
  /** The workloads that expose it. */
  readonly workloads: readonly string[];
  readonly symptom: string;
  readonly kind: 'safety' | 'liveness';
  /** System options that expose the bug, if the defaults hide it. */
  readonly setting?: Readonly<Record<string, number | boolean | string>>;
  /** The simulation theme to search with, if unfocused runs rarely expose the bug. */
  readonly about?: 'leaders' | 'disks' | 'time' | 'members' | 'duels';
  /**
   * If set, explains why clients cannot observe the bug, which makes it a control that is expected to survive every
   * run. `faults` and `workloads` then list the conditions searched, `kind` is the property at stake, and `symptom`
   * describes the cost.
   */
  readonly survives?: string;
}

type BugDetails = Omit<CoreBug, 'name' | 'part' | 'workloads' | 'kind'> & Partial<Pick<CoreBug, 'workloads' | 'kind'>>;

/**
 * Returns a function that creates catalog entries for one part of the protocol. By default, a bug violates safety and
 * shows up in the register and append workloads.
 */
export function bugsIn(part: string): <Name extends string>(name: Name, details: BugDetails) => CoreBug<Name> {
  return (name, { meaning, faults, workloads = ['register', 'append'], symptom, kind = 'safety', ...rest }) => {
    return { name, meaning, part, faults, workloads, symptom, kind, ...rest };
  };
}

/** Whether a bug is enabled. Only rules call this; the protocol code calls the rules. */
export function hasBug({ bugs }: CoreConfig, bug: CoreBug): boolean {
  return bugs.size > 0 && bugs.has(bug.name);
}
