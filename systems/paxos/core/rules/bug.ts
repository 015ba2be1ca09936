import type { CoreConfig } from '../types.js';

/** What a bug is; the same shape as the controller's BugInfo. */
export interface CoreBug<Name extends string = string> {
  readonly name: Name;
  /** What the code does wrong, one sentence. */
  readonly meaning: string;
  /** The part of the protocol it belongs to. */
  readonly part: string;
  /** Nemeses that bring it out. */
  readonly faults: readonly string[];
  /** Workloads that show it. */
  readonly workloads: readonly string[];
  readonly symptom: string;
  readonly kind: 'safety' | 'liveness';
  /** Options of the service in which it matters, where those that it has by default hide it. */
  readonly setting?: Readonly<Record<string, number | boolean>>;
  /** What runs are to be about that look for it, where those about anything seldom show it. */
  readonly about?: 'leaders' | 'disks' | 'time' | 'members' | 'duels';
  /**
   * Why nobody can see it from outside, where that is so: the bug is an honest control. The expected verdict is then
   * "survives", in any run; `faults` and `workloads` are those under which it was looked for, `kind` is what it would
   * break if it broke anything, and `symptom` what it costs.
   */
  readonly survives?: string;
}

type BugDetails = Omit<CoreBug, 'name' | 'part' | 'workloads' | 'kind'> & Partial<Pick<CoreBug, 'workloads' | 'kind'>>;

/**
 * Returns a function that makes catalogue entries for one part of the protocol. Unless an entry says otherwise, its bug
 * breaks safety and shows in the register and append workloads.
 */
export function bugsIn(part: string): <Name extends string>(name: Name, details: BugDetails) => CoreBug<Name> {
  return (name, { meaning, faults, workloads = ['register', 'append'], symptom, kind = 'safety', ...rest }) => {
    return { name, meaning, part, faults, workloads, symptom, kind, ...rest };
  };
}

/** Whether a bug is switched on. Only rules ask this; the protocol asks the rules. */
export function hasBug({ bugs }: CoreConfig, bug: CoreBug): boolean {
  return bugs.size > 0 && bugs.has(bug.name);
}
