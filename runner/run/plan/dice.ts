/** What a sequence of faults is, and how it makes its random choices. */
import type { Goal } from '../../../src/history/rounds.js';
import type { Random } from '../../../src/random/random.js';
import { forFewerNodes, type Step } from '../../store/rounds.js';
import type { FaultTable } from './fault-table.js';

/** The faults that a run allows, as `nemesis/kind`. */
export type Faults = readonly string[];

/** The faults from which the rounds of a run are drawn. */
export interface FaultSupply {
  readonly faults: Faults;
  /** The faults that stop a node of a system with `survivesOneLoss`. They must not meet others, so they are apart. */
  readonly losses?: Faults;
}

/** The faults for a round that harms a single node, and nothing else. */
export function withLosses({ faults, losses = [] }: FaultSupply): Faults {
  return [...faults, ...losses];
}

export function faultsFor(sequence: Sequence | undefined, supply: FaultSupply): Faults {
  return sequence?.losesOneNode === true ? withLosses(supply) : supply.faults;
}

/** The random choices of a sequence. */
export interface Dice {
  /** Picks one of these faults that the run allows. Returns '' if there is none, which rules the sequence out. */
  readonly fault: (...faults: readonly string[]) => string;
  /** Includes a final step in this share of the rounds (default: half), if the run allows its fault. */
  readonly maybe: (step: Step, share?: number) => readonly Step[];
  readonly between: (min: number, max: number) => number;
  readonly pick: <T>(...items: readonly T[]) => T;
}

/** A short, ordered story of faults. All lengths are in elections. */
export interface Sequence {
  readonly description: string;
  /** What it is for. A round of it counts only if all of this was observed, and one of its faults took effect. */
  readonly goals: readonly Goal[];
  /** Whether the system promises to survive the sequence. If not, it is played only when requested by name. */
  readonly suits?: (table: FaultTable) => boolean;
  /** Whether it can leave a node stuck in a way that the next election would hide. */
  readonly patient?: true;
  /** Whether all its faults stop the same node, so that a system which survives only one loss may have it. */
  readonly losesOneNode?: true;
  /** `leaseMs` is the length of the system's leases, if it states one. */
  steps(dice: Dice, leaseMs?: number): readonly Step[];
}

export function diceOf(faults: Faults, random: Random): Dice {
  return {
    fault: (...choices) => {
      const possible = choices.flatMap((fault) => allowedForm(fault, faults) ?? []);
      return possible.length === 0 ? '' : random.pick(possible);
    },
    maybe: (step, share = 0.5) => (random.float() < share && step.fault !== '' ? [step] : []),
    between: (min, max) => Math.round((min + random.float() * (max - min)) * 100) / 100,
    pick: (...items) => random.pick(items),
  };
}

/** Returns a fault if the run allows it, and otherwise the closest stand-in that it allows. */
function allowedForm(fault: string, faults: Faults): string | undefined {
  const sizes = [fault, forFewerNodes(fault)];
  const forms = [...sizes, ...sizes.map((form) => form.replace(/^power\//, 'kill/'))];
  return forms.find((form) => faults.includes(form));
}
