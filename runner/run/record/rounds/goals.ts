/** The one rule for all rounds: a round counts only if what it is for was observed. */
import type { Goal, Miss } from '../../../../src/history/rounds.js';

/** A fault that a round has started, or tried to. */
export interface PlayedFault {
  readonly nemesis: string;
  /** The event index at which it was started. */
  readonly event: number;
  readonly hadEffect: boolean;
  /** Whether a part of it was not seen to work. */
  readonly isPartial?: boolean;
  /** Whether it has waited for a fleeting event in vain. */
  readonly hasMissedCue?: boolean;
  /** Whether it was meant to overlap another fault, but came after the system had reacted to that. */
  readonly isLate: boolean;
}

/** What was seen of a round. A goal that is undefined does not apply to this system. */
export interface Observed {
  readonly faults: readonly PlayedFault[];
  /** How often the leader was replaced. */
  readonly successors: number | undefined;
  /** Without a known leader, only some successors show in the clients' writes. */
  readonly knowsLeader: boolean;
  /** True if a node needed a snapshot, and otherwise the reason. */
  readonly snapshot: true | Miss;
  readonly compaction: boolean;
  readonly lease: boolean | undefined;
}

export interface Review {
  readonly reached: readonly Goal[];
  /** Empty if the round counts. */
  readonly missed: readonly Miss[];
  /** The nemeses whose faults took effect in time. */
  readonly effective: readonly string[];
}

/** For each goal, whether it was reached, or else why it could not be observed. */
const TESTS: Readonly<Record<Goal, (observed: Observed) => boolean | Miss>> = {
  'every-fault': ({ faults }) => faults.every(({ hadEffect, isPartial }) => hadEffect && isPartial !== true),
  overlap: ({ faults }) => !faults.some(({ isLate }) => isLate),
  successor: (observed) => hasSuccessors(observed, 1),
  'two-successors': (observed) => hasSuccessors(observed, 2),
  snapshot: ({ snapshot }) => snapshot,
  compaction: ({ compaction }) => compaction,
  lease: ({ lease }) => lease !== false,
  trigger: ({ faults }) => !faults.some(({ hasMissedCue }) => hasMissedCue),
};

function hasSuccessors({ successors, knowsLeader }: Observed, least: number): boolean | Miss {
  if (successors === undefined || successors >= least) return true;
  return knowsLeader ? false : 'known-leader';
}

export function review(goals: readonly Goal[], observed: Observed): Review {
  const { faults } = observed;
  const effective = faults.flatMap(({ nemesis, hadEffect, isLate }) => (hadEffect && !isLate ? nemesis : []));
  if (effective.length === 0) return { reached: [], missed: ['effect'], effective };
  const reached: Goal[] = [];
  const missed: Miss[] = [];
  for (const goal of goals) {
    const result = TESTS[goal](observed);
    if (result === true) reached.push(goal);
    else missed.push(result === false ? goal : result);
  }
  return { reached, missed, effective };
}

/**
 * How often a round is played in all while it misses for each reason. Chance does not change the others. On a busy
 * machine faults are often late, and that says nothing about the system.
 */
const TRIES: Readonly<Partial<Record<Miss, number>>> = {
  effect: 2,
  'every-fault': 2,
  successor: 2,
  'two-successors': 2,
  compaction: 2,
  trigger: 2,
  overlap: 3,
};

/** `failsOver` says whether the system has ever been seen to replace its leader. */
export function triesFor(missed: readonly Miss[], failsOver: boolean): number {
  const isHopeless = (miss: Miss): boolean => !failsOver && (miss === 'successor' || miss === 'two-successors');
  return Math.max(1, ...missed.map((miss) => (isHopeless(miss) ? 1 : (TRIES[miss] ?? 1))));
}
